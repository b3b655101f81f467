/**
 * Three simulated members of one release. Each measurement has new ones with the same seed, so it does not depend on
 * earlier ones. A load then also has the same Raft leader as the idle run, whose bytes are subtracted from its own.
 */
import type { Boards } from "../../../../host/exports/testing";
import type { Chip } from "../../../../host/testing/esp32/chip";
import { addressNumber } from "../../../../platform/node/drivers/network";
import { rootOf } from "../../builds";
import type { Release } from "../../released";
import { type Imports, type Kit, kitOf, outcomeOf, PROGRAM, startBoards } from "../site";
import { Computer } from "./computer";
import { type Actor, type Host, LOADS } from "./loads";
import { NAME, type Store } from "./stores";

const ACTORS: Readonly<Record<Host, readonly number[]>> = {
	members: [1, 2, 3],
	scripts: [1, 2],
	"client boards": [101, 102],
};
const FILL_MS_MAX = 600_000;
const SETTLE_MS = 5000;
const POLL_MS = 100;
/** They differ, because a board must not draw the random numbers again that it has stored. */
const SEEDS = { prepare: 1, measure: 2 };

export interface Pace {
	readonly runMs: number;
	readonly stepMs: number;
}

/** What all actors of one load have done. */
class Tally {
	work = 0;
	/** The different ways in which calls have ended. */
	readonly outcomes = new Set<string>();
}

export interface Measurement {
	/** By the name of the load. */
	readonly tallies: Readonly<Record<string, { readonly work: number; readonly outcomes: readonly string[] }>>;
	/** Of the datagrams that the actors have sent or received. */
	readonly bytes: number;
}

/** A store that a release has filled. */
export interface Prepared {
	readonly release: Release | undefined;
	readonly host: Host;
	readonly store: Store;
	/** Of the members, and then of the client boards. */
	readonly chips: readonly Chip[];
}

type Platform = Omit<Kit, "output"> & Partial<Pick<Actor, "client" | "driver" | "connect">>;

export class Stage {
	readonly #host: Host;
	readonly #store: Store;
	#boards!: Boards;
	#computer: Computer | undefined;
	/** What each board does at its next boot. */
	#main: (kit: Kit, id: number) => unknown = () => {};
	#bytes = 0;

	private constructor(host: Host, store: Store) {
		this.#host = host;
		this.#store = store;
	}

	/** @param release undefined for today's code */
	static async prepare(release: Release | undefined, host: Host, store: Store): Promise<Prepared> {
		const stage = await Stage.#start(release, host, store, SEEDS.prepare);
		await stage.#fill();
		return { release, host, store, chips: stage.#everyBoard.map(({ chip }) => chip) };
	}

	/** Boots new boards from the prepared store, and runs these loads at the same time. */
	static async measure(prepared: Prepared, names: readonly string[], pace: Pace): Promise<Measurement> {
		const { chips, host, release, store } = prepared;
		const stage = await Stage.#start(release, host, store, SEEDS.measure);
		if (host === "scripts") stage.#computer = new Computer(rootOf(release), stage.#boards);
		stage.#countBytes();
		return stage.#run(chips, names, pace);
	}

	static async #start(release: Release | undefined, host: Host, store: Store, seed: number): Promise<Stage> {
		const stage = new Stage(host, store);
		const main = (imports: Imports, id: number) => void stage.#main(kitOf(imports, store.machine?.()), id);
		const clients = host === "client boards" && { clients: { program: PROGRAM, boards: ACTORS[host].length } };
		// A load may do what `balsa/testing` warns of, and its errors are among its outcomes.
		stage.#boards = await startBoards(release, main, { profile: store.profile, seed, expectedErrors: /./, ...clients });
		return stage;
	}

	get #everyBoard() {
		return [...this.#boards.all, ...this.#boards.clients];
	}

