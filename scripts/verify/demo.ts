/**
 * `npm run check -- demo`: tests five boards step by step. They elect a leader, commit, lose the leader and continue. The leader
 * returns, the network splits and heals, a slow erase happens, and one board moves to the host. Each step prints its
 * duration. The exit code is 0 only if all steps passed.
 */
import { LEADER } from "../../core/raft/data/role.ts";
import { DONE, KEY_NOT_FOUND, reasonName } from "../../core/reasons.ts";
import { expect } from "../../host/emulator/expect.ts";
import { ERASE_MS_MAX } from "../../host/emulator/flash-file.ts";
import { MEMBERS } from "../../host/emulator/local-cluster.ts";
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { integer } from "../../host/terminal/parse.ts";
import { type Boards, describe, ELECTION_MS_MAX, withBoards } from "../harness/boards/boards.ts";
import { HostProcess } from "../harness/boards/host-process.ts";
import { plural, runProgram, seconds } from "../harness/boards/program.ts";
import { Writers } from "../harness/boards/writers.ts";

const WRITES = 1000;
const WRITES_SMALL = 100;
const WRITERS = 8;
/** Time limit for a client of the minority, whose writes must never be acknowledged. */
const MINORITY_MS = 3000;
/**
 * Number of writes within which a leader has taken a snapshot, and so has erased flash: more than between two snapshots
 * (core/limits.ts).
 */
const WRITES_FOR_ERASE_MAX = 4000;
/** A write that waits for an erase takes about as long as the erase; the erase may have begun earlier. */
const ERASE_SEEN_MS_MIN = ERASE_MS_MAX / 2;
const NAME_WIDTH = 22;

interface StepReport {
	readonly step: string;
	readonly milliseconds: number;
	readonly detail: string;
}

class Story {
	readonly steps: StepReport[] = [];
	readonly #boards: Boards;
	readonly #print: (text: string) => void;
	#writers!: Writers;

	/** @param print prints text without a line end */
	constructor(boards: Boards, print: (text: string) => void) {
		this.#boards = boards;
		this.#print = print;
	}

