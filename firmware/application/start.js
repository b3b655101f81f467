/**
 * The first module on an ESP32. It starts the application's module `main`, which may await at its top level.
 *
 * The SDK's own start refuses such a module. With MODDEF_MAIN_ASYNC it takes one, but then ignores what the module throws
 * (`setStepDoneRejected` in xsHosts.c). A broken update would neither say why nor return to the old image.
 */
import Cluster from "balsa";
import { beginsRescue } from "firmware/application/rescue";
import Timer from "timer";

export default function start() {
	if (beginsRescue()) return void new Cluster();
	import("main")
		.then(({ default: main }) => {
			// Do not return its promise: a `put` that it awaits fails in every outage, and that must not restart the board.
			if (typeof main === "function") main();
		})
		.catch((error) =>
			// An exception in a timer prints its stack, and restarts the board.
			Timer.set(() => {
				throw error;
			}),
		);
}
