// As programs.js, for mistakes that need both a late state and a fault of the whole site. Each program counts its time in
// a quick loop, so no slow timer tells the test when to look.
import Cluster from "balsa";
import choice from "choice";
import Time from "time";
import Timer from "timer";

const { Digital } = device.io;
const { hasBug } = choice;
const DELAY_MS = 120_000;
const LOOP_MS = 5000;
const cluster = new Cluster();
const plain = (pin) => new Digital({ pin, mode: Digital.Output });
const nothing = () => {};

function store(key, value) {
	if (cluster.get(key) !== value) cluster.put(key, value).catch(nothing);
}

/** Leads a job. Calls `loop` every five seconds while this board holds the job, with true once it has for two minutes. */
function control({ loop, onStart = nothing, onStop }) {
	let startTicks = 0;
	const job = cluster.lead("job", { onStart: () => onStart((startTicks = Time.ticks)), onStop });
	Timer.repeat(() => job.token !== 0 && loop(Time.delta(startTicks) >= DELAY_MS), LOOP_MS);
	return job;
}

const PROGRAMS = {
	// The flag stays set, so the output is on at once if the same board gets the job again.
	"restarts a compressor without its rest after an outage"() {
		let hasRested = false;
		const loop = (isDue) => compressor.write((hasRested ||= isDue));
		const compressor = control({ loop, onStop: () => (hasRested &&= hasBug) }).output(4);
	},

	// That is right for a takeover, but not after an outage, in which the burner has gone out.
	"skips the purge of a burner that the store calls lit"() {
		let isLit = false;
		const burner = control({
			onStart: () => burner.write((isLit = hasBug && cluster.get("lit") === "true")),
			loop(isDue) {
				burner.write((isLit ||= isDue));
				store("lit", `${isLit}`);
			},
			onStop: () => burner.write(0),
		}).output(4);
	},

	// The valve latches: pin 4 opens it, and a pulse at pin 5 closes it.
	"leaves the closing of a valve to the next holder"() {
		const closer = plain(5);
		const close = () => Timer.set(() => closer.write(0), 200) && closer.write(1);
		const onStop = () => opener.write(0) ?? (hasBug || close());
		const opener = control({ onStart: close, loop: (isDue) => opener.write(isDue), onStop }).output(4);
		close();
	},

	// The fuse carries two heaters, which is enough while only one board is cut off.
	"heats on every board that has lost the others"() {
		const heater = plain(4);
		const own = () => `${cluster.id}`;
		const job = control({ loop: (isDue) => isDue && store("heating", own()), onStop: nothing });
		Timer.repeat(async () => {
			const isAlone = await cluster.read("heating", { timeoutMs: 3000 }).then(nothing, () => true);
			const heating = cluster.get("heating");
			heater.write(heating === own() ? job.token !== 0 || isAlone : hasBug && isAlone && heating !== undefined);
		}, LOOP_MS);
	},

	// The boards take turns to start their motors. One that ran before its boot does not wait for its turn.
	"starts all motors at once after a power cut"() {
		const motor = plain(4);
		const bootTicks = Time.ticks;
		function onStart() {
			motor.write(1);
			store(`ran/${cluster.id}`, "true");
		}
		function takeTurn() {
			const turn = cluster.lead("start", {
				onStart: () => onStart(Timer.set(() => turn.close(), 2000)),
				onStop: nothing,
			});
		}
		Timer.repeat((timer) => {
			const hasRun = cluster.get(`ran/${cluster.id}`) !== undefined;
			if (!hasRun && Time.delta(bootTicks) < DELAY_MS) return;
			Timer.clear(timer);
			if (hasBug && hasRun) onStart();
			else takeTurn();
		}, LOOP_MS);
	},
};

PROGRAMS[choice.name]();
