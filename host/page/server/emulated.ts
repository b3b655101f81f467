/** What only emulated boards offer, through their launcher: datagrams, consoles, flash, pins, and the palette. */
import { setTimeout as sleep } from "node:timers/promises";
import { Refusal } from "../../../platform/node/refusal.ts";
import { LOSS_PERCENT, PALETTE, PAUSE_MS, type PaletteFault, victimOf } from "../../../sim/options/palette.ts";
import type { DatagramKind, Emit, TermRun } from "../../../sim/stream/stream.ts";
import { control } from "../../connect/control.ts";
import { applicationText, type PinLevels } from "../../emulator/application-lines.ts";
import { writeTornByte } from "../../emulator/flash-file.ts";
import type { MemberRecord } from "../../emulator/state.ts";
import type { TappedDatagram, TapReply } from "../../emulator/tap.ts";
import { type FlashContent, flipBit, readFlash } from "./flash-file.ts";

/** QEMU cannot change the rate of a clock. The board's clock stands still this long instead. */
const FREEZE_MS = 1000;
/** Amid the first unit of the next program. */
const TORN_BYTE = 9;
/** What a board says before it stands still (platform/qemu/board/flash.c). */
const TORN_LINE = "the power fails in the middle of a program";
/** A sealed datagram that is longer than this has entries, if a leader sends it. */
const HEARTBEAT_BYTES_MAX = 48;

/** The body of a sealed datagram is encrypted, so roles and size must tell its kind. */
function guessKind({ bytes, from, to }: TappedDatagram, roleOf: (id: number) => string): DatagramKind {
	if (roleOf(from) === "leader") return bytes > HEARTBEAT_BYTES_MAX ? "append" : "heartbeat";
	return [from, to].some((id) => roleOf(id).endsWith("candidate")) ? "vote" : "answer";
}

function outputsOn(levels: PinLevels): string[] {
	return Object.entries(levels).flatMap(([pin, level]) =>
		level === 0 ? [] : [`pin ${pin}${level < 1 ? ` at ${Math.round(100 * level)} %` : ""}`],
	);
}

/** @returns by id, the outputs that are on; undefined if no board has an application */
export async function applicationOutputs(): Promise<Record<number, string[]> | undefined> {
	const { hasApplication, pins }: TapReply = JSON.parse(
		await control({ command: "tap", after: Number.MAX_SAFE_INTEGER }),
	);
	if (!hasApplication) return undefined;
	return Object.fromEntries(Object.entries(pins).map(([id, levels]) => [id, outputsOn(levels)]));
}

/** Sets a digital or an analog input. The launcher checks the numbers. @returns its answer @throws its refusal */
export function setInput(query: URLSearchParams): Promise<string> {
	const number = (name: string) => Number(query.get(name) || Number.NaN);
	const input = { command: "node", id: number("node"), pin: number("pin") } as const;
	if (query.has("level")) return control({ ...input, action: "pin", level: number("level") });
	return control({ ...input, action: "analog", millivolts: number("millivolts") });
}

export class Emulated {
	members: readonly MemberRecord[] = [];
	readonly #emit: Emit;
	readonly #now: () => number;
	/** By id. */
	readonly #flashes = new Map<number, FlashContent & { stamp: string; torn: number }>();
	/** Boards that lose their power at their next torn program. */
	readonly #tearing = new Set<number>();
	/** By id: the pins that were high at the last look. */
	readonly #high = new Map<number, string>();
	#after = 0;

	/** @param now gives the stream's time */
	constructor(emit: Emit, now: () => number) {
		this.#emit = emit;
		this.#now = now;
	}