	/** @param writes number of writes in the largest step; the others are in proportion */
	async tell(writes: number): Promise<void> {
		const few = Math.ceil(writes / 10);
		await this.#boot();
		await this.#write(writes);
		await this.#readBack("read back");
		const killed = await this.#killLeader();
		await this.#readBack("nothing is lost");
		await this.#restart(killed, few);
		await this.#cut(few);
		await this.#slowErase();
		const host = await this.#moveToHost(few);
		await this.#readBack("read back at the end");
		await this.#step("the same state", async () => {
			const { applied, hash } = await this.#boards.settle(MEMBERS);
			return `all five members report hash ${hash.toString(16)} at entry ${applied}`;
		});
		await this.#writers.close();
		await host.end();
	}

	/** @param work returns details to print, and optionally the time that counts for the step */
	async #step(step: string, work: () => Promise<string | Omit<StepReport, "step">>): Promise<void> {
		this.#print(`  ${step.padEnd(NAME_WIDTH)} `);
		const startMs = performance.now();
		try {
			const told = await work();
			const { detail, milliseconds } =
				typeof told === "string" ? { detail: told, milliseconds: performance.now() - startMs } : told;
			this.steps.push({ step, detail, milliseconds: Math.round(milliseconds) });
			this.#print(`${seconds(milliseconds).padStart(8)}  ${detail}\n`);
		} catch (error) {
			this.#print(`${seconds(performance.now() - startMs).padStart(8)}  `);
			throw error;
		}
	}

	async #boot(): Promise<void> {
		await this.#step("boot", async () => {
			const processes = new Set(this.#boards.cluster.members.map((member) => member.record.pid));
			expect(processes.size === MEMBERS.length, "a QEMU process for each board", `${processes.size} processes`);
			const detail = `${processes.size} boards run, each a QEMU of its own with new flash`;
			return { detail, milliseconds: this.#boards.bootMs };
		});
		await this.#step("elect", async () => {
			const { id, term } = await this.#boards.leader(MEMBERS);
			return `board ${id} leads term ${term}, and the others follow`;
		});
		this.#writers = await Writers.open(this.#boards, "w", WRITERS);
	}

	async #write(count: number): Promise<void> {
		await this.#step(plural(count, "write"), async () => {
			const milliseconds = await this.#writers.write(count);
			const { acknowledged, slowestMs } = this.#writers;
			expect(acknowledged === count, `${count} acknowledged writes`, `${acknowledged}`);
			const rate = Math.round((1000 * count) / milliseconds);
			const detail = `${rate} a second from ${plural(WRITERS, "client")}, the slowest ${slowestMs} ms`;
			return { detail, milliseconds };
		});
	}

	async #readBack(name: string): Promise<void> {
		await this.#step(name, async () => {
			await this.#writers.readBack();
			const unknown = this.#writers.sum((writer) => writer.unknown);
			const doubt = unknown === 0 ? "" : `, ${unknown} with an unknown outcome`;
			const keys = this.#writers.sum((writer) => writer.keys);
			return `${keys} keys hold all ${plural(this.#writers.acknowledged, "acknowledged write")}${doubt}`;
		});
	}

	/** Kills the leader while all writers write. @returns the killed board */
	async #killLeader(): Promise<number> {
		const boards = this.#boards;
		const before = await boards.leader(MEMBERS);
		this.#writers.start();
		const { pid } = boards.cluster.member(before.id).record;
		let deathMs = 0;
		await this.#step("kill -9 the leader", async () => {
			await this.#writers.progress(2);
			deathMs = performance.now();
			await boards.cluster.request({ command: "node", action: "kill", id: before.id });
			return `board ${before.id} (process ${pid}) is gone, in the middle of writes`;
		});
		await this.#step("new leader", async () => {
			const { id, term } = await boards.elected(boards.alive, before.term + 1);
			const milliseconds = performance.now() - deathMs;
			expect(milliseconds <= ELECTION_MS_MAX, `a leader within ${ELECTION_MS_MAX} ms`, `${milliseconds} ms`);
			return { detail: `board ${id} leads term ${term}, this long after the death`, milliseconds };
		});
		await this.#step("writes go on", async () => {
			await this.#writers.progress();
			const milliseconds = performance.now() - deathMs;
			await this.#writers.stop();
			return { detail: "every client was answered again, this long after the death", milliseconds };
		});
		return before.id;
	}

	async #restart(id: number, writes: number): Promise<void> {
		const boards = this.#boards;
		await this.#writers.write(writes);
		const before = await boards.leader();
		await this.#step("restart it", async () => {
			await boards.cluster.request({ command: "node", action: "start", id });
			const epoch = (await boards.statuses([id])).get(id)?.bootEpoch ?? 0;
			expect(epoch === 2, `board ${id} to know from its flash that this is its second boot`, `boot ${epoch}`);
			return `board ${id} boots from its own flash`;
		});
		await this.#step("it catches up", async () => {
			const { applied } = await boards.settle(MEMBERS);
			const after = await boards.leader(MEMBERS);
			expect(after.term === before.term, `term ${before.term} still`, `term ${after.term}`);
			return `all five have applied ${applied} entries, still in term ${after.term}`;
		});
	}

	async #cut(writes: number): Promise<void> {
		const boards = this.#boards;
		const before = await boards.leader(MEMBERS);
		const follower = MEMBERS.find((id) => id !== before.id) as number;
		const minority = [before.id, follower];
		const majority = MEMBERS.filter((id) => !minority.includes(id));
		await this.#step("cut in two", async () => {
			for (const from of minority)
				for (const to of majority) await boards.cluster.request({ command: "net", action: "cut", from, to });
			const startMs = performance.now();
			const refusal = this.#minorityIsRefused(minority);
			const after = await boards.leader(majority, before.term + 1);
			const milliseconds = performance.now() - startMs;
			const reasons = await refusal;
			const detail = `${majority.join(" ")} elect ${after.id}; ${minority.join(" ")} with the old leader answer ${reasons}`;
			return { detail, milliseconds };
		});
		await this.#step("the majority goes on", async () => {
			await this.#writers.write(writes);
			const roles = await boards.statuses(minority);
			for (const status of roles.values())
				expect(status.role !== LEADER, "the old leader to step down without a majority", describe(roles));
			return `${plural(writes, "write")} acknowledged by ${majority.join(" ")}`;
		});
		await this.#step("heal", async () => {
			await boards.cluster.request({ command: "net", action: "heal" });
			const { id, term } = await boards.leader(MEMBERS, before.term + 1);
			await boards.settle(MEMBERS);
			const { reason } = await boards.client.get("minority");
			expect(reason === KEY_NOT_FOUND, "nothing of the minority's write", reasonName(reason));
			return `all follow board ${id} in term ${term}; the minority's write never was`;
		});
	}

	/** Checks that the minority completes neither a write nor a linearizable read. @returns the reasons of both */
	async #minorityIsRefused(minority: readonly number[]): Promise<string> {
		const client = await this.#boards.open(minority, MINORITY_MS);
		const [write, read] = await Promise.all([client.put("minority", "no"), client.get("minority")]);
		for (const { reason } of [write, read])
			expect(reason !== DONE && reason !== KEY_NOT_FOUND, "no answer from a minority", reasonName(reason));
		return `${reasonName(write.reason)} to a write, ${reasonName(read.reason)} to a read`;
	}

	async #slowErase(): Promise<void> {
		const boards = this.#boards;
		const writers = this.#writers;
		const before = await boards.leader(MEMBERS);
		/** Measures the longest wait for an answer of the leader; the erase may fall between two writes. */
		let longest = 0;
		const leaderErases = async () => {
			const startMs = performance.now();
			const status = (await boards.statuses([before.id])).get(before.id);
			longest = Math.max(longest, performance.now() - startMs);
			return status?.flashErases ?? 0;
		};
		await this.#step(`an erase of ${ERASE_MS_MAX} ms`, async () => {
			writers.forgetSlowest();
			const time = { command: "node", action: "erase-time", id: before.id } as const;
			await boards.cluster.request({ ...time, milliseconds: ERASE_MS_MAX });
			const erases = await leaderErases();
			let written = 0;
			let count = 0;
			for (; count === 0; count = (await leaderErases()) - erases) {
				expect(written < WRITES_FOR_ERASE_MAX, `an erase within ${WRITES_FOR_ERASE_MAX} writes`, `${written} writes`);
				await writers.write(2 * WRITERS);
				written += 2 * WRITERS;
			}
			await boards.cluster.request({ ...time, milliseconds: 0 });
			longest = Math.round(Math.max(longest, writers.slowestMs));
			const seen = `the slowest took ${longest} ms`;
			expect(longest >= ERASE_SEEN_MS_MIN, "an answer that had to wait for the erase", seen);
			const after = await boards.leader(MEMBERS);
			expect(
				after.id === before.id && after.term === before.term,
				`board ${before.id} to lead term ${before.term} still`,
				`board ${after.id} leads term ${after.term}`,
			);
			const times = count === 1 ? "once" : `${count} times`;
			return `${times} on leader ${after.id}, the longest wait for it ${longest} ms; still term ${after.term}`;
		});
	}

	/** Stops a board for good. The host continues with its flash, and is then needed for every majority. */
	async #moveToHost(writes: number): Promise<HostProcess> {
		const boards = this.#boards;
		const { cluster } = boards;
		const before = await boards.leader(MEMBERS);
		const [moved, dark, dim] = MEMBERS.filter((id) => id !== before.id);
		let host!: HostProcess;
		await this.#step("move to the host", async () => {
			await cluster.request({ command: "node", action: "kill", id: moved });
			await this.#writers.write(writes);
			host = await HostProcess.takeOver(cluster, moved);
			await boards.settle(MEMBERS);
			const status = (await boards.statuses([moved])).get(moved);
			expect(status?.slotsAllocated === 0, `member ${moved} to run without XS`, `${status?.slotsAllocated} slots`);
			return `\`balsa serve\` goes on with the flash of board ${moved}, and has caught up`;
		});
		await this.#step("it is that member", async () => {
			for (const id of [dark, dim]) await cluster.request({ command: "node", action: "kill", id });
			await this.#writers.write(writes);
			const { id } = await boards.leader();
			for (const each of [dark, dim]) await cluster.request({ command: "node", action: "start", id: each });
			return `${plural(writes, "write")} with boards ${dark} and ${dim} off: no majority without it; ${id} leads`;
		});
		return host;
	}
}

interface Options {
	readonly small?: boolean;
	readonly times: number;
}

const command = npmCommand(
	"check -- demo",
	"Boots five emulated boards and tests them step by step: an election, writes, the death and return of the leader, a split network, a slow erase, and a move to the host.",
)
	.option("--small", `write ${WRITES_SMALL} times instead of ${WRITES}`)
	.option("--times <n>", "repeat the demo n times, each time with new boards", integer(1, 1000), 1);

await runProgram<Options>(command, async ({ json, small, times }, say) => {
	const print = json ? () => {} : (text: string) => void process.stdout.write(text);
	const stories: StepReport[][] = [];
	for (let time = 1; time <= times; time++) {
		say(times === 1 ? "Five boards:" : `Five boards, ${time} of ${times}:`);
		const startMs = performance.now();
		await withBoards("demo", async (boards) => {
			const story = new Story(boards, print);
			await story.tell(small ? WRITES_SMALL : WRITES);
			stories.push(story.steps);
		});
		say(`  All steps passed, in ${seconds(performance.now() - startMs)}.`);
	}
	say(`${times} passed, 0 failed`);
	return { stories };
});
