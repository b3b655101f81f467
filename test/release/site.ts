/** Simulated boards of any release, and what a user observes of them. It uses only the public `balsa/testing`. */
import { join } from "node:path";
import { inspect } from "node:util";
import type Timer from "timer";
import type * as Recipes from "../../host/exports/application-recipes";
import type { Board, Boards, BoardsOptions } from "../../host/exports/testing";
import { rootOf } from "./builds";
import type { Release } from "./released";

export const PROGRAM = new URL("./any.program.js", import.meta.url);
/** The output of any.program.js. */
export const PIN = 4;
/** Longer than a call's timeout, a lease of 10 s and an election. */
const SETTLE_MS = 15_000;
const POLL_MS = 100;

type Cluster = Board["cluster"];

/** What any.program.js has imported. */
export interface Imports {
	readonly Cluster: new (options?: object) => Cluster;
	readonly recipes: typeof Recipes;
	readonly Timer: typeof Timer;
	readonly output: { write(level: number): void };
}

/** What a function gets that runs on a board. */
export type Kit = ReturnType<typeof kitOf>;
export type Act<Result = unknown> = (kit: Kit) => Result;
/** What a story has observed, by label. */
export type Notes = Map<string, string>;

export function kitOf({ Cluster, Timer, output, recipes }: Imports, options: object = {}) {
	const delay = (milliseconds: number) => new Promise<void>((resolve) => Timer.set(() => resolve(), milliseconds));
	return { ...recipes, cluster: new Cluster(options), delay, output };
}

/** Starts boards with the code of a release, or with today's. Each calls `main` at each boot. */
export async function startBoards(
	release: Release | undefined,
	main: (imports: Imports, id: number) => unknown,
	options: Partial<BoardsOptions> = {},
): Promise<Boards> {
	const testing = await import(join(rootOf(release), "host/exports/testing.ts"));
	const modules = { test: (board: Board) => (imports: Imports) => main(imports, board.id) };
	// 0.2.0 has no recipes, and lets a callback throw without an option.
	const own =
		release?.version === "0.2.0"
			? { modules: { ...modules, "balsa/recipes": () => ({}) } }
			: { modules, expectedErrors: /on purpose|ClusterError|is full|has ended/ };
	return testing.Boards.start({ program: PROGRAM, key: options.clients !== undefined, ...own, ...options });
}

function textOf(value: unknown): string {
	// The key of an item has a revision, which depends on timing. A claim ends in random digits.
	return inspect(value, { breakLength: Infinity, compact: true, depth: 4 })
		.replace(/(?<=\/\w?)0[0-9a-f]{11}\b/g, "N")
		.replace(/(?<=taken=board \d) \w+/g, "");
}

/** The wording of a message is not promised, so it is left out. */
function errorText(error: unknown): string {
	const { code, mayHaveHappened, name } = error as Record<string, unknown>;
	return `${code ?? name}${mayHaveHappened ? ", may have happened" : ""}`;
}

/** @returns how a call has ended */
export async function outcomeOf(call: () => unknown): Promise<string> {
	try {
		const result = call();
		if (!(result instanceof Promise)) return `returns ${textOf(result)}`;
		return result.then(
			(value) => `resolves ${textOf(value)}`,
			(error) => `rejects ${errorText(error)}`,
		);
	} catch (error) {
		return `throws ${errorText(error)}`;
	}
}

/** Puts keys until the store has room for no other. */
export async function fill(cluster: Cluster): Promise<void> {
	try {
		for (let at = 0; ; at++) await cluster.put(`filler${at}`, "");
	} catch (error) {
		if (errorText(error) !== "NO_SPACE") throw error;
	}
}

export interface Story {
	/** The first version that has the calls of the story. */
	readonly since: string;
	readonly boards?: Partial<BoardsOptions>;
	/** Makes the options of `new Cluster`. */
	readonly options?: (id: number) => object;
	tell(site: Site): Promise<void>;
}
export type Stories = Readonly<Record<string, Story>>;

export class Site {
	readonly notes: Notes = new Map();
	/** By id: what a board runs at its next boots. */
	readonly mains = new Map<number, Act>();
	boards!: Boards;
	#orders: { readonly id: number; readonly act: Act }[] = [];
	readonly #callbacks = new Map<string, string[]>();

