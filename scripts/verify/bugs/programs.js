// Small programs with one realistic mistake each. The module "choice" names the program, and says whether it has its mistake.
import Cluster from "balsa";
import choice from "choice";
import Time from "time";
import Timer from "timer";

const { Digital } = device.io;
const { hasBug } = choice;
const cluster = new Cluster();
const output = new Digital({ pin: 4, mode: Digital.Output });
const on = () => output.write(1);
const off = () => output.write(0);
const sleep = (milliseconds) => new Promise((resolve) => Timer.set(resolve, milliseconds));

function onPress(pressed) {
	new Digital({ pin: 0, mode: Digital.InputPullUp, edge: Digital.Falling, onReadable: pressed });
}

/** Says how many additions have surely happened, and how many may have. */
function counting(add) {
	onPress(async () => {
		choice.note("begun");
		if (await add().catch(() => false)) choice.note("done");
	});
}

const number = async () => Number((await cluster.read("count")) ?? 0);
const swap = (from) =>
	cluster.transaction({ when: { count: from ? `${from}` : undefined }, put: { count: `${from + 1}` } });

const PROGRAMS = {
	"ignores onStop"() {
		cluster.lead("job", { onStart: on, onStop: hasBug ? () => {} : off });
	},

	"keeps its flag in onStop"() {
		let isMine = false;
		const drive = () => output.write(isMine);
		cluster.lead("job", {
			onStart: () => drive((isMine = true)),
			onStop: () => drive((isMine = hasBug)),
		});
	},

	"leaves its timer running in onStop"() {
		let timer;
		const onStop = () => off(hasBug || Timer.clear(timer));
		cluster.lead("job", { onStart: () => (timer = Timer.repeat(on, 500)), onStop });
	},

	"awaits a write before it switches off"() {
		async function onStop() {
			if (!hasBug) off();
			await cluster.put("state", "stopped").catch(() => {});
			if (hasBug) off();
		}
		cluster.lead("job", { onStart: on, onStop });
	},

	"blocks in onStop"() {
		cluster.lead("job", { onStart: on, onStop: () => off(Timer.delay(hasBug ? 4000 : 200)) });
	},

	"blocks a callback past the lease"() {
		cluster.lead("job", { onStart: on, onStop: off });
		onPress(() => Math.random() < 0.1 && Timer.delay(hasBug ? 9000 : 300));
	},

	"switches on after an await, although it has stopped meanwhile"() {
		async function onStart(token) {
			await sleep(8000);
			if (hasBug || job.token === token) on();
		}
		const job = cluster.lead("job", { onStart, onStop: off });
	},

	"takes a stale get for a lock"() {
		const own = () => `${cluster.id}`;
		const job = cluster.lead("job", { onStart: () => cluster.put("owner", own()), onStop: hasBug ? () => {} : off });
		Timer.repeat(() => output.write(hasBug ? cluster.get("owner") === own() : job.token !== 0), 200);
	},

	"takes an ephemeral key for a lock"() {
		if (!hasBug) return cluster.lead("job", { onStart: on, onStop: off });
		async function claim() {
			if (await cluster.transaction({ when: { owner: undefined }, put: { owner: "claimed" } }))
				await cluster.put("owner", "alive", { ephemeral: true }).then(on);
		}
		Timer.repeat(() => cluster.isReady && cluster.get("owner") === undefined && claim().catch(() => {}), 3000);
	},

	"reads and then writes without a transaction"() {
		counting(async () => {
			const from = await number();
			return hasBug ? cluster.put("count", `${from + 1}`).then(() => true) : swap(from);
		});
	},

	"counts twice after OUTCOME_UNKNOWN"() {
		const add = async () => swap(await number());
		async function insist() {
			for (;;) {
				const isDone = await add().catch((error) => (error.mayHaveHappened && !hasBug ? null : false));
				if (isDone !== false) return isDone;
				await sleep(500);
			}
		}
		let queue = Promise.resolve();
		counting(() => (queue = queue.then(insist)));
	},

	"reports a write that it has not awaited"() {
		counting(async () => {
			const written = swap(Number(cluster.get("count") ?? 0));
			return hasBug || written;
		});
	},

	"puts its default over the setting at each boot"() {
		const put = { mode: "default" };
		const start = () => cluster.transaction(hasBug ? { put } : { when: { mode: undefined }, put });
		Timer.repeat((timer) => cluster.isReady && Timer.clear(timer, start()), 500);
		const choose = () => cluster.put("mode", "chosen").then(() => choice.note("done"));
		onPress(() => choose().catch(() => {}));
	},

	"gives up after a failed write"() {
		async function beat() {
			for (;;) {
				const written = cluster.put(`beat/${cluster.id}`, `${Time.ticks}`);
				await (hasBug ? written : written.catch(() => {}));
				choice.beat();
				await sleep(1000);
			}
		}
		Timer.repeat((timer) => cluster.isReady && Timer.clear(timer, beat()), 500);
	},

	"misspells a name in onStop"() {
		cluster.lead("job", { onStart: on, onStop: () => off() ?? (hasBug && tracee("stopped\n")) });
	},
};

PROGRAMS[choice.name]();
