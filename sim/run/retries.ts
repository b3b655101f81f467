/**
 * Writes that are repeated until they are answered, over a network that loses, doubles and delays datagrams, while
 * leaders lose their power. Each write has a number as its value, and an observer counts in the nodes' histories how
 * often it was applied: at most once, whatever the client was told, and in the order of the client's verbs.
 */
import type { Call } from "../../core/client/call.ts";
import { CLOSE, WINDOW } from "../../core/command.ts";
import { PROFILE_M } from "../../core/limits.ts";
import { DONE, isRefusal, OUTCOME_UNKNOWN } from "../../core/reasons.ts";
import type { Store } from "../../core/store/store.ts";
import type { NetworkFaults } from "../options/links.ts";
import { ClientEnd } from "../world/client-end.ts";
import { World } from "../world/world.ts";

const NODES = 3;
const CLIENTS = 8;
/** Four windows for eight clients. A client that gives up leaves its session behind. */
const LIMITS = Object.freeze({ ...PROFILE_M, sessions: 96 });
const FLASH_BYTES = 512 * 1024;
const NETWORK: NetworkFaults = Object.freeze({
	lossPermille: 100,
	duplicatePermille: 200,
	replayPermille: 100,
	replayMsMax: 5000,
	strayPermille: 0,
	corruptPermille: 0,
	delayMsMin: 1,
	delayMsMax: 3,
});
/** Time between two power cuts of a leader, and how long it stays without power. */
const CUT_MS_MAX = 20_000;
const DARK_MS_MAX = 4000;
/** Of 1,000 answered writes, this many are followed by the end of the session, which late copies then do not find. */
const CLOSE_PERMILLE = 20;
/** Longer than every call and every copy. */
const END_MS = 60_000;
/** What an observer knows about a write until its answer comes. */
const UNDER_WAY = -1;

/** The numbers of a run. */
export interface Retries {
	writes: number;
	/** Datagrams that a client sent for a write after the first one. */
	retries: number;
	/** Copies of datagrams that the network made, of any kind. */
	copies: number;
	/** Writes with the answer OUTCOME_UNKNOWN, and how many of them were applied. */
	unknown: number;
	unknownApplied: number;
	cuts: number;
	/** Writes after which the store kept replies in a window. */
	besideWindows: number;
}

/** Judges the order in which the writes of each client are applied. */
export class WriteOrder {
	/** By client: the write that was applied last. */
	private readonly last = new Map<number, number>();
	/** By write with an unknown outcome: its session. */
	private readonly sessionOf = new Map<number, number>();
	/** Sessions whose close has an unknown outcome. Such writes of theirs have no order with later sessions. */
	private readonly abandoned = new Set<number>();

	answered({ call, command, reason, session }: Pick<Call, "call" | "command" | "reason" | "session">): void {
		if (reason !== OUTCOME_UNKNOWN) return;
		if (command === CLOSE) this.abandoned.add(session);
		else this.sessionOf.set(call, session);
	}

	/** @returns false for a write that has no order @throws Error if the write comes too late */
	applied(client: number, write: number): boolean {
		if (this.abandoned.has(this.sessionOf.get(write) ?? 0)) return false;
		if (write < (this.last.get(client) ?? 0)) throw new Error(`write ${write} was applied after a later one`);
		this.last.set(client, write);
		return true;
	}
}

class Trial {
	readonly sum: Retries = {
		writes: 0,
		retries: 0,
		copies: 0,
		unknown: 0,
		unknownApplied: 0,
		cuts: 0,
		besideWindows: 0,
	};
	private readonly world: World;
	private readonly wanted: number;
	/** By number of a write: the reason in its answer, and how often it was applied. */
	private readonly answers: number[] = [];
	private readonly applied: number[] = [];
	/** The last revision that the observer has seen. */
	private revision = 0;
	private readonly order = new WriteOrder();
	private readonly key = new Uint8Array(1);
	private readonly value = new Uint8Array(4);
	private readonly view = new DataView(this.value.buffer);

