/**
 * Forged datagrams: well formed, with a valid tag, and with a number that no member has reached. A node must drop every
 * one of them, whatever it is doing (core/raft/rules/credibility.ts).
 */
import { DATAGRAM_BYTES, limitsFingerprint } from "../../core/limits.ts";
import {
	APPEND_ACCEPTED,
	APPEND_REQUEST,
	APPEND_RESPONSE,
	COLUMNS_MAX,
	PRE_VOTE_REQUEST,
	PRE_VOTE_RESPONSE,
	QUIET_REQUEST,
	READ_INDEX_RESPONSE,
	SNAPSHOT_REQUEST,
	SNAPSHOT_RESPONSE,
	TIMEOUT_NOW,
	TRANSFER_VOTE_REQUEST,
	VOTE_REQUEST,
	VOTE_RESPONSE,
} from "../../core/raft/data/messages.ts";
import { Codec } from "../../core/wire/codec.ts";
import { Frame } from "../../core/wire/frame.ts";
import type { FaultName } from "../options/names.ts";
import type { SimulatedNode } from "../world/node.ts";
import type { World } from "../world/world.ts";
import { BASE_ADDRESS, CLUSTER_HIGH, CLUSTER_LOW, PORT } from "../world/world.ts";

const TERMS: readonly number[] = Object.freeze([0x1000000, 0x7fffffff, 0x80000000, 0xfffffffe, 0xffffffff]);
const INDEXES: readonly number[] = Object.freeze([0x10000000000, 0x800000000000, 0xfffffffffffe, 0xffffffffffff]);
/** Pause between two of them: a quick sequence would look like a leader's. */
const ROUNDS: readonly number[] = Object.freeze([0x80000000, 0xffffffff]);
/** The source of such datagrams, an address without a node. */
const NOWHERE = BASE_ADDRESS + 250;
/** Largest size of the bytes that stand for entries or for a chunk. */
const BYTES_MAX = 40;

export class Forger {
	private readonly world: World;
	private readonly codec = new Codec();
	private readonly fields = new Float64Array(COLUMNS_MAX);
	private readonly row = new DataView(this.fields.buffer);

	constructor(world: World) {
		this.world = world;
	}

	/** @returns false for another fault, if the node hears no other, and if there is no node to impersonate */
	strike(node: SimulatedNode, fault: FaultName): boolean {
		if (fault !== "forged ends") return false;
		const raft = node.replica?.member?.raft;
		const hello = node.replica?.member?.hello;
		const { random } = this.world;
		// No other node has the tags of a node that differs from all others.
		if (raft === undefined || hello === undefined || node.oddity !== "") return false;
		const { ids, incarnations } = raft.slots;
		const slot = random.below(raft.slots.count);
		if (slot === raft.self || ids[slot] === 0) return false;
		const kind = this.fill(raft.term, raft.log.lastIndex, raft.log.lastTerm);
		const bytes = new Uint8Array(DATAGRAM_BYTES);
		const hasBytes = kind === APPEND_REQUEST || kind === SNAPSHOT_REQUEST;
		const length = hasBytes ? random.below(BYTES_MAX) : 0;
		const at = this.codec.encode(bytes, kind, this.row, 0, length);
		for (let i = 0; i < length; i++) bytes[at + i] = random.below(256);
		const frame = new Frame(CLUSTER_HIGH, CLUSTER_LOW, ids[slot], incarnations[slot], 0);
		frame.setShared(limitsFingerprint(raft.limits), hello.first);
		frame.beginTo(bytes, node.id, node.incarnation);
		const end = frame.seal(bytes, at + length, frame.memberSeed);
		node.network.arrive({ fromAddress: NOWHERE, fromPort: PORT, bytes: bytes.slice(0, end) });
		this.world.wake(node, 0);
		return true;
	}

	private any(numbers: readonly number[]): number {
		return numbers[this.world.random.below(numbers.length)];
	}

	/** Forges the row of a message. @returns its kind */
	private fill(term: number, index: number, lastTerm: number): number {
		const { fields } = this;
		const { random } = this.world;
		const own = Math.max(term, 1);
		if (random.chance(500)) {
			// Its term is far too high, whatever else it holds.
			const kinds = [
				...[VOTE_REQUEST, VOTE_RESPONSE, APPEND_REQUEST, APPEND_RESPONSE, PRE_VOTE_REQUEST, PRE_VOTE_RESPONSE],
				...[SNAPSHOT_REQUEST, SNAPSHOT_RESPONSE, TIMEOUT_NOW, TRANSFER_VOTE_REQUEST, QUIET_REQUEST],
			];
			const kind = this.any(kinds);
			fields.set([kind, this.any(TERMS), 1, 0, 1, 1, 1, 0]);
			return kind;
		}
		const far = this.any(INDEXES);
		const round = this.any(ROUNDS);
		const rows = [
			[APPEND_REQUEST, own, far, own, far, 1, 0, 0],
			[APPEND_REQUEST, own, index, lastTerm, 0, round, 0, 0],
			[APPEND_RESPONSE, own, 1, APPEND_ACCEPTED, far, 0, 0, 0],
			[APPEND_RESPONSE, own, round, APPEND_ACCEPTED, 0, 0, 0, 0],
			[SNAPSHOT_REQUEST, own, 1, far, own, 0xffffffff, 7, 0],
			[SNAPSHOT_REQUEST, own, 1, index + 5, own, 0, 7, 0],
			[SNAPSHOT_REQUEST, own, 1, index + 5, 0xffffffff, 100, 7, 0],
			[VOTE_REQUEST, own, far, own, 0, 0, 0, 0],
			[VOTE_REQUEST, own + 1, index, 0xffffffff, 0, 0, 0, 0],
			[TIMEOUT_NOW, own, round, 0, 0, 0, 0, 0],
			[QUIET_REQUEST, own, index, round, 0, 0, 0, 0],
			[READ_INDEX_RESPONSE, own, far, far, 0, 0, 0, 0],
		];
		const row = rows[random.below(rows.length)];
		fields.set(row);
		return row[0];
	}
}
