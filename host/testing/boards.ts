/** Simulated ESP32 boards that run one application, with the real firmware. The same seed gives the same run. */
import { checkOptions, checkRange } from "../../core/application/data";
import { DRIFT_PER_MILLE } from "../../core/configuration";
import { PROFILE_A, PROFILE_F_PARTITION_BYTES } from "../../core/limits";
import { Random } from "../../sim/random";
import { BOARD_EXPORTS } from "../build/board-modules";
import { type Bench, Board } from "./board";
import { TICK_MS } from "./esp32/air";
import { Chip } from "./esp32/chip";
import type { ProfileName } from "./library";
import { TestNetwork } from "./network";
import { compileProgram, type Program } from "./program";

const SSID = "test";
const WAIT_MS = 60_000;
/** The rule is asked after each write to a pin, and this often. */
const RULE_MS = 100;

/** Holds unless it returns false or throws. */
export type Rule = (boards: Boards) => unknown;

export interface BoardsOptions {
	/** The application's main file, in JavaScript or TypeScript. */
	readonly program: string | URL;
	/** 1 to 7, by default 3. */
	readonly boards?: number;
	readonly seed?: number;
	/** As the manifest that the application includes; by default A. */
	readonly profile?: ProfileName;
	/** False for a cluster without a key, which runs faster. */
	readonly key?: boolean;
	/** Must always hold. Else `advance` throws. */
	readonly rule?: Rule;
	/** Stand-ins for other modules that the program imports: by name, a function that makes the default export at each boot. */
	readonly modules?: Readonly<Record<string, (board: Board) => unknown>>;
	/** Gets each line of each board. */
	readonly log?: (line: string) => void;
}

export const BOARDS_OPTIONS = Object.freeze({
	program: "any",
	boards: "number",
	seed: "number",
	profile: "string",
	key: "boolean",
	rule: "function",
	modules: "object",
	log: "function",
});

/** True while time passes. All boards of a process share the library, so only one `Boards` may run at a time. */
let isAdvancing = false;

/** Resolves when all promises have gone on that can. */
function settled(): Promise<void> {
	return new Promise((resolve) => process.nextTick(resolve));
}

export function programOf({ modules = {}, program }: BoardsOptions): Promise<Program> {
	if (typeof program !== "string" && !(program instanceof URL))
		throw new TypeError("the option program must be the path or the URL of the application's main file");
	const standIns = Object.fromEntries(Object.keys(modules).map((name) => [name, ["default"]]));
	return compileProgram(program, { ...BOARD_EXPORTS, ...standIns }, "the option modules adds others");
}

export class Boards {
	readonly all: readonly Board[];
	/** The simulated network. It is no part of the stable interface. */
	readonly network: TestNetwork;
	readonly #rule: Rule | undefined;
	readonly #random: Random;
	#failure: { readonly error: unknown } | null = null;

	/** Makes a cluster of new boards, and switches them on. No time has passed yet. */
	static async start(options: BoardsOptions): Promise<Boards> {
		checkOptions(options, BOARDS_OPTIONS);
		return new Boards(options, await programOf(options));
	}

	/** Use `Boards.start`. */
	constructor(options: BoardsOptions, program: Program) {
		const { boards = 3, key = true, log, modules = {}, profile = "A", seed = 1 } = options;
		checkRange(boards, "boards", 1, PROFILE_A.members);
		checkRange(seed, "seed", 0, Number.MAX_SAFE_INTEGER);
		if (!["A", "M", "F"].includes(profile)) throw new RangeError("the option profile must be A, M or F");
		const random = new Random(seed);
		const network = Object.assign(new TestNetwork(random), { ssid: SSID, password: "" });
		const bench: Bench = {
			profile,
			program,
			modules,
			onLine: ({ id }, line) => log?.(`${(this.nowMs / 1000).toFixed(2)} s, board ${id}: ${line}`),
			onPin: () => this.#askRule(),
			onCrash: (error) => this.#fail(error),
		};
		const ids = Array.from({ length: boards }, (_, at) => at + 1);
		const members = ids.map((id) => `${id}=${network.subnet}.${10 + id}`).join();
		const config = { ssid: SSID, cluster: "5d1c0a7be2f94c36", members, key: key ? "ab".repeat(32) : "" };
		this.#rule = options.rule;
		this.#random = random;
		this.network = network;
		this.all = network.boards = ids.map((id) => {
			const chip = new Chip(network, id, random.next(), profile === "F" ? PROFILE_F_PARTITION_BYTES : undefined);
			chip.config = { ...config, node: String(id) };
			chip.clockRate = 1 + random.between(-DRIFT_PER_MILLE, DRIFT_PER_MILLE) / 1000;
			return new Board(id, chip, bench);
		});
		for (const board of this.all) board.powerOn();
	}

