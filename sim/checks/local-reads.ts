/**
 * Checks the promises of a local read, which needs a view of all nodes at once. Its state was the cluster's state
 * after the index and at the revision that it names, and its age is honest:
 *
 *   at a follower   the node heard a leader no longer ago than the age
 *   at a leader     no later term was led that long ago, and the state has everything committed by then
 *
 * A follower's age does not say how far behind the leader it was. The run counts how often the state was older
 * than the age.
 */
import { EVENT_LEADER } from "../../core/events.ts";
import { DATAGRAM_BYTES } from "../../core/limits.ts";
import {
	APPEND_REQUEST,
	Message,
	QUIET_REQUEST,
	SNAPSHOT_REQUEST,
	TIMEOUT_NOW,
} from "../../core/raft/data/messages.ts";
import { DONE, KEY_NOT_FOUND, REVISION_NOT_REACHED } from "../../core/reasons.ts";
import { AGE_UNKNOWN } from "../../core/wire/client-messages.ts";
import { Codec } from "../../core/wire/codec.ts";
import { TAG_BYTES } from "../../core/wire/frame.ts";
import { answerWithoutFlips } from "../faults/memory-strikes.ts";
import { isInRange } from "../history/effects.ts";
import { type Answer, answerOf, type Operation } from "../history/history.ts";
import { isWrite } from "../history/timeline.ts";
import type { LocalAnswer, NodeQuestion } from "../world/client.ts";
import type { SimulatedNode } from "../world/node.ts";
import type { Services } from "../world/services.ts";
import type { World } from "../world/world.ts";
import type { Ledger } from "./ledger.ts";

/** Kinds of messages that only a leader sends. */
const OF_LEADERS: readonly number[] = Object.freeze([APPEND_REQUEST, SNAPSHOT_REQUEST, TIMEOUT_NOW, QUIET_REQUEST]);
/** Error from clocks that count whole milliseconds. */
const ROUNDING_MS = 2;

/** A local read with the store's answer. */
interface Told {
	readonly question: NodeQuestion;
	readonly index: number;
	readonly answer: Answer;
}

/** The key's value from this revision on; null for deleted. */
interface Change {
	readonly revision: number;
	readonly value: string | null;
}

export class LocalReads {
	private readonly world: World;
	private readonly services: Services;
	private readonly ledger: Ledger;
	/** Rate of the slowest node's clock, in thousandths of the world's clock. */
	private readonly slowest: number;
	private readonly told: Told[] = [];
	/** By id - 1: when the node last heard a leader. */
	private readonly heardMs: number[] = [];
	/** When each index was committed, and when each term began to be led. */
	private readonly commits: { readonly ms: number; readonly index: number }[] = [];
	private readonly terms: { readonly ms: number; readonly term: number }[] = [];
	private readonly codec = new Codec();
	private readonly message = new Message(new Uint8Array(DATAGRAM_BYTES));

	/** @param spreadPermille largest error of the nodes' clocks */
	constructor(world: World, services: Services, ledger: Ledger, spreadPermille: number) {
		this.world = world;
		this.services = services;
		this.ledger = ledger;
		this.slowest = 1000 - spreadPermille;
		for (const node of world.nodes) this.listen(node);
	}

	/** Notes when leaders are heard, even if the node ignores the message. */
	private listen(node: SimulatedNode): void {
		const { network } = node;
		const receive = network.receive.bind(network);
		this.heardMs[node.id - 1] = -Infinity;
		network.receive = (buffer) => {
			const length = receive(buffer);
			// The world stands still during a turn, but the node gets to this datagram only after its flash has worked.
			const nowMs = this.world.nowMs + node.flash.busyMs;
			if (length > TAG_BYTES && this.isFromLeader(buffer, length)) this.heardMs[node.id - 1] = nowMs;
			return length;
		};
	}

	private isFromLeader(bytes: Uint8Array, length: number): boolean {
		// No one sees what is in a sealed frame, so each may be of a leader.
		if (bytes[1] !== 0) return true;
		this.message.bytes.set(bytes.subarray(0, length));
		return OF_LEADERS.includes(this.codec.decodeMember(this.message, length - TAG_BYTES));
	}

	/** Call this with every event of a node. */
	traced(event: number, term: number): void {
		if (event === EVENT_LEADER) this.terms.push({ ms: this.world.nowMs, term });
	}

	/** Call this after each turn. */
	turned(): void {
		const { committed } = this.ledger;
		if (committed > (this.commits[this.commits.length - 1]?.index ?? this.ledger.origin))
			this.commits.push({ ms: this.world.nowMs, index: committed });
	}

	private committedAt(ms: number): number {
		let at = this.commits.length - 1;
		while (at >= 0 && this.commits[at].ms > ms) at--;
		return at < 0 ? this.ledger.origin : this.commits[at].index;
	}

	/** A local read has ended. @throws Error if it cannot be true */
	answered({ askedMs, call, question }: LocalAnswer): void {
		const { services } = this;
		const { index, reason, revision } = call;
		if (reason !== DONE && reason !== KEY_NOT_FOUND) {
			services.localReadsRefused++;
			if (reason === REVISION_NOT_REACHED) services.revisionsNotReached++;
			return;
		}
		services.localReads++;
		if (question.notBefore > 0) services.revisionsReached++;
		if (revision < question.notBefore)
			throw new Error(`local read: revision ${revision} for one not before ${question.notBefore}`);
		if (index > this.ledger.committed) throw new Error(`local read: entry ${index} is not committed`);
		this.told.push({ question, index, answer: answerWithoutFlips(answerOf(question.operation, call)) });
		if (call.ageMs !== AGE_UNKNOWN) this.checkAge(askedMs, call.ageMs, index, call.member, call.leader, call.term);
	}

