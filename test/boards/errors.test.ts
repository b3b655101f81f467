/** Every error that a member or the client answers with, provoked on five emulated boards (errors.txt). */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { PROFILE_M } from "../../core/limits.ts";
import * as reasons from "../../core/reasons.ts";
import { explanationOf } from "../../host/terminal/exit.ts";
import type { BalsaClient } from "../../platform/node/client/client.ts";
import { Boards } from "../../scripts/harness/boards/boards.ts";
import { chaptersOf, Terminal } from "./transcript.ts";

const CHAPTERS = chaptersOf(readFileSync(join(import.meta.dirname, "errors.txt"), "utf8"));
/** Slower than any command of a client, and faster than an election. */
const SLOW_MS = 800;
const ATTEMPTS = 10;

/** The errors that no command line provokes, and why. Other tests do (test/core, test/sim). */
const ELSEWHERE: { readonly [name: string]: string } = {
	SESSION_EXPIRED: "the client reports OUTCOME_UNKNOWN, because the write may have been applied",
	SEQUENCE_STALE: "the client reports OUTCOME_UNKNOWN, because the write may have been applied",
	OUT_OF_ORDER: "the client sends the write again",
	INDEX_LIMIT: "the log has room for 2^48 entries",
	LOG_FULL: "a client tries again, and a leader with a majority has room again within milliseconds",
	NOT_LEADER: "the client asks the leader that the answer names",
	NOT_READY: "a leader that has just been elected commits an entry within milliseconds, or steps down",
	RECOVERING: "no node answers like this so far: a node that starts does not answer",
	WATCH_LIMIT: "the client watches at another member, and waits if all are full",
	OTHER_KEY: "no request ends with it: `balsa status` says it of a member",
	FLASH_WORN: "a sector of the flash must have failed at each member that can lead",
	STATE_DIFFERS: "the memory or the flash of a board must have failed",
};

/** Errors under load, which one command alone does not provoke. */
const UNDER_LOAD = [reasons.SESSION_LIMIT, reasons.BUSY];
type Work = (client: BalsaClient, key: string) => Promise<unknown>;

describe("errors of five boards", () => {
	let boards: Boards;
	let terminal: Terminal;
	before(async () => {
		boards = await Boards.start("errors");
		await boards.leader();
		terminal = await Terminal.open(boards.cluster);
	});
	after(() => boards.remove());

	/** Types a command until it fails with the error, while clients keep the cluster busy. */
	async function underLoad(reason: number, command: string, count: number, work: Work): Promise<void> {
		const clients = await Promise.all(Array.from({ length: count }, () => boards.open()));
		let isOver = false;
		const loads = clients.map(async (client, at) => {
			while (!isOver) await work(client, `client${at}`);
			await client.closeSession();
		});
		const expected = `balsa: ${reasons.reasonName(reason)}: ${explanationOf(reason)}\n[1]\n`;
		let seen = "";
		for (let time = 0; time < ATTEMPTS && seen !== expected; time++) seen = await terminal.type(command);
		isOver = true;
		await Promise.all(loads);
		assert.equal(seen, expected);
	}

	describe("from many clients", () => {
		it("SESSION_LIMIT: as many clients as there are sessions", () =>
			underLoad(reasons.SESSION_LIMIT, "balsa put colour blue", PROFILE_M.sessions, (client, key) =>
				client.put(key, "x"),
			));
	});

	describe("over a slow network", () => {
		before(async () => {
			const { id: leader } = await boards.leader();
			for (const from of boards.alive.filter((id) => id !== leader))
				await boards.cluster.request({ command: "net", action: "delay", milliseconds: SLOW_MS, from, to: leader });
		});
		after(() => boards.cluster.request({ command: "net", action: "heal" }));

		it("BUSY: more reads than the leader takes at once", () =>
			underLoad(reasons.BUSY, "balsa get colour --timeout 500", 1, (client, key) =>
				Promise.all(Array.from({ length: 2 * PROFILE_M.reads }, () => client.get(key))),
			));
	});

	describe("of one command", () => {
		for (const chapter of CHAPTERS) it(chapter.title, () => terminal.play(chapter));
	});

	it("are all provoked here, or this test says why not", () => {
		const printed = CHAPTERS.flatMap(({ lines }) => lines.flatMap(({ expected }) => expected));
		const provoked = printed.flatMap((line) => /^(?:balsa: )?([A-Z_]+): /.exec(line)?.[1] ?? []);
		const known = Object.entries(reasons).filter(([, value]) => typeof value === "number" && value !== reasons.DONE);
		for (const [name] of known) {
			const places = [provoked, UNDER_LOAD.map(reasons.reasonName), Object.keys(ELSEWHERE)].filter((names) =>
				names.includes(name),
			);
			assert.equal(places.length, 1, `${name}: provoke it in errors.txt, or say here why no command line does`);
		}
	});
});
