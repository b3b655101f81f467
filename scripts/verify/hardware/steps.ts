/** The steps of the check. Each begins and ends with three boards in the Wi-Fi, of which one drives its pin. */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { DONE, reasonName } from "../../../core/reasons.ts";
import { discover } from "../../../host/connect/mdns.ts";
import type { Target } from "../../../host/connect/target.ts";
import { expect, pause, waitFor } from "../../../host/emulator/expect.ts";
import type { BalsaClient } from "../../../platform/node/client/client.ts";
import type { Bench, Need } from "./bench.ts";
import { PATIENCE_MS, patiently } from "./patience.ts";
import type { State, Terminal } from "./terminal.ts";

export interface Site {
	readonly bench: Bench;
	readonly boards: readonly Terminal[];
	readonly target: Target;
	readonly client: BalsaClient;
	readonly writes: number;
	/** How long the boards stay without the Wi-Fi. */
	readonly awayMs: number;
}

export interface Step {
	readonly name: string;
	/** A bench that lacks it skips the step. */
	readonly needs?: Need;
	/** @param before of each board @returns its figures @throws Error if it fails */
	run(site: Site, before: readonly State[]): Promise<string>;
}

/** The program's lease and three elections, as docs/application.md promises. */
const TAKEOVER_MS_MAX = 5000 + 7200;
const POLL_MS = 100;
const VALUE_BYTES = 256;
/** For a write that is expected to fail. */
const REFUSAL_MS = 2000;
const WRITES_BEFORE_RESET = 10;
const CLOCK_ERROR_MS_MAX = 5000;

const isOn = ({ level }: State) => level === 1;
const seconds = (ms: number) => `${(ms / 1000).toFixed(1)} s`;
const since = ({ bench }: Site, startMs: number) => seconds(bench.nowMs() - startMs);
const refusalMs = ({ bench }: Site) => REFUSAL_MS * bench.slowness;
const without = (boards: readonly Terminal[], one: Terminal) => boards.filter((board) => board !== one);
const each = <Result>(boards: readonly Terminal[], act: (board: Terminal) => Promise<Result>) =>
	Promise.all(boards.map(act));

/** @returns the boards' states, as soon as they are as expected */
async function until({ bench, boards }: Site, expected: string, holds: (states: State[]) => boolean): Promise<State[]> {
	for (const endMs = bench.nowMs() + PATIENCE_MS; ;) {
		await pause(POLL_MS);
		const states = await each(boards, (board) => board.state());
		if (holds(states)) return states;
		expect(bench.nowMs() < endMs, `${expected} within ${PATIENCE_MS} ms`, JSON.stringify(states));
	}
}

export async function settle(site: Site): Promise<State[]> {
	const serves = ({ address, leader, level }: State) => address !== "" && leader !== 0 && level !== undefined;
	return until(site, "three boards with a leader, and one high pin", (states) => {
		for (const { error } of states) expect(error === undefined, "a pin that the chip can drive", `${error}`);
		return states.every(serves) && states.filter(isOn).length === 1;
	});
}

export async function put({ bench, client }: Site, key: string, value: string): Promise<void> {
	const { reason } = await patiently(bench, (ms) => client.put(key, value, ms));
	expect(reason === DONE, "a write from this computer to succeed", reasonName(reason));
}

async function readCount({ bench, client }: Site): Promise<number> {
	const { reason, value } = await patiently(bench, (ms) => client.get("check/count", ms));
	expect(reason === DONE, "a read from this computer to succeed", reasonName(reason));
	return Number(Buffer.from(value).toString());
}

const putCount = (site: Site, count: number) => put(site, "check/count", String(count).padStart(VALUE_BYTES, "0"));

/** Fails if a board has restarted, or if the job has stopped. */
async function expectCalm({ boards }: Site, before: readonly State[]): Promise<void> {
	for (const [at, { boot, id, reason, stops }] of (await each(boards, (board) => board.state())).entries()) {
		expect(boot === before[at].boot, "no restart", `board ${id} has started by ${reason}`);
		expect(stops === before[at].stops, "the job to go on", `it has stopped on board ${id}`);
	}
}

/** Waits until a board has restarted by itself, and fails unless that has released its pin. */
async function expectRelease(site: Site, board: Terminal, before: State, cause: RegExp): Promise<void> {
	const isBack = ({ boot, levelAtBoot }: State) => boot !== before.boot && levelAtBoot !== undefined;
	const [{ levelAtBoot, reason }] = await until({ ...site, boards: [board] }, "a restart", ([state]) => isBack(state));
	expect(cause.test(reason), `a restart by ${cause.source}`, `one by ${reason}`);
	expect(levelAtBoot === -1, "the restart to release the pin", `it was still driven, with level ${levelAtBoot}`);
}

