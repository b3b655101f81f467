/** One member of the local cluster: a board that is on, off, paused or frozen, or a process of the host in its place. */
import { Refusal } from "../../platform/node/refusal.ts";
import { ApplicationOutput, isBootLine } from "./application-lines.ts";
import { BoardProcess } from "./board-process.ts";
import { BoundedLog } from "./bounded-log.ts";
import { checkFlash } from "./flash-file.ts";
import type { Machine } from "./machines/machine.ts";
import { carriesPost } from "./posts.ts";
import type { MemberRecord, MemberState } from "./state.ts";

const LOG_BYTES_MAX = 4 * 1024 * 1024;
/** A board is not started again if its process ends this often within DEATHS_MS. */
const DEATHS_MAX = 5;
const DEATHS_MS = 10_000;
/** The firmware names itself before its node has read the flash, and `balsa serve` says why it cannot start. */
const NOT_BOOTED = /^(firmware|balsa): /;

export interface MemberEvents {
	/** Called when the member's record has changed. */
	changed(): void;
	say(id: number, text: string, console: boolean): void;
}

export class Member {
	readonly record: MemberRecord;
	readonly output: ApplicationOutput;
	readonly #board: BoardProcess;
	readonly #machine: Machine;
	readonly #bootMs: number;
	readonly #events: MemberEvents;
	#deathTimes: number[] = [];
	/** Ends the wait for the first line. Without an argument, the line has arrived. */
	#booted: ((problem?: string) => void) | undefined;

	constructor(
		record: Omit<MemberRecord, "state" | "pid" | "deaths">,
		machine: Machine,
		bootMs: number,
		events: MemberEvents,
	) {
		this.record = { ...record, state: "off", pid: 0, deaths: 0 };
		this.#machine = machine;
		this.#bootMs = bootMs;
		this.#events = events;
		this.output = new ApplicationOutput((text) => events.say(record.id, text, true));
		this.#board = new BoardProcess(machine, new BoundedLog(record.log, LOG_BYTES_MAX), {
			line: (text) => {
				if (!NOT_BOOTED.test(text) && !isBootLine(text)) this.#booted?.();
				if (!carriesPost(text, record.flash)) this.output.hear(text);
			},
			died: (reason) => this.#died(reason),
		});
	}

	get state(): MemberState {
		return this.record.state;
	}

	/**
	 * Boots the board from its flash, and waits for the first line of its program.
	 * @throws Refusal ALREADY_RUNNING, HOST_MEMBER, NO_FLASH, BAD_FLASH, BAD_SETTINGS, LOCKED, NO_BOOT
	 */
	async switchOn(): Promise<void> {
		const { id, log } = this.record;
		if (this.state === "host")
			throw new Refusal("HOST_MEMBER", `member ${id} runs on the host, and two may not share its flash`);
		if (this.state !== "off") throw new Refusal("ALREADY_RUNNING", `board ${id} is ${this.state}`);
		this.#deathTimes = [];
		try {
			await new Promise<void>((resolve, reject) => {
				const late = setTimeout(() => this.#booted?.(`no line on its console in ${this.#bootMs} ms`), this.#bootMs);
				this.#booted = (problem) => {
					clearTimeout(late);
					this.#booted = undefined;
					if (problem === undefined) resolve();
					else reject(new Refusal("NO_BOOT", `board ${id} does not boot: ${problem} (its console: ${log})`));
				};
				this.#launch();
			});
		} catch (error) {
			await this.switchOff();
			throw error;
		}
	}

	/** Cuts the power, whatever the board is doing. A process of the host keeps running. */
	async switchOff(): Promise<void> {
		if (this.state === "host") return;
		const ended = this.#board.kill();
		this.#set("off");
		this.#booted?.("it was switched off");
		await ended;
		this.output.reset();
	}

	/** Stops the board's process; real time continues. @throws Refusal NOT_RUNNING */
	pause(): void {
		this.#expectRunning();
		this.#board.pause();
		this.#set("paused");
	}

	/** Stops the board's machine, and with it the board's clock. @throws Refusal NOT_RUNNING, MACHINE */
	async freeze(): Promise<void> {
		this.#expectRunning();
		await this.#machine.setFrozen(true);
		if (this.state === "running") this.#set("frozen");
	}

	/** Continues after a pause or freeze. @throws Refusal NOT_STOPPED, MACHINE */
	async resume(): Promise<void> {
		if (this.state === "paused") this.#board.unpause();
		else if (this.state === "frozen") await this.#machine.setFrozen(false);
		else throw new Refusal("NOT_STOPPED", `board ${this.record.id} is ${this.state}, neither paused nor frozen`);
		this.#set("running");
	}

	/**
	 * Lets a process of the host take over the board's place and flash. @throws Refusal ALREADY_RUNNING if the board is
	 * not off
	 */
	giveToHost(): void {
		if (this.state !== "off" && this.state !== "host")
			throw new Refusal("ALREADY_RUNNING", `board ${this.record.id} is ${this.state}: kill it first`);
		this.#set("host");
	}

	/** Lets the board have its place again. @throws Refusal NOT_HOST */
	takeFromHost(): void {
		if (this.state !== "host") throw new Refusal("NOT_HOST", `member ${this.record.id} is not a process of the host`);
		this.#set("off");
	}

	#expectRunning(): void {
		if (this.state !== "running") throw new Refusal("NOT_RUNNING", `board ${this.record.id} is ${this.state}`);
	}

	/** @throws Refusal NO_FLASH, BAD_FLASH, LOCKED */
	#launch(): void {
		// QEMU would report this in its own words, once for each try.
		checkFlash(this.record.flash);
		this.#board.start();
		this.#set("running");
	}

	// A processor that locks up ends QEMU. On a real board the watchdog would reset it.
	#died(reason: string): void {
		const { id } = this.record;
		const { name } = this.#machine;
		const last = this.#board.lastLine === "" ? "" : `, after "${this.#board.lastLine}"`;
		this.output.reset();
		this.record.deaths += 1;
		const now = performance.now();
		this.#deathTimes = this.#deathTimes.filter((time) => now - time < DEATHS_MS);
		this.#deathTimes.push(now);
		if (this.#deathTimes.length >= DEATHS_MAX) {
			this.#set("off");
			this.#booted?.(`${name} ended ${DEATHS_MAX} times (${reason}${last})`);
			this.#events.say(
				id,
				`${name} ended ${DEATHS_MAX} times in ${DEATHS_MS} ms (${reason}${last}); it stays off`,
				false,
			);
			return;
		}
		try {
			this.#launch();
			this.#events.say(id, `${name} ended by itself (${reason}${last}); started again`, false);
		} catch (error) {
			const problem = error instanceof Error ? error.message : String(error);
			this.#set("off");
			this.#booted?.(problem);
			this.#events.say(id, `${name} ended by itself (${reason}${last}); it stays off: ${problem}`, false);
		}
	}

	#set(state: MemberState): void {
		this.record.state = state;
		this.record.pid = this.#board.pid;
		this.#events.changed();
	}
}
