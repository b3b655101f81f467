/**
 * The first module on an ESP32. It starts the application's module `main`, which may await at its top level.
 *
 * The SDK's own start refuses such a module. With MODDEF_MAIN_ASYNC it takes one, but then ignores what the module throws
 * (`setStepDoneRejected` in xsHosts.c). A broken update would neither say why nor return to the old image.
 */
import Cluster from "balsa";

function run() {
	return import("main").then(({ default: main }) => ({ result: typeof main === "function" ? main() : undefined }));
}

export default function start() {
	Cluster.supervisor().start(run, Cluster);
}
