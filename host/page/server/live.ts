/** Turns a running cluster into the stream. It only reads, with the rights of its client. */
import { setTimeout as sleep } from "node:timers/promises";
import { Configuration } from "../../../core/configuration.ts";
import { LEADER } from "../../../core/raft/data/role.ts";
import { DONE, isRefusal, reasonName } from "../../../core/reasons.ts";
import { STATUS_AGE_UNKNOWN } from "../../../core/wire/status.ts";
import { type BalsaClient, withPrefix } from "../../../platform/node/client/client.ts";
import { DARK, type Emit, type EventOf, type NodeView, type StreamEvent } from "../../../sim/stream/stream.ts";
import { roleOf, textOf } from "../../../sim/stream/views.ts";
import { ClusterLog } from "../../admin/events.ts";
import type { Target } from "../../connect/target.ts";
import { Checks } from "./checks.ts";
import { Emulated } from "./emulated.ts";

const BATCH_MS = 200;
const STATUS_MS = 400;
const KEYS_MS = 1000;
const KEYS_MAX = 50;
/** A status tells when the leader was heard, but not the timeout that the node has drawn. */
const ELECTION_MS = new Configuration(1).electionMsMax;
/** The keys below this one are Balsa's own: its users. */
const FIRST_KEY = Uint8Array.of(1);

const NOTES = {
	real: "The page asks each node for its status. Datagrams, flash and the terms of entries are not in it.",
	emulated: "The page asks each board for its status, and reads its flash. Kinds of sealed datagrams are guessed.",
};

export class Live {
	/** undefined for a real cluster. */
	readonly emulated: Emulated | undefined;
	readonly #client: BalsaClient;
	readonly #prefix: string;
	readonly #startMs = performance.now();
	readonly #batch: StreamEvent[] = [];
	readonly #emit: Emit = (event) => void this.#batch.push(event);
	readonly #checks = new Checks(this.#emit);
	readonly #log: ClusterLog;
	/** By id. */
	readonly #views = new Map<number, NodeView>();
	/** By question: when it is asked next; Infinity while it is under way. */
	readonly #dueMs = new Map<string, number>();
	#keys: Pick<EventOf<"keys">, "keys" | "revision"> = { keys: [], revision: 0 };
	#committed: number | undefined;
	#failure: unknown;

	/** @param prefix of the keys that are shown */
	constructor(client: BalsaClient, target: Target, prefix: string) {
		this.#client = client;
		this.#prefix = prefix;
		this.#log = new ClusterLog(
			client,
			target.members.map(({ id }) => id),
		);
		this.emulated = target.control === undefined ? undefined : new Emulated(this.#emit, () => this.#ms);
	}

	get #ms(): number {
		return Math.round(performance.now() - this.#startMs);
	}

