import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { BalsaClient } from "../../../platform/node/client/client.ts";
import { until } from "../emulator/wait.ts";
import { runCommand } from "./in-process.ts";
import { Processes } from "./processes.ts";

/**
 * A leader whose followers are dead says this after an election timeout. It begins no hand-over if none of them has
 * answered it lately, as just after its election.
 */
const GIVES_UP = /gives up handing over|no longer leads term \d+: no majority answered/;

describe("a member that is told to stop", () => {
	let cluster: Processes | undefined;
	let client: BalsaClient | undefined;
	afterEach(async () => {
		client?.destroy();
		await cluster?.stop();
	});

	async function leaderOf(ids: readonly number[]): Promise<number> {
		for (let look = 0; look < 1200; look++) {
			const answers = await client!.statuses(500);
			const leader = ids.find((_, i) => answers[i]?.status?.["role"] === 3);
			if (leader !== undefined) return leader;
			await new Promise((resolve) => setTimeout(resolve, 50));
		}
		throw new Error("nobody leads");
	}

	async function start(count: number): Promise<readonly number[]> {
		cluster = await Processes.start(count);
		const ids = Array.from({ length: count }, (_, at) => at + 1);
		client = await BalsaClient.open({
			clusterHigh: Number.parseInt(cluster.clusterId.slice(0, 8), 16),
			clusterLow: Number.parseInt(cluster.clusterId.slice(8), 16),
			members: ids.map((id) => ({ id, address: "127.0.0.1", port: cluster!.ports[id - 1] })),
		});
		return ids;
	}

	/** Sends a signal. @returns the member's exit code, and what it printed from then on */
	async function end(id: number, signal: NodeJS.Signals, hear = (_text: string) => {}) {
		let said = "";
		cluster!.children.get(id)!.stdout!.on("data", (text) => {
			said += text;
			hear(String(text));
		});
		return { code: await cluster!.end(id, signal), said };
	}

	/** @returns a leader whose followers are dead */
	async function loneLeader(): Promise<number> {
		const ids = await start(3);
		const leader = await leaderOf(ids);
		await Promise.all(ids.filter((id) => id !== leader).map((id) => cluster!.end(id, "SIGKILL")));
		return leader;
	}

	for (const signal of ["SIGTERM", "SIGINT"] as const)
		it(`hands over on ${signal} if it leads, so the next write does not wait for an election`, async () => {
			const leader = await leaderOf(await start(3));
			assert.equal((await client!.put("before", "x")).reason, 0);
			const [{ code, said }, answer] = await Promise.all([end(leader, signal), client!.put("after", "y")]);
			assert.deepEqual([code, answer.reason], [0, 0]);
			assert.match(said, /it handed over/);
		});

	it("stops by itself even if no other can take over", async () => {
		const { code, said } = await end(await loneLeader(), "SIGTERM");
		assert.equal(code, 0);
		assert.match(said, GIVES_UP);
	});

	it("does not wait for a successor when it is told twice", async () => {
		const leader = await loneLeader();
		const insist = (text: string) => text.includes("refuses to lead") && cluster!.children.get(leader)?.kill("SIGTERM");
		const { code, said } = await end(leader, "SIGTERM", insist);
		assert.equal(code, 0);
		assert.match(said, /refuses to lead/);
		assert.doesNotMatch(said, GIVES_UP);
	});

	it("names its leader, and hands over, also after it has returned in its next incarnation", async () => {
		const ids = await start(3);
		const members = cluster as Processes;
		const hasLead = async (id: number) => {
			if ((await leaderOf(ids)) === id) return true;
			await runCommand(["transfer", `${id}`, ...members.at(ids), "--timeout", "1000"]);
			return false;
		};
		await until("member 1 leads", () => hasLead(1));
		const old = readFileSync(members.flash(2));
		// The others learn of a later boot, so member 2 will find that its flash is old.
		await members.end(2, "SIGKILL");
		await members.serve(2);
		await until("member 2 leads", () => hasLead(2));
		await until("member 1 leads again", () => hasLead(1));
		await members.end(2, "SIGKILL");
		writeFileSync(members.flash(2), old);
		let log = "";
		const served = members.serve(2);
		members.children.get(2)?.stdout?.on("data", (data) => (log += data));
		await served;
		await until("it follows again", () => /returns as 2\.2.*follows node \d/s.test(log));
		assert.doesNotMatch(log, /follows node 2/);
		await until("member 2.2 leads", () => hasLead(2));
		assert.match((await end(2, "SIGTERM")).said, /refuses to lead/);
	});
});
