// All boards see the reed contact of a water meter. After every third pulse, the holder doses chlorine for two seconds.
import Cluster from "balsa";
import mistake from "mistake";
import Timer from "timer";

const { Digital } = device.io;
const PULSES_PER_DOSE = 3;
const cluster = new Cluster();
const job = cluster.lead("dosing");
const isPlain = mistake.is("drives the pump through a plain pin");
const pump = isPlain ? new Digital({ pin: 4, mode: Digital.Output }) : job.output(4);
// A job without any output would restart a board that hangs, which switches a plain pin off in time too.
if (isPlain) job.output(5);
const stored = (key) => Number(cluster.get(key) ?? 0);
let [pulses, wasClosed, isBusy] = [0, false, false];
let settling;

function count() {
	const isClosed = meter.read() === 0;
	if (isClosed && !wasClosed && job.token) pulses++;
	wasClosed = isClosed;
}

const meter = new Digital({
	pin: 3,
	mode: Digital.InputPullUp,
	edge: Digital.Rising | Digital.Falling,
	onReadable() {
		if (mistake.is("counts each edge of the water meter's reed contact")) return count();
		Timer.clear(settling);
		settling = Timer.set(count, 50);
	},
});

async function dose() {
	pump.write(1);
	await new Promise((resolve) => Timer.set(resolve, 2000));
	pump.write(0);
}

function addTo(key, amount) {
	const when = { [key]: cluster.get(key) };
	return cluster.transaction({ leading: job, when, put: { [key]: `${stored(key) + amount}` } });
}

async function work() {
	if (pulses >= PULSES_PER_DOSE) {
		pulses -= PULSES_PER_DOSE;
		await addTo("due", 1);
	}
	if (stored("due") <= stored("done")) return;
	if (mistake.is("notes a dose only after the pump has run")) await dose().then(() => addTo("done", 1));
	else if (await addTo("done", 1)) await dose();
}

Timer.repeat(async () => {
	if (isBusy || !job.token) return;
	isBusy = true;
	try {
		await work();
		isBusy = false;
	} catch {
		isBusy = mistake.is("stays busy after a failed write");
	}
}, 1000);
