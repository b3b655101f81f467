/** The jobs of real members in this process, under `balsa drain`, and beside `balsa serve --app`. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { share } from "../../../application/recipes/all.ts";
import { main } from "../../../host/cli/main.ts";
import Cluster from "../../../host/exports/application.ts";
import { profileNamed } from "../../../platform/node/member/profile.ts";
import { HostCluster } from "../../host/cli/host-cluster.ts";
import { useQuickTime } from "../../quick-time.ts";

const EVENTS = ["unhandledRejection", "SIGINT", "SIGTERM"];
const IMPORTS = `import Cluster from "balsa"; import { share } from "balsa/recipes"; import Digital from "pins/digital";
	const cluster = new Cluster();`;

async function until(holds: () => unknown): Promise<void> {
	while (!(await holds())) await sleep(20);
}

describe("the jobs of members on Node.js", () => {
	useQuickTime();
	const emitter: NodeJS.EventEmitter = process;
	let hosts: HostCluster;
	let listeners: unknown[];
	let clusters: Cluster[];
	let ends: Promise<number>[];

	function real(id: number): Cluster {
		hosts.crash(id);
		const member = { id, data: hosts.folder, peers: [{ id, address: "127.0.0.1", port: hosts.port(id) }] };
		clusters.push(new Cluster({ member }));
		return clusters[clusters.length - 1];
	}

	function serve(id: number, program: string) {
		hosts.crash(id);
		const file = join(hosts.folder, `program${id}.js`);
		writeFileSync(file, IMPORTS + program);
		const words = ["serve", "--id", `${id}`, "--data", hosts.folder, "--peers", `${id}=${hosts.address(id)}`];
		const served = { output: "" };
		const print = (text: string | Uint8Array) => void (served.output += text);
		ends.push(main([...words, "--app", file], { out: print, error: print }));
		return served;
	}

	async function endServed(): Promise<void> {
		if (ends.length > 0) process.emit("SIGTERM");
		await Promise.all(ends.splice(0));
	}

	const holderOf = async (job: string) => (await hosts.balsa("elect", job)).out.split("\t")[0];
	const waiters = async (job: string) => (await hosts.balsa("get", "--prefix", `${job}/`)).out.split("\n").length - 1;

	beforeEach(async () => {
		listeners = EVENTS.flatMap((event) => emitter.listeners(event));
		[clusters, ends] = [[], []];
		hosts = await HostCluster.start(3, 0, [profileNamed("A")]);
	});
	afterEach(async () => {
		await endServed();
		for (const cluster of clusters) await cluster.stop();
		hosts.stop();
		// `serve` expects to have its process for itself.
		for (const event of EVENTS)
			for (const listener of emitter.listeners(event))
				if (!listeners.includes(listener)) emitter.off(event, listener as () => void);
	});

	it("are moved by `balsa drain`, which says where, and why others stay", async () => {
		const [first, second] = [real(1), real(2)];
		const held = [first.lead("pump"), first.lead("valve"), share(first, "fuse", { total: 2 })];
		await until(() => held.every(({ token }) => token > 0));
		const standby = second.lead("pump", { label: "board\n2" });
		await until(async () => (await waiters("pump")) === 2);
		const { code, out } = await hosts.balsa("drain", "1", "--timeout", "30000");
		assert.deepEqual(out.split("\n").slice(0, 3), [
			'the job "pump" has moved to board 2',
			'the job "valve" stays on member 1, because it has no standby',
			`the job "fuse" stays on member 1, because it is a share, which drives that board's own load`,
		]);
		assert.deepEqual([code, standby.token > 0, ...held.map(({ token }) => token > 0)], [0, true, false, true, true]);
	});

	it("go from simulated pins to a real member, and never return, but a job without pins does", async () => {
		const program = `cluster.lead("pump").output(4).write(1);
			share(cluster, "fuse", { total: 1 }).output(5).write(1);
			cluster.lead("log");`;
		const served = serve(1, program);
		await until(() => served.output.includes("pin 4 is 1") && served.output.includes("pin 5 is 1"));
		const cluster = real(2);
		const jobs = [cluster.lead("pump"), share(cluster, "fuse", { total: 1 }), cluster.lead("log")];
		await until(() => served.output.match(/leaves the job "\w+" to real boards/g)?.length === 2);
		assert.deepEqual(
			jobs.map(({ token }) => token > 0),
			[true, true, false],
		);
		for (const job of jobs) job.close();
		await endServed();
		const again = serve(1, program);
		await until(async () => (await holderOf("log")) === "board 1");
		await sleep(2500);
		assert.doesNotMatch(again.output, /pin \d is 1/);
		assert.deepEqual([await waiters("pump"), await waiters("fuse")], [0, 0]);
	});

	it("go to a real member if onStart switches a plain pin", async () => {
		const served = serve(
			1,
			`const pin = new Digital(4, Digital.Output);
			cluster.lead("pump", { onStart: () => pin.write(1), onStop: () => pin.write(0) });`,
		);
		await until(() => served.output.includes("pin 4 is 1"));
		const job = real(2).lead("pump");
		await until(() => job.token > 0);
		assert.match(served.output, /pin 4 is 1.*pin 4 is 0/s);
	});

	describe("of a served program that starts without a majority", () => {
		const OFF = "pump/mode";
		const boots = ({ output }: { output: string }) => output.match(/^boot \d+/gm) ?? [];
		const COUNTS = 'globalThis.boots = (globalThis.boots ?? 0) + 1; trace("boot ", globalThis.boots, "\\n");';

		/** Starts member 1 alone, in a cluster whose pump is switched off. */
		async function serveAlone(program: string) {
			await hosts.balsa("put", OFF, "off", "--timeout", "30000");
			for (const id of [2, 3]) hosts.crash(id);
			const served = serve(1, COUNTS + program);
			await sleep(10_000);
			assert.deepEqual(boots(served), []);
			await until(() => boots(served).length > 0);
			return served;
		}

		it("begin with a fresh program once the others come, if it has read the store before", async () => {
			const served = await serveAlone(`const mode = cluster.get("${OFF}");
				cluster.lead("pump").output(4).write(mode !== "off");
				trace("mode ", String(mode), "\\n");
				cluster.put("a", "1", { timeoutMs: 20_000 }).then(() => {}, () => trace("the old program goes on\\n"));`);
			for (const id of [2, 3]) real(id);
			await until(async () => (await holderOf("pump")) === "board 1 (simulated)");
			await sleep(20_000);
			assert.match(served.output, /mode undefined\n.*restarts, because its program has read.*mode off\n/s);
			assert.doesNotMatch(served.output.split("mode off")[1], /goes on/);
			assert.doesNotMatch(served.output, /pin 4 is 1/);
			assert.deepEqual(boots(served), ["boot 1", "boot 1"]);
		});

		it("begin again after the crash of an outage, which `balsa status` lists in text that cannot steer a terminal", async () => {
			const served = await serveAlone(`cluster.lead("pump");
				await cluster.put("a", "1").catch((cause) => { throw new Error("21 °C 🌱\\n\\x1b[2J", { cause }); });`);
			await until(() => served.output.includes("uncaught"));
			for (const id of [2, 3]) real(id);
			await until(async () => (await holderOf("pump")) === "board 1");
			const { code, out } = await hosts.balsa("status");
			assert.match(out, /^PROGRAM_CRASHED: .* member 1 has crashed in an outage .*Error: 21 °C 🌱 \\x1b\[2J, at /m);
			const [failed, healthy] = JSON.parse((await hosts.balsa("status", "--json")).out);
			assert.match(failed.programError, /program1\.js:\d/);
			assert.deepEqual([code, healthy.programError, boots(served).length], [0, undefined, 2]);
			process.emit("SIGTERM");
			assert.equal(await ends.pop(), 0);
		});
	});

	it("run with simulated pins where there are no others, and are shown as simulated", async () => {
		const program = `cluster.lead("pump").output(4).write(1);
			const late = cluster.lead("fan", { onStart: () => late.output(5).write(1), onStop() {} });`;
		const served = [serve(1, program), serve(2, program)];
		await until(async () => (await waiters("pump")) === 2 && /^board \d \(simulated\)$/.test(await holderOf("fan")));
		const id = /^board (\d) \(simulated\)$/.exec(await holderOf("pump"))?.[1] ?? "";
		const { out } = await hosts.balsa("drain", id, "--timeout", "30000");
		assert.ok(out.includes(`the job "pump" has moved to board ${3 - Number(id)} (simulated)\n`), out);
		for (const { output } of served) assert.match(output, /pin 4 is 1/);
	});
});