	/** Simulated milliseconds since the start. */
	get nowMs(): number {
		return this.network.nowMs;
	}

	/** @returns the boards whose program has set this pin to 1 */
	high(pin: number): Board[] {
		return this.all.filter((board) => board.pin(pin) === 1);
	}

	/** Splits the network: these boards reach only each other. */
	split(...boards: Board[]): void {
		this.network.apart = new Set(boards);
	}

	/** Ends a split. */
	heal(): void {
		this.split();
	}

	/** Switches the access point off or on. The boards join it again after a pause of up to 30 s. */
	setWifi(isOn: boolean): void {
		this.network.ssid = isOn ? SSID : "";
		if (!isOn) this.#disconnect(() => undefined);
	}

	/** Gives all boards other addresses, as a new router does. */
	renumber(): void {
		const hosts = this.#random.shuffle(Array.from({ length: 2 * this.all.length }, (_, at) => 11 + at));
		this.#disconnect((at) => hosts[at]);
	}

	#disconnect(hostOf: (at: number) => number | undefined): void {
		for (const [at, board] of this.all.entries()) board.disconnect(hostOf(at));
	}

	/** Lets time pass, in steps of 10 ms. @throws what a program throws, or Error if the rule is broken */
	async advance(milliseconds: number): Promise<void> {
		await this.#run(() => false, milliseconds);
	}

	/** Lets time pass until a condition holds. @throws Error if it does not within that time */
	async until(condition: (boards: Boards) => unknown, withinMs = WAIT_MS): Promise<void> {
		if (!(await this.#run(() => Boolean(condition(this)), withinMs)))
			throw new Error(`after ${withinMs} ms this still does not hold: ${condition}`);
	}

	/** Lets time pass until a call of `board.cluster` has ended. @returns its result @throws its error */
	async wait<Result>(call: Promise<Result>): Promise<Result> {
		let hasEnded = false;
		const note = () => (hasEnded = true);
		call.then(note, note);
		if (await this.#run(() => hasEnded, WAIT_MS)) return call;
		throw new Error(`the call has not ended after ${WAIT_MS} ms; perhaps its board has lost power`);
	}

	/** @returns false if the time was over first */
	async #run(isDone: () => boolean, milliseconds: number): Promise<boolean> {
		if (!(milliseconds >= 0)) throw new RangeError("give the time as a number of milliseconds, 0 or more");
		if (isAdvancing) throw new Error("time is passing already; await each call of advance, until and wait");
		const { network } = this;
		isAdvancing = true;
		try {
			await settled();
			for (const endMs = network.nowMs + milliseconds; !isDone(); network.nowMs += TICK_MS) {
				if (network.nowMs >= endMs) return false;
				network.deliver();
				for (const board of this.all) {
					network.sender = board;
					if (board.run()) await settled();
				}
				network.sender = null;
				if (network.nowMs % RULE_MS === 0) this.#askRule();
				if (this.#failure !== null) throw this.#failure.error;
			}
			return true;
		} finally {
			isAdvancing = false;
		}
	}

	#askRule(): void {
		try {
			if (this.#rule?.(this) === false) throw new Error(`the rule does not hold at ${this.nowMs} ms: ${this.#rule}`);
		} catch (error) {
			this.#fail(error);
		}
	}

	#fail(error: unknown): void {
		this.#failure ??= { error };
	}
}