	/** @param release undefined for today's code */
	static async start(release: Release | undefined, story: Partial<Story>, seed = 1): Promise<Site> {
		const site = new Site();
		const main = (imports: Imports, id: number) => {
			const kit = kitOf(imports, story.options?.(id));
			imports.Timer.repeat(() => site.#obey(id, kit), POLL_MS);
			return site.mains.get(id)?.(kit);
		};
		site.boards = await startBoards(release, main, { ...story.boards, seed });
		await site.boards.advance(SETTLE_MS);
		return site;
	}

	#obey(id: number, kit: Kit): void {
		const own = this.#orders.filter((order) => order.id === id);
		this.#orders = this.#orders.filter((order) => order.id !== id);
		for (const { act } of own) act(kit);
	}

	board(id: number): Board {
		return this.boards.all[id - 1] ?? this.boards.clients.find((client) => client.id === id);
	}

	/** Lets a board call a function in one of its next turns. */
	order<Result>(id: number, act: Act<Result | Promise<Result>>): Promise<Result> {
		return new Promise<Result>((resolve) => this.#orders.push({ id, act: (kit) => resolve(act(kit)) }));
	}

	/** Runs a function that must succeed, and gives the other boards a second to learn of it. */
	async run<Result>(id: number, act: Act<Result | Promise<Result>>): Promise<Result> {
		const result = await this.boards.wait(this.order(id, act));
		await this.boards.advance(1000);
		return result;
	}

	note(label: string, value: unknown): void {
		if (this.notes.has(label)) throw new Error(`the story has the label "${label}" twice`);
		this.notes.set(label, typeof value === "string" ? value : textOf(value));
	}

	/** Makes each call in turn, and notes how it ends. A call that takes long is left running, and its end is added later. */
	async call(id: number, calls: Readonly<Record<string, Act>>): Promise<void> {
		for (const [label, act] of Object.entries(calls)) {
			const endMs = this.boards.nowMs + SETTLE_MS;
			this.note(label, "waits");
			void this.order(id, (kit) => outcomeOf(() => act(kit))).then((outcome) =>
				this.notes.set(label, this.boards.nowMs < endMs ? outcome : `waits, and then ${outcome}`),
			);
			await this.boards.until(() => this.notes.get(label) !== "waits" || this.boards.nowMs >= endMs);
		}
	}

	/** @returns a callback whose calls `settle` notes */
	callback(name: string): (...given: unknown[]) => void {
		return (...given) =>
			void this.#callbacks.set(name, [...(this.#callbacks.get(name) ?? []), given.map(String).join("=")]);
	}

	/** @returns the options of a job that drives the board's pin */
	job({ cluster, output }: Kit) {
		const tell = this.callback(`board ${cluster.id}`);
		const change = (name: string, level: number) => () => {
			tell(name);
			output.write(level);
		};
		return { onStart: change("onStart", 1), onStop: change("onStop", 0) };
	}

	/** Lets time pass, and notes the callbacks since the last time, the pins, and the keys that board 3 has. */
	async settle(label: string, milliseconds = SETTLE_MS): Promise<void> {
		await this.boards.advance(milliseconds);
		this.note(`${label}: callbacks`, Object.fromEntries([...this.#callbacks].sort()));
		this.note(`${label}: pins`, this.boards.all.map((board) => board.pin(PIN)).join(""));
		this.#callbacks.clear();
		// 0.2.0 has no `list`.
		const pairs: string[] = [];
		const watch = await this.run(3, ({ cluster }) => cluster.watch("", (key, value) => pairs.push(`${key}=${value}`)));
		await this.run(3, () => watch.close());
		// Receipts have random values, and a story of their own.
		this.note(
			`${label}: keys`,
			[...new Set(pairs)].filter((pair) => !/^filler|receipt\//.test(pair)),
		);
	}

	/** Cuts a board off, and waits until all boards have noticed. */
	async cutOff(id: number): Promise<void> {
		this.boards.split(this.board(id));
		await this.boards.advance(SETTLE_MS);
	}

	fill(): Promise<void> {
		return this.run(3, ({ cluster }) => fill(cluster));
	}

	async makeRoom(keys = 20): Promise<void> {
		await this.run(3, async ({ cluster }) => {
			for (let at = 0; at < keys; at++) await cluster.delete(`filler${at}`);
		});
	}
}