	constructor(seed: number, wanted: number, prepare: (world: World) => void) {
		this.wanted = wanted;
		this.world = new World({ seed, nodes: NODES, limits: LIMITS, flashBytes: FLASH_BYTES, network: NETWORK });
		this.world.watcher = {
			booted: () => undefined,
			lostPower: () => undefined,
			turned: ({ replica }) => this.observe(replica?.member?.store),
			sent: () => undefined,
			traced: () => undefined,
			struck: (fault) => {
				if (fault === "duplicate" || fault === "replay") this.sum.copies++;
			},
		};
		for (const node of this.world.nodes) this.world.boot(node);
		prepare(this.world);
	}

	/** Counts the writes that a node has applied first of all. */
	private observe(store: Store | undefined): void {
		if (store === undefined || store.revision <= this.revision) return;
		const { history, keys, view } = store;
		if (history.compacted > this.revision) throw new Error("the observer has missed a revision");
		while (this.revision < store.revision) {
			const revision = ++this.revision;
			const slot = history.slots[history.after(revision - 1)];
			if (!view.look(slot, history.after(revision), revision)) throw new Error("a key is gone");
			const { found } = view;
			const write = new DataView(keys.bytes.buffer, keys.bytes.byteOffset + found.valueOffset).getUint32(0);
			this.applied[write]++;
			if (this.applied[write] > 1) throw new Error(`write ${write} was applied twice, at revision ${revision}`);
			if (!this.order.applied(keys.bytes[keys.keyOffset(slot)], write)) continue;
			if (store.sessions.rows > store.sessions.count) this.sum.besideWindows++;
		}
	}

	run(): Retries {
		const { sum, world } = this;
		for (let client = 0; client < CLIENTS; client++) this.begin(client);
		this.planCut();
		while (sum.retries < this.wanted) world.run(world.nowMs + 1000);
		world.run(world.nowMs + END_MS);
		for (const [write, reason] of this.answers.entries()) {
			const times = this.applied[write];
			if (reason === UNDER_WAY) throw new Error(`write ${write} was never answered`);
			if (reason === DONE && times === 0) throw new Error(`write ${write} was acknowledged and not applied`);
			if (isRefusal(reason) && times > 0) throw new Error(`write ${write} was refused with ${reason} and applied`);
			if (reason !== OUTCOME_UNKNOWN) continue;
			sum.unknown++;
			sum.unknownApplied += times;
		}
		return sum;
	}

	/** Lets a client keep its window full, until the run has its retries. */
	private begin(client: number): void {
		const { sum, world } = this;
		const answered = ({ attempts, call, command, reason, session }: Call) => {
			sum.retries += Math.max(attempts - 1, 0);
			if (command !== CLOSE) this.answers[call] = reason;
			this.order.answered({ call, command, reason, session });
			// In the next event, because the client is busy with this answer.
			world.after(0, () => {
				if (sum.retries >= this.wanted) return;
				if (command !== CLOSE && world.random.chance(CLOSE_PERMILLE))
					end.begin(-1 - call, (its) => its.close(-1 - call));
				else this.write(end, client);
			});
		};
		const end = new ClientEnd(world, client, answered, { writes: WINDOW, window: WINDOW });
		for (let write = 0; write < WINDOW; write++) this.write(end, client);
	}

	private write(end: ClientEnd, client: number): void {
		const { key, value } = this;
		const write = this.sum.writes++;
		this.answers.push(UNDER_WAY);
		this.applied.push(0);
		key[0] = client;
		this.view.setUint32(0, write);
		if (!end.begin(write, (its) => its.put(write, key, 0, 1, value, 0, 4))) throw new Error("a client is full");
	}

	/** Plans the next power cut of a leader. */
	private planCut(): void {
		const { sum, world } = this;
		world.after(world.random.between(1, CUT_MS_MAX), () => {
			const leader = world.leader();
			if (sum.retries >= this.wanted) return;
			if (leader !== undefined) {
				sum.cuts++;
				world.crash(leader);
				world.after(world.random.between(1, DARK_MS_MAX), () => world.boot(leader));
			}
			this.planCut();
		});
	}
}

/**
 * Runs until the clients have repeated `retries` datagrams.
 * @param prepare may change the nodes after their first boot
 * @throws Error if a write was applied twice or out of order, was acknowledged and not applied, or was refused and applied
 */
export function runRetries(seed: number, retries: number, prepare: (world: World) => void = () => undefined): Retries {
	return new Trial(seed, retries, prepare).run();
}