	#countBytes(): void {
		const { all, network } = this.#boards;
		const members = all.map(({ id }) => addressNumber(`${network.subnet}.${10 + id}`));
		const send = network.send.bind(network);
		network.send = (datagram) => {
			const isAmongMembers = members.includes(datagram.from) && members.includes(datagram.to);
			if (this.#host === "members" || !isAmongMembers) this.#bytes += datagram.bytes.length;
			this.#computer?.hear(datagram);
			send(datagram);
		};
	}

	async #fill(): Promise<void> {
		const boards = this.#boards;
		let [filled, hasEnded] = [Promise.resolve(), this.#store.fill === undefined];
		await boards.advance(SETTLE_MS);
		this.#main = (kit) => (filled = this.#store.fill?.(kit).finally(() => (hasEnded = true)) ?? filled);
		boards.all[0].powerOn();
		await boards.until(() => hasEnded, FILL_MS_MAX);
		await filled;
		await boards.advance(SETTLE_MS);
	}

	#bootFrom(chips: readonly Chip[]): void {
		for (const [at, board] of this.#everyBoard.entries()) {
			board.cutPower();
			board.chip.flash.bytes.set(chips[at].flash.bytes);
			board.chip.nvs.clear();
			for (const entry of chips[at].nvs) board.chip.nvs.set(...entry);
			board.powerOn();
		}
	}

	async #run(chips: readonly Chip[], names: readonly string[], { runMs, stepMs }: Pace): Promise<Measurement> {
		const [boards, computer, ids] = [this.#boards, this.#computer, ACTORS[this.#host]];
		const tallies = new Map(names.map((name) => [name, new Tally()]));
		const act = (platform: Platform, id: number) => {
			for (const [at, [name, tally]] of [...tallies].entries()) {
				const actor = this.#actor(platform, id, names.length === 1 ? NAME : `load${at}`, tally, stepMs);
				// A board has room for only eight calls, so the loads take different moments of a step.
				const run = () => platform.delay((at * stepMs) / names.length).then(() => LOADS[name].run(actor));
				void outcomeOf(run).then((outcome) => /^rejects/.test(outcome) && tally.outcomes.add(outcome));
			}
		};
		let hasBegun = false;
		const ready = new Set<number>();
		this.#main = async (kit, id) => {
			if (id === 3) void this.#store.beside?.(kit);
			// `ready` needs a store.
			await (this.#store.machine ? kit.delay(SETTLE_MS) : kit.cluster.ready());
			ready.add(id);
			while (!hasBegun) await kit.delay(POLL_MS);
			if (!computer && ids.includes(id)) act(kit, id);
		};
		this.#bootFrom(chips);
		await boards.until(() => ready.size === chips.length);
		const scripts = computer ? ids.map(async (id) => act(await this.#connect(computer), id)) : [];
		[hasBegun, this.#bytes] = [true, 0];
		await (computer ?? boards).advance(runMs);
		await Promise.all(scripts);
		const plain = Array.from(tallies, ([name, { outcomes, work }]) => [name, { work, outcomes: [...outcomes] }]);
		return { tallies: Object.fromEntries(plain), bytes: this.#bytes };
	}

	async #connect(computer: Computer): Promise<Platform> {
		const { client, delay, recipes } = computer;
		const connect = () => computer.connect(this.#store.machine !== undefined);
		const cluster = await connect();
		return { ...recipes, client, cluster, connect, delay, driver: cluster.driver };
	}

	#actor(platform: Platform, id: number, name: string, tally: Tally, stepMs: number): Actor {
		const count = () => void tally.work++;
		const loop = async (call: () => unknown, onResolved: () => void) => {
			for (; ; await platform.delay(stepMs)) {
				const outcome = await outcomeOf(async () => call());
				tally.outcomes.add(outcome);
				if (outcome.startsWith("resolves")) onResolved();
			}
		};
		return {
			...(platform as Required<Platform>),
			name,
			own: `${name}/own${id}`,
			isFirst: id === ACTORS[this.#host][0],
			stepMs,
			capacity: this.#store.capacity,
			repeat: (call) => loop(call, count),
			feed: (call) => loop(call, () => {}),
			count,
		};
	}
}
