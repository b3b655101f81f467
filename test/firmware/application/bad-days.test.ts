/**
 * No outage and no full store restarts a board, so none brings safe mode. Each lasts a minute, in which each call fails
 * several times. For an hour of each, run this file with BALSA_BAD_DAY_MINUTES=60.
 */
import assert from "node:assert/strict";
import { join } from "node:path";
import { type Board, Boards, type BoardsOptions } from "../../../host/exports/testing.ts";
import { ROOT } from "../../../host/paths.ts";
import { projects } from "../../host/testing/project.ts";

const DAY_MS = 60_000 * Number(process.env["BALSA_BAD_DAY_MINUTES"] ?? 1);
const PUMP = 4;
/** A test's warnings about these programs are right, and are not the subject here. */
const expectedErrors = /ClusterError|is full|has ended/;

/** Fills the store with long values, and then with empty ones. */
async function fill(boards: Boards): Promise<void> {
	const { cluster } = boards.all[0];
	const put = (key: string, value: string) => boards.wait(cluster.put(key, value));
	let count = 0;
	for (const value of ["v".repeat(200), ""])
		await assert.rejects(
			async () => {
				for (;;) await put(`f${count++}`, value);
			},
			{ code: "NO_SPACE" },
		);
}

/** Each begins a bad day, and returns the boards that stay on. */
const DAYS: Record<string, (boards: Boards) => Promise<readonly Board[]>> = {
	async "a full store"(boards) {
		await fill(boards);
		return boards.all;
	},
	async "no majority"(boards) {
		for (const board of boards.all.slice(1)) board.cutPower();
		return [boards.all[0]];
	},
	async "a blackout, and then no router"(boards) {
		boards.setWifi(false);
		for (const board of boards.all) board.powerOn();
		return boards.all;
	},
};

/** Takes one site through all bad days. @param pumps true if a pump must be on throughout, once each day is 30 s old */
async function survive(options: BoardsOptions, pumps = false): Promise<void> {
	let mustPump = "";
	const rule = (boards: Boards) => mustPump === "" || boards.high(PUMP).length > 0 || assert.fail(mustPump);
	const boards = await Boards.start({ key: options.clients !== undefined, expectedErrors, rule, ...options });
	for (const [name, begin] of Object.entries(DAYS)) {
		await boards.until(() => boards.all.every(({ cluster }) => cluster.isReady));
		await boards.advance(5000);
		const running = await begin(boards);
		const boots = running.map((board) => board.boots);
		await boards.advance(30_000);
		if (pumps) mustPump = `no pump runs with ${name}`;
		await boards.advance(DAY_MS - 30_000);
		mustPump = "";
		assert.deepEqual(
			running.map((board) => board.boots),
			boots,
			name,
		);
		for (const { lines } of boards.clients) assert.doesNotMatch(lines.join("\n"), /stopped: |left out/, name);
		for (const board of boards.all) if (!board.isOn) board.powerOn();
	}
}

describe("a full store, a lost majority and a lost router", function () {
	this.timeout(Math.max(this.timeout(), DAY_MS));
	const project = projects();
	const example = (path: string) => join(ROOT, "examples", path);

	for (const path of ["chargers/main.js", "door/main.js", "greenhouse/main.ts", "pump/main.js", "well/main.js"])
		it(`restart no board of examples/${path}`, () => survive({ program: example(path) }));

	it("crash no board of examples/sensor", () =>
		survive({ program: example("pump/main.js"), clients: { program: example("sensor/main.js"), prefix: "sensors/" } }));

	it("restart no board of examples/sump, which still pumps after the blackout", async () => {
		let site: Boards | undefined;
		await survive({ program: example("sump/main.js"), wire: (board) => board.setPin(1, 0), model: (b) => (site = b) });
		assert.equal(site?.high(PUMP).length, 2);
	});

	/** Each writes a new key, so that a full store refuses it. */
	const PUT = 'cluster.put("log/" + cluster.id + "/" + count++, "a line")';
	const WRITERS: Record<string, { readonly code?: string; readonly callbacks?: string }> = {
		"that nobody awaits": { code: `Timer.repeat(() => void ${PUT}, 1000);` },
		"that main awaits": { code: `for (;;) { await ${PUT}; await sleep(1000); }` },
		"that a timer awaits": { code: `Timer.repeat(async () => { await ${PUT}; }, 1000);` },
		"that a watch awaits": { code: `cluster.watch("f1", async () => { await ${PUT}; });` },
		"that onStart awaits": { callbacks: `async onStart() { await ${PUT}; }, onStop() {}` },
		"that onStop awaits": {
			callbacks: `onStart() {}, async onStop() { await ${PUT}; }`,
			code: `cluster.lead("other", { onStart() {}, onStop: () => ${PUT} });`,
		},
	};
	const body = ({ callbacks = "", code = "" }) => `
		const sleep = (ms) => new Promise((resolve) => Timer.set(resolve, ms));
		const cluster = new Cluster();
		let count = 0;
		const pump = cluster.lead("sump", { allowManyHoldersAfterMs: 15_000, ${callbacks} }).output(${PUMP});
		Timer.repeat(() => pump.write(1), 1000);
		${code}`;
	for (const [name, writer] of Object.entries(WRITERS))
		it(`stop no sump that has a put ${name}`, () =>
			survive({ program: project(`export default async function main() { ${body(writer)} }`) }, true));

	it("stop no sump that has a put that its top level awaits", () =>
		survive({ program: project(body(WRITERS["that main awaits"])) }, true));
});