/** Makes the holder fail. The program ignores that order while its pin is low, as in a short stop of the job. */
async function fail(holder: Terminal, action: "hang" | "crash"): Promise<void> {
	const { boot } = await holder.state();
	const hasObeyed = (state: State) => isOn(state) || state.boot !== boot;
	await waitFor("the holder's pin to be high", PATIENCE_MS, () => holder.state(action), hasObeyed, JSON.stringify);
}

/** Call it when the holder fails. @returns the time until another board has started the job */
async function untilMoved(site: Site, holder: Terminal): Promise<string> {
	const { bench, boards } = site;
	const startMs = bench.nowMs();
	const states = await until({ ...site, boards: without(boards, holder) }, "another high pin", (states) => {
		// Its last lines would be lost if its port disappears at the restart.
		holder.read();
		return states.some(isOn);
	});
	// The time until this computer has asked is not the board's.
	const tookMs = bench.nowMs() - startMs - (states.find(isOn)?.heldMs ?? 0);
	expect(tookMs <= TAKEOVER_MS_MAX, `a takeover within ${seconds(TAKEOVER_MS_MAX)}`, `one after ${seconds(tookMs)}`);
	return seconds(tookMs);
}

/** Lets the holder hang, and waits for the next one. @returns the times */
async function takeOver(site: Site, holder: Terminal): Promise<string> {
	await fail(holder, "hang");
	const takeover = await untilMoved(site, holder);
	const [, level = "1", offMs] = /hangs with level (\S+) after (\d+) ms/.exec(holder.read()) ?? [];
	expect(level !== "1", "the timer to switch the pin off before another board's goes on", "it stayed high");
	return `pin off after ${seconds(Number(offMs))}, takeover after ${takeover}`;
}

async function hang(site: Site, before: readonly State[]): Promise<string> {
	const { boards } = site;
	const at = before.findIndex(isOn);
	const times = await takeOver(site, boards[at]);
	await expectRelease(site, boards[at], before[at], /watchdog/);
	return times;
}

async function crash(site: Site, before: readonly State[]): Promise<string> {
	const { boards } = site;
	const at = before.findIndex(isOn);
	await fail(boards[at], "crash");
	const takeover = await untilMoved(site, boards[at]);
	await expectRelease(site, boards[at], before[at], /software/);
	return `pin released, takeover after ${takeover}`;
}

async function load(site: Site, before: readonly State[]): Promise<string> {
	const term = async () => (await patiently(site.bench, (ms) => site.client.get("check/pin", ms))).term;
	const [firstTerm, startMs] = [await term(), site.bench.nowMs()];
	for (let count = 1; count <= site.writes; count++) await putCount(site, count);
	const time = since(site, startMs);
	const count = await readCount(site);
	expect(count === site.writes, `to read ${site.writes}`, `${count}`);
	await expectCalm(site, before);
	return `${site.writes} writes of ${VALUE_BYTES} bytes in ${time}, term ${firstTerm} before and ${await term()} after`;
}

/** Does some work while these boards are stopped. */
async function whileStopped<Result>({ bench }: Site, boards: readonly Terminal[], work: () => Promise<Result>) {
	const stops = await Promise.allSettled(boards.map(bench.stop));
	try {
		for (const stop of stops) if (stop.status === "rejected") throw stop.reason;
		return await work();
	} finally {
		await each(boards, bench.start);
	}
}

function majority(site: Site, [{ leader }]: readonly State[]): Promise<string> {
	const first = site.boards[leader - 1];
	return whileStopped(site, [first], async () => {
		const startMs = site.bench.nowMs();
		await putCount(site, 0);
		const time = since(site, startMs);
		const { reason } = await whileStopped(site, without(site.boards, first).slice(1), () =>
			site.client.put("check/alone", "", refusalMs(site)),
		);
		expect(reason !== DONE, "one board alone to accept no write", "it has accepted one");
		return `a write ${time} after the leader's end, and none with one board left`;
	});
}

async function reset(site: Site, before: readonly State[]): Promise<string> {
	let [acknowledged, isWriting] = [0, true];
	await putCount(site, acknowledged);
	const writing = (async () => {
		while (isWriting)
			if ((await site.client.put("check/count", String(acknowledged + 1), refusalMs(site))).reason === DONE)
				acknowledged++;
	})();
	try {
		await patiently(site.bench, (ms) => waitFor("some writes", ms, () => acknowledged >= WRITES_BEFORE_RESET, Boolean));
		await whileStopped(site, site.boards, () => {
			isWriting = false;
			return writing;
		});
	} finally {
		isWriting = false;
	}
	const after = await settle(site);
	for (const [at, { boot, id }] of after.entries())
		expect(boot !== before[at].boot, `a reset of board ${id}`, "none; its port may lack the lines DTR and RTS");
	const count = await readCount(site);
	expect(count >= acknowledged, `all ${acknowledged} acknowledged writes`, `${count}`);
	const times = after.map(({ readyMs = 0 }) => seconds(readyMs)).join(", ");
	return `none of ${acknowledged} writes lost; from the boot until ready: ${times}`;
}

