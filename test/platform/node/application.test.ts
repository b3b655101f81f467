/** Applications on Node.js, beside real members with profile A and a key: the module "balsa", and `balsa serve --app`. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Election } from "../../../core/client/recipes/election.ts";
import { main } from "../../../host/cli/main.ts";
import Cluster, { ClusterError } from "../../../host/exports/application.ts";
import { ROOT } from "../../../host/paths.ts";
import { BalsaClient } from "../../../platform/node/client/client.ts";
import { profileNamed } from "../../../platform/node/member/profile.ts";
import { HostCluster } from "../../host/cli/host-cluster.ts";
import { useQuickTime } from "../../quick-time.ts";

const SECRET = { id: 1, bytes: new Uint8Array(32).fill(0xab) };
const EVENTS = ["unhandledRejection", "SIGINT", "SIGTERM"];

async function until(holds: () => unknown): Promise<void> {
	while (!holds()) await sleep(10);
}

describe("an application on Node.js", () => {
	useQuickTime();
	const emitter: NodeJS.EventEmitter = process;
	const hosts = HostCluster.ofSuite(3, 0, [profileNamed("A")], [SECRET]);
	let cluster: Cluster;
	let listeners: unknown[];

	const memberOf = (id: number) => ({ id, data: hosts.folder, peers: [hosts.endpoint(id)] });
	const balsa = (command: string, ...words: string[]) => hosts.balsa(command, "--secret-file", hosts.keyFile, ...words);

	/** Runs member 1 with a program, in this process. */
	function serve(file: string) {
		const words = ["serve", "--id", "1", "--data", hosts.folder, "--peers", `1=${hosts.address(1)}`, "--app", file];
		const print = (text: string | Uint8Array) => void (served.output += text);
		const served = {
			output: "",
			ended: Promise.resolve().then(() => main(words, { out: print, error: print })) as Promise<number>,
		};
		return served;
	}

	function serveText(text: string) {
		const file = join(hosts.folder, "program.js");
		writeFileSync(file, `import Cluster from "balsa"; import Timer from "timer"; ${text}`);
		return serve(file);
	}

	before(async () => {
		listeners = EVENTS.flatMap((event) => emitter.listeners(event));
		for (const id of [1, 2]) hosts.crash(id);
		cluster = new Cluster({ member: memberOf(2) });
		await until(() => cluster.isReady);
	});
	after(() => cluster.stop());
	afterEach(() => {
		// `serve` expects to have its process for itself.
		for (const event of EVENTS)
			for (const listener of emitter.listeners(event))
				if (!listeners.includes(listener)) emitter.off(event, listener as () => void);
	});

	it("names what is missing", async () => {
		assert.throws(() => new Cluster(), /needs the option member/);
		assert.throws(() => new Cluster({ member: { ...memberOf(2), id: 9 } }), /NO_DATA/);
		const twin = new Cluster({ member: memberOf(2) });
		assert.equal(twin.id, 2);
		const put = twin.put("a", "1");
		await assert.rejects(twin.opened, /LOCKED/);
		await assert.rejects(put, (error) => error instanceof ClusterError && error.code === "CLOSED");
	});

	it("excludes `balsa elect` while it leads, and waits while that leads", async () => {
		const lead = () => cluster.lead("fan", { seconds: 300, onStart() {}, onStop() {} });
		const first = lead();
		await until(() => first.token);
		assert.equal((await balsa("elect", "fan")).out, `board 2\t${first.token}\n`);
		assert.match((await balsa("elect", "fan", "linux", "--wait", "300")).error, /TAKEN/);
		first.close();

		const client = await BalsaClient.open({
			...hosts.target,
			members: [2, 3].map((id) => hosts.endpoint(id)),
			key: SECRET,
		});
		const won = await new Election(client.driver, "fan").campaign("linux", { seconds: 300 });
		const second = lead();
		while ((await balsa("get", "--prefix", "fan/")).out.trim().split("\n").length < 2) await sleep(10);
		await cluster.put("seen", "its own key");
		assert.equal(second.token, 0);
		await won?.release();
		await until(() => second.token > (won?.token ?? Infinity));
		second.close();
		client.destroy();
	});

	it("runs the unchanged pump, which stops before the next member starts", async () => {
		const pump = serve(join(ROOT, "examples/pump/main.js"));
		const level = () => pump.output.match(/(?<=^pin 4 is )\d/gm)?.at(-1);
		await until(() => level() === "1");
		await cluster.put("pump/mode", "off");
		await until(() => level() === "0");
		await cluster.delete("pump/mode");
		await until(() => level() === "1");
		const levelAtStart = new Promise((resolve) =>
			cluster.lead("pump", { onStart: () => resolve(level()), onStop() {} }),
		);
		process.emit("SIGTERM");
		assert.deepEqual([await levelAtStart, await pump.ended], ["0", 0]);
	});

	it("gives a served program the computer's time of day", async () => {
		const beforeMs = Date.now();
		const served = serveText(`import { timeOfDay } from "balsa/recipes";
			trace("it is ", (await timeOfDay(new Cluster()).ready()).utcMs, "\\n");`);
		await until(() => served.output.includes("it is"));
		process.emit("SIGTERM");
		const utcMs = Number(/it is (\d+)/.exec(served.output)?.[1]);
		assert.deepEqual([utcMs >= beforeMs && utcMs <= Date.now(), await served.ended], [true, 0]);
	});

	it("gives what a chip gives in each case of the table", async () => {
		const served = serve(join(ROOT, "test/platform/simulated/cases.js"));
		await until(() => served.output.includes("cases have run"));
		process.emit("SIGTERM");
		assert.deepEqual([served.output.match(/differs: .*/g), await served.ended], [null, 0]);
	});

	it("runs onStop and ends the member after an exception in a timer", async () => {
		const onStart = "onStart: () => Timer.set(() => { throw new Error('dry'); })";
		const served = serveText(`new Cluster().lead("valve", { ${onStart}, onStop: () => trace("shut\\n") });`);
		assert.equal(await served.ended, 1);
		assert.match(served.output, /shut\nbalsa: STOPPED: dry$/);
	});

	const MISTAKES = {
		watch: 'cluster.watch("dry", fail), cluster.put("dry", "yes")',
		"promise that nobody catches": "Promise.resolve().then(fail)",
	};
	for (const [name, code] of Object.entries(MISTAKES))
		it(`does the same after a mistake in a ${name}, and prints where`, async () => {
			const served = serveText(`const cluster = new Cluster();
				function fail() { throw new Error("dry"); }
				cluster.lead("valve", { onStart() { ${code}; }, onStop: () => trace("shut\\n") });`);
			assert.equal(await served.ended, 1);
			assert.match(served.output, /at .*fail.* \(.*program\.js:\d+.*shut\nbalsa: STOPPED: dry$/s);
		});

	it("runs onStop and ends a member of an ordinary program after a mistake in a watch", async () => {
		const events: unknown[] = [];
		const mistake = new Error("dry");
		const own = new Cluster({ member: { ...memberOf(1), failed: (error) => events.push(error) } });
		own.watch("drought", () => Promise.reject(mistake));
		own.lead("tap", { onStart: () => cluster.put("drought", "yes"), onStop: () => events.push("shut") });
		await until(() => events.includes(mistake));
		assert.deepEqual(events.slice(-2), ["shut", mistake]);
	});

	it("prints the stack of an exception in onStart, and tells `balsa log`", async () => {
		const served = serveText('new Cluster().lead("gate", { onStart: () => misspelt, onStop() {} });');
		await until(() => served.output.includes("has thrown"));
		assert.match(served.output, /^onStart has thrown ReferenceError: misspelt is not defined\n {2}at .*onStart/m);
		assert.match((await balsa("log")).out, /member 1 has caught ReferenceError in onStart of its program/);
		process.emit("SIGTERM");
		await served.ended;
	});

	/** Runs a program until `balsa status` has a leader and the pattern. @returns that text, and the JSON of two members */
	async function statusWith(pattern: RegExp, program: string) {
		const served = serveText(program);
		const endMs = performance.now() + 40_000;
		let { code, out } = await balsa("status");
		while (!(code === 0 && pattern.test(out)) && performance.now() < endMs) ({ code, out } = await balsa("status"));
		const [own, other] = JSON.parse((await balsa("status", "--json")).out);
		process.emit("SIGTERM");
		await served.ended;
		assert.match(out, pattern);
		assert.deepEqual([code, other.problems, other.workProblems], [0, [], undefined]);
		return { out, own };
	}

	it("tells `balsa status` of a job that cannot start, and of items that are set aside", async () => {
		const { out, own } = await statusWith(
			/^ITEMS_SET_ASIDE: the queue beds has 1 item set aside.*\nJOB_FAILS/m,
			`import { Queue } from "balsa/recipes";
			const cluster = new Cluster();
			const fail = () => { throw new Error("dry"); };
			cluster.lead("well", { onStart: fail, onStop() {} });
			const beds = new Queue(cluster, "beds");
			beds.work(fail, { tries: 1 });
			beds.push("bed 3");`,
		);
		assert.match(out, /^JOB_FAILS: the job well keeps failing to start on member 1: Error: dry/m);
		assert.deepEqual(own.problems, ["ITEMS_SET_ASIDE", "JOB_FAILS"]);
		assert.deepEqual(own.workProblems[1], { code: "JOB_FAILS", name: "well", text: "Error: dry" });
	});

	it("has settings and readings, and tells `balsa status` of a setting that does not fit", async () => {
		await statusWith(
			/^BAD_SETTING: the setting target .* on member 1: it must be a number from 5 to 30\./m,
			`import { readings, settings } from "balsa/recipes";
			const cluster = new Cluster();
			const set = settings(cluster, { target: { type: "number", min: 5, max: 30, default: 20 } });
			const house = readings(cluster, "celsius", { maxAgeMs: 30_000 });
			cluster.ready().then(() => {
				house.set(set.get("target") + 11);
				cluster.watch("balsa/readings/", (_, text) => {
					if (text.startsWith("31 ")) cluster.put("target", String(house.fresh()[0].value));
				});
			});`,
		);
	});

	it("tells `balsa status` of an alarm, in text that cannot steer a terminal", async () => {
		await statusWith(
			/^ALARM: cellar: 41 °C \\x1b\[2J \(raised on member 1\)$/m,
			'import { alarm } from "balsa/recipes"; alarm(new Cluster(), "cellar", "41 °C\\n\\x1b[2J");',
		);
	});

	it("refuses a program that cannot run", async () => {
		for (const [text, refusal] of [
			['import "wifi";', /BAD_PROGRAM: .*"wifi".*program for Node.js/s],
			["Timer.repeat(() => {}, 10);", /NO_CLUSTER/],
		] as const) {
			const served = serveText(text);
			assert.equal(await served.ended, 1);
			assert.match(served.output, refusal);
		}
	});
});