	/** Publishes batches until the signal. @throws CommandFailure if the launcher of emulated boards ends */
	async run(publish: (events: StreamEvent[]) => void, signal: AbortSignal): Promise<void> {
		const { emulated } = this;
		publish([
			{
				type: "begin",
				ms: 0,
				strikesUntilMs: emulated ? Number.MAX_SAFE_INTEGER : 0,
				note: NOTES[emulated ? "emulated" : "real"],
			},
		]);
		for (let lastMs = 0; !signal.aborted; await sleep(BATCH_MS)) {
			if (this.#failure !== undefined) throw this.#failure;
			await emulated?.look((id) => this.#views.get(id)?.role ?? "");
			for (const member of emulated?.members ?? this.#client.connection.endpoints) {
				if (this.#views.has(member.id)) continue;
				if (emulated !== undefined) this.#client.learn(member);
				this.#show({ ...DARK, id: member.id, role: "silent" });
			}
			for (const id of this.#views.keys()) {
				if (this.#stoppedAs(id) !== undefined) this.#showStopped(id);
				else this.#every(STATUS_MS, `status ${id}`, () => this.#askNode(id));
			}
			this.#every(KEYS_MS, "keys", () => this.#askKeys());
			if (emulated === undefined) this.#every(KEYS_MS, "log", () => this.#tellEvents());
			const ms = this.#ms;
			this.#emit({ type: "checks", ms, counts: { ...this.#checks.counts } });
			// The launcher's events come late, and the stream's time never goes back.
			publish(
				this.#batch
					.splice(0)
					.sort((a, b) => a.ms - b.ms)
					.map((event) => ({ ...event, ms: Math.max(event.ms, lastMs) })),
			);
			lastMs = ms;
		}
	}

	/** Asks without waiting, because a dead node must not delay the others. */
	#every(periodMs: number, question: string, ask: () => Promise<void>): void {
		const ms = this.#ms;
		if (ms < (this.#dueMs.get(question) ?? 0)) return;
		this.#dueMs.set(question, Infinity);
		ask().then(
			() => this.#dueMs.set(question, ms + periodMs),
			(error) => (this.#failure = error),
		);
	}

	#show(view: NodeView): void {
		this.#views.set(view.id, view);
		this.#emit({ type: "node", ms: this.#ms, ...view });
	}

	/** @returns the role of a board that its launcher has stopped */
	#stoppedAs(id: number): string | undefined {
		if (this.emulated === undefined) return undefined;
		const state = this.emulated.members.find((member) => member.id === id)?.state ?? "off";
		if (state === "running" || state === "host") return undefined;
		return state === "off" ? state : "paused";
	}

	#showStopped(id: number): void {
		const [before, role] = [this.#views.get(id), this.#stoppedAs(id) ?? "silent"];
		if (before?.role !== role) this.#show({ ...DARK, ...before, id, role, timer: null, matches: {} });
	}

	async #askNode(id: number): Promise<void> {
		const askedMs = this.#ms;
		const { status } = await this.#client.status(id);
		const ms = this.#ms;
		if (status === undefined) return this.#showStopped(id);
		const { commitIndex, faultyIndex, lastIndex, leaderAgeMs, role, snapshotIndex, term } = status;
		this.#emit({ type: "roundTrip", ms, value: Math.max(1, ms - askedMs) });
		this.#committed ??= commitIndex;
		if (commitIndex > this.#committed) this.#emit({ type: "commits", ms, value: commitIndex - this.#committed });
		this.#committed = Math.max(this.#committed, commitIndex);
		const runs = this.emulated?.lookAtFlash(id, `${status.incarnation} ${status.bootEpoch} ${status.flashPrograms}`);
		this.#checks.take(ms, status, runs);
		const peers = role === LEADER ? (await this.#client.peers(id)).peers : [];
		const waits = role < LEADER && status.quiet === 0 && leaderAgeMs !== STATUS_AGE_UNKNOWN;
		this.#show({
			id,
			term,
			snapshotIndex,
			commitIndex,
			faultyIndex,
			// The flash was read after the status.
			lastIndex: runs?.at(-1)?.[2] ?? lastIndex,
			role: this.#stoppedAs(id) ?? roleOf(role, status.memberRole),
			timer: waits ? [ms - leaderAgeMs, ms - leaderAgeMs + ELECTION_MS] : null,
			runs: runs ?? [[0, snapshotIndex + 1, lastIndex]],
			matches: Object.fromEntries(peers.map((peer) => [peer.id, peer.match])),
		});
	}

	async #askKeys(): Promise<void> {
		const askedMs = this.#ms;
		const [from, to] = withPrefix(this.#prefix);
		const { more, pairs, reason, revision } = await this.#client.range(this.#prefix === "" ? FIRST_KEY : from, to, {
			limit: KEYS_MAX,
		});
		if (reason !== DONE) {
			if (isRefusal(reason)) this.#keys = { keys: [], revision: 0 };
			return this.#emit({
				type: "keys",
				ms: this.#ms,
				...this.#keys,
				note: `The keys cannot be read now: ${reasonName(reason)}.`,
			});
		}
		this.#emit({ type: "latency", ms: this.#ms, value: Math.max(1, this.#ms - askedMs) });
		const leases = pairs.some(({ lease }) => lease > 0) ? (await this.#client.leases()).leases : [];
		const ends = new Map(leases.map(({ lease, remainingMs }) => [lease, this.#ms + remainingMs]));
		const keys = pairs.map((pair) => ({
			...pair,
			key: textOf(pair.key),
			value: textOf(pair.value),
			untilMs: ends.get(pair.lease) ?? null,
		}));
		this.#keys = { keys, revision };
		this.#emit({
			type: "keys",
			ms: this.#ms,
			...this.#keys,
			note: more ? `These are the first ${KEYS_MAX} keys. Choose others with --prefix.` : "",
		});
	}

	/** Real boards have no console within reach, so their rings of events tell what has happened. */
	async #tellEvents(): Promise<void> {
		for (const { event, node, text } of await this.#log.next()) {
			const problem = /^[A-Z_]+/.exec(event)?.[0];
			this.#emit({
				type: "words",
				ms: this.#ms,
				node,
				text: problem ? `${problem}: ${text}` : text,
				isFault: problem === event,
			});
		}
	}
}