function untilSpareWorks(site: Site): Promise<State[]> {
	const reachesBoth = ({ spare }: State) => /^reaches \d \d;/.test(spare);
	return until(site, "a spare path between all boards", (states) => states.every(reachesBoth));
}

/** The job must go on, and then move. Its old holder must catch up with long frames. @returns the times */
async function withoutWifi(site: Site, before: readonly State[]): Promise<string> {
	const { awayMs, boards } = site;
	const at = before.findIndex(isOn);
	await each(boards, (board) => board.state("leave"));
	await pause(awayMs);
	await until(site, "boards without an address", (states) => states.every(({ address }) => address === ""));
	await expectCalm(site, before);
	const times = await takeOver(site, boards[at]);
	await without(boards, boards[at])[0].state("write");
	await until(
		{ ...site, boards: [boards[at]] },
		"a restart",
		([{ boot = before[at].boot }]) => boot !== before[at].boot,
	);
	await boards[at].state("leave");
	await until(site, "long writes on all boards", (states) => states.every((state) => state.hasLongWrites));
	return times;
}

async function spare(site: Site): Promise<string> {
	const { awayMs, bench, boards } = site;
	const before = await untilSpareWorks(site);
	await bench.router(false);
	const times = await withoutWifi(site, before).finally(async () => {
		await bench.router(true);
		await each(boards, (board) => board.state("return"));
	});
	const startMs = site.bench.nowMs();
	await settle(site);
	const back = since(site, startMs);
	// A board remembers for a while whom it has reached.
	await pause(awayMs / 2);
	const frames = (await untilSpareWorks(site)).map((state) => state.spare.split("; ").at(-1)).join("; ");
	return `the job ran for ${seconds(awayMs)} without Wi-Fi; ${times}; back in the Wi-Fi after ${back}; ${frames}`;
}

async function time(site: Site): Promise<string> {
	const isRight = ({ utcMs = 0 }: State) => Math.abs(utcMs - Date.now()) < CLOCK_ERROR_MS_MAX;
	await until(site, "this computer's time, for which a board needs the internet", (states) => states.every(isRight));
	return "all boards have the time of day";
}

async function mdns({ boards, target }: Site): Promise<string> {
	const search = async () => (await discover(target, () => false)).members.length;
	await waitFor("three boards to answer", PATIENCE_MS, search, (count) => count === boards.length);
	return "all boards answer by multicast";
}

async function syslog({ boards: [board] }: Site, [{ address }]: readonly State[]): Promise<string> {
	let heard = "";
	const [route, server] = [createSocket("udp4"), createSocket("udp4", (message) => (heard += message))];
	try {
		// This sends nothing. It finds the address at which the board reaches this computer.
		route.connect(1, address);
		await once(route, "connect");
		await once(server.bind(0, route.address().address), "listening");
		const line = `syslog ${server.address().address}:${server.address().port}`;
		const ask = () => board.ask(line, /^syslog \S+$/m).then(() => pause(500).then(() => heard));
		await waitFor("a message, which a firewall may stop", 10_000, ask, (text) => text.startsWith("<133>1 - balsa-"));
		return "a message has arrived";
	} finally {
		for (const socket of [route, server]) socket.close();
		await board.ask("syslog off", /^syslog off$/m);
	}
}

async function memory({ boards }: Site): Promise<string> {
	const lines = await each(boards, async (board) => {
		const [, used, all, free] = await board.ask("show", /^memory +(\d+) of (\d+) .*\nfree +(.*)$/m);
		const inXs = Number(all) - Number(used);
		return `board ${board.id}: worst turn ${Math.ceil(board.turnMs)} ms; free in XS ${inXs} bytes, and outside ${free}`;
	});
	return lines.join("\n");
}

export const STEPS: readonly Step[] = [
	{ name: "hang", run: hang, needs: "a watchdog" },
	{ name: "crash", run: crash },
	{ name: "load", run: load },
	// A reset clears the lowest free memory, so this follows the load.
	{ name: "memory", run: memory },
	{ name: "majority", run: majority },
	{ name: "reset", run: reset },
	{ name: "spare", run: spare, needs: "a radio between the boards" },
	{ name: "time", run: time, needs: "a time server" },
	{ name: "mdns", run: mdns, needs: "a real network" },
	{ name: "syslog", run: syslog, needs: "a real network" },
];
