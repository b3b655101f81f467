// The pump with mistakes, which the test sets off by a pin and by a key. Each program costs a build, so this one has them all.
import Cluster from "balsa";
import Digital from "pins/digital";
import Timer from "timer";
import { edition } from "./edition";

const hasTypo = new Digital(3, Digital.InputPullUp).read() === 0;
const cluster = new Cluster();
trace("edition ", edition, " on ", cluster.id, "\n");
cluster.ready().then(() => {
	if (hasTypo) cluster.wacth("pump/", () => {});
});

// With `seconds: 3`, the deadline comes two seconds or more before the board's watchdog.
const job = cluster.lead("pump", { seconds: 3 });
job.output(4).write(1);
job.output(5, { activeLow: true }).write(1);

let isBroken = false;
async function control() {
	while (!isBroken) await new Promise((resolve) => Timer.set(resolve, 100));
	Timer.repeat(() => trace("a quarter of a second\n"), 250);
	throw new RangeError("no reading");
}
// No collection frees this promise.
globalThis.loop = control();

const FAULTS = {
	// Neither a failed call that nobody awaits nor a rejection that is caught a little later is a crash.
	wait() {
		cluster.put("early", "", { timeoutMs: 1 });
		const late = Promise.reject(new Error("late"));
		Timer.set(() => late.catch(() => {}), 100);
		Timer.set(() => trace("goes on\n"), 2000);
	},
	reject() {
		isBroken = true;
	},
	hang() {
		for (;;);
	},
	leak() {
		for (let list = null; ;) list = { list };
	},
};
const button = new Digital(6, Digital.InputPullUp);
Timer.repeat(async () => {
	if (button.read() === 0) await cluster.put("pressed", "yes", { timeoutMs: 1000 });
	const fault = cluster.get("fault");
	if (!job.token || !fault || !(await cluster.delete("fault"))) return;
	trace("begins to ", fault, "\n");
	FAULTS[fault]();
}, 500);