	/** @param askedMs world time of the client's question */
	private checkAge(askedMs: number, ageMs: number, index: number, node: number, leader: number, term: number): void {
		const sinceMs = askedMs - ((ageMs + ROUNDING_MS) * 1000) / this.slowest - ROUNDING_MS;
		const isBehind = index < this.committedAt(sinceMs);
		const words = `node ${node} says that its entry ${index} is ${ageMs} ms old`;
		if (leader !== node) {
			if (this.heardMs[node - 1] < sinceMs) throw new Error(`local read: ${words}, and it heard no leader since`);
			if (isBehind) this.services.localReadsBehind++;
			return;
		}
		for (const later of this.terms)
			if (later.term > term && later.ms < sinceMs)
				throw new Error(`local read: ${words}, and term ${later.term} was led before`);
		if (isBehind) throw new Error(`local read: leader ${words}, and ${this.committedAt(sinceMs)} was committed then`);
	}

	/**
	 * Checks the states that local reads returned against the writes in the history.
	 * @throws Error if the cluster never was in one of these states
	 */
	judge(operations: readonly Operation[]): void {
		const told = [...this.told].sort((a, b) => a.index - b.index || a.answer.revision - b.answer.revision);
		for (let i = 1; i < told.length; i++) {
			const [before, after] = [told[i - 1], told[i]];
			const isInOrder =
				before.index === after.index
					? before.answer.revision === after.answer.revision
					: before.answer.revision <= after.answer.revision;
			if (!isInOrder)
				throw new Error(
					`local read: revision ${before.answer.revision} after entry ${before.index}, ${after.answer.revision} after ${after.index}`,
				);
		}
		const keys = keysOf(operations);
		for (const { answer, question } of told) {
			if (question.operation === "get") {
				const { found, modRevision, value } = answer;
				check(keys.get(question.key), question.key, answer.revision, found ? value : null, modRevision);
			} else checkRange(keys, question, answer);
		}
	}
}

function checkRange(keys: ReadonlyMap<string, Key>, question: NodeQuestion, answer: Answer): void {
	const { more, pairs, revision } = answer;
	for (const { key, modRevision, value } of pairs) check(keys.get(key), key, revision, value, modRevision);
	if (more) return;
	const to = question.to ?? "";
	for (const [key, known] of keys) {
		const isAsked = key >= question.key && (to === "" || key < to);
		if (isAsked && !pairs.some((pair) => pair.key === key)) check(known, key, revision, null, 0);
	}
}

/** Facts about a key: its changes, and whether it may also have been deleted. */
class Key {
	readonly changes: Change[] = [];
	/** Values that clients asked to write. */
	readonly values = new Set<string>();
	mayBeDeleted = false;
}

function keysOf(operations: readonly Operation[]): Map<string, Key> {
	const keys = new Map<string, Key>();
	const known = (key: string): Key => {
		let found = keys.get(key);
		if (found === undefined) {
			found = new Key();
			keys.set(key, found);
		}
		return found;
	};
	for (const write of operations) {
		if (write.operation === "deleteRange" || !isWrite(write)) continue;
		for (const key of write.operation === "transaction" ? [write.key, write.to] : [write.key]) {
			const { answer, operation, outcome, reason, value } = write;
			if (value !== null) known(key).values.add(value);
			const hasChanged = operation !== "transaction" || key === write.to || answer?.found === true;
			if (answer !== null && reason === "DONE" && hasChanged)
				known(key).changes.push({ revision: answer.revision, value });
			if (outcome === "unknown" && operation === "delete") known(key).mayBeDeleted = true;
		}
	}
	for (const write of operations) {
		if (write.operation !== "deleteRange") continue;
		for (const [key, found] of keys) {
			if (!isInRange(key, write)) continue;
			if (write.answer !== null) found.changes.push({ revision: write.answer.revision, value: null });
			if (write.outcome === "unknown") found.mayBeDeleted = true;
		}
	}
	return keys;
}

/** @param value what was read at `revision`, and was written at `modRevision`; null if there was nothing */
function check(known: Key | undefined, key: string, revision: number, value: string | null, modRevision: number): void {
	const words = `local read: key ${key} at revision ${revision}`;
	if (modRevision > revision) throw new Error(`${words} was changed at ${modRevision}`);
	if (value !== null && known?.values.has(value) !== true) throw new Error(`${words} was never written so`);
	if (known === undefined) return;
	let last: Change | null = null;
	for (const change of known.changes) {
		if (change.revision > revision) continue;
		if (last === null || change.revision > last.revision) last = change;
	}
	if (last === null) return;
	if (value === null) {
		if (last.value !== null && !known.mayBeDeleted) throw new Error(`${words} misses the write at ${last.revision}`);
		return;
	}
	if (last.revision > modRevision) throw new Error(`${words} misses what happened at ${last.revision}`);
	if (last.revision === modRevision && last.value !== value) throw new Error(`${words} has another value`);
}