	/** Emits what the launcher has seen since the last call. @throws CommandFailure if the launcher has ended */
	async look(roleOf: (id: number) => string): Promise<void> {
		const reply: TapReply = JSON.parse(await control({ command: "tap", after: this.#after }));
		const shiftMs = this.#now() - reply.ms;
		this.#after = reply.number;
		this.members = reply.members;
		this.#emit({ type: "cuts", ms: this.#now(), links: reply.cuts });
		for (const datagram of reply.datagrams) {
			const { flightMs, from, kind, ms, to } = datagram;
			this.#emit({
				type: "datagram",
				ms: ms + shiftMs,
				from,
				to,
				flightMs,
				kind: kind === "sealed" ? guessKind(datagram, roleOf) : kind,
			});
		}
		for (const { id } of reply.members) this.#showPins(id, reply);
		for (const { id, ms, text } of reply.lines) {
			const own = applicationText(text);
			if (own !== undefined) {
				this.#emit({ type: "words", ms: ms + shiftMs, node: id, text: own, isFault: false, isOwn: true });
				continue;
			}
			const isTorn = text === TORN_LINE;
			const words = isTorn ? "loses its power: torn program" : text.replace(/^node (?=\d+\.\d+, boot)/, "starts as ");
			this.#emit({ type: "words", ms: ms + shiftMs, node: id, text: words, isFault: isTorn });
			if (isTorn && this.#tearing.delete(id)) await this.#torn(id);
		}
	}

	#showPins(id: number, { pins }: TapReply): void {
		const on = outputsOn(pins[id]);
		if (on.join() === (this.#high.get(id) ?? "")) return;
		this.#high.set(id, on.join());
		this.#emit({ type: "outputs", ms: this.#now(), id, on });
	}

	async #torn(id: number): Promise<void> {
		const flash = this.#flashes.get(id);
		if (flash !== undefined) {
			flash.torn = flash.view.head;
			this.#emit({ type: "flash", ms: this.#now(), id, ...flash.view, torn: flash.torn });
		}
		// It may be off already.
		await control({ command: "node", action: "kill", id }).catch(() => {});
	}

	/** Emits a board's flash. @param stamp changes when the board has written @returns the end of its log */
	lookAtFlash(id: number, stamp: string): readonly TermRun[] | undefined {
		const before = this.#flashes.get(id);
		const board = this.members.find((member) => member.id === id && member.state !== "host");
		const content = board === undefined || before?.stamp === stamp ? undefined : readFlash(board.flash);
		if (content === undefined) return before?.runs;
		const torn = before && before.view.erases[before.torn] === content.view.erases[before.torn] ? before.torn : -1;
		this.#flashes.set(id, { ...content, stamp, torn });
		if (JSON.stringify(content.view) !== JSON.stringify(before?.view))
			this.#emit({ type: "flash", ms: this.#now(), id, ...content.view, torn });
		return content.runs;
	}

	/** Resolves when the fault is complete. @throws the launcher's refusal */
	async strike(fault: PaletteFault, id: number): Promise<void> {
		const members: MemberRecord[] = JSON.parse(await control({ command: "status" })).members;
		const board = members.find((member) => member.id === id);
		if (board === undefined) throw new Refusal("NO_SUCH_MEMBER", `the cluster has no member ${id}`);
		if (board.state !== "running" && ["kill", "pause", "skew", "tear", "flip"].includes(fault))
			throw new Refusal("NOT_RUNNING", `board ${id} is ${board.state}; restart it first`);
		this.#emit({ type: "words", ms: this.#now(), node: victimOf(fault, id), text: PALETTE[fault].text, isFault: true });
		const node = async (action: "kill" | "start" | "pause" | "freeze" | "resume") =>
			void (await control({ command: "node", action, id }));
		switch (fault) {
			case "kill":
				return node("kill");
			case "restart":
			case "flip":
				if (board.state !== "off") await node("kill");
				try {
					if (fault === "flip") flipBit(board.flash);
				} finally {
					await node("start");
				}
				return;
			case "pause":
			case "skew":
				await node(fault === "pause" ? "pause" : "freeze");
				await sleep(fault === "pause" ? PAUSE_MS : FREEZE_MS);
				return node("resume");
			case "partition":
			case "one-way":
				for (const other of members.filter((member) => member !== board))
					await control({ command: "net", action: "cut", from: id, to: other.id, oneWay: fault === "one-way" });
				return;
			case "tear":
				this.#tearing.add(id);
				return writeTornByte(board.flash, TORN_BYTE);
			case "loss":
				return void (await control({ command: "net", action: "loss", percent: LOSS_PERCENT }));
			case "heal":
				return void (await control({ command: "net", action: "heal" }));
		}
	}
}
