/**
 * Serves the members page to clients, and accepts changes of the membership. A client sends back the configuration that
 * it got, with its changes. The log index in it identifies the configuration that the client has seen, so a change is a
 * compare-and-set. The page is:
 *
 *   configuration, commit index, last index, match index of each member in its order   (a CBOR sequence)
 */
import { NO_ROOM, writeIntegers } from "../../bytes";
import { Configuration, isVoting, isWitness, NOBODY, ROLE_NONE, ROLE_VOTER, ROLE_WITNESS } from "../../configuration";
import type { Limits } from "../../limits";
import { NO_CALL } from "../../raft/data/proposals";
import type { Raft } from "../../raft/raft";
import { BAD_REQUEST } from "../../reasons";
import { ConfigurationCodec } from "../../wire/configuration";

/** Numbers before the match indexes: the commit index and the last index. */
const INDICES = 2;

export class Members {
	private readonly raft: Raft;
	private readonly codec = new ConfigurationCodec();
	private readonly asked: Configuration;
	private readonly fields: Float64Array;
	private readonly row: DataView;

	constructor(raft: Raft, limits: Limits) {
		this.raft = raft;
		// Room for one member too many, so that the change is refused as MEMBER_LIMIT.
		this.asked = new Configuration(limits.members + 1);
		this.fields = new Float64Array(INDICES + limits.members);
		this.row = new DataView(this.fields.buffer);
	}

	/**
	 * Writes the page at the start of `target`.
	 * @returns its bytes, 0 when it does not fit
	 */
	write(target: Uint8Array, limit: number): number {
		const { fields, raft } = this;
		const { configuration, log, progress } = raft;
		const at = this.codec.write(target, 0, limit, configuration);
		if (at === NO_ROOM) return 0;
		let columns = 0;
		fields[columns++] = raft.commitIndex;
		fields[columns++] = log.lastIndex;
		for (let slot = configuration.slotAfter(NOBODY); slot !== NOBODY; slot = configuration.slotAfter(slot))
			fields[columns++] = slot === raft.self ? raft.persistence.durableIndex : progress.match[slot];
		const end = writeIntegers(target, at, limit, this.row, 0, columns);
		return end === NO_ROOM ? 0 : end;
	}

	/**
	 * Replaces the earlier incarnation of a node by its later incarnation, which also gets the vote, in one change. This
	 * is needed when the earlier incarnation lost its journal, or an operator replaces the board. The Raft core refuses
	 * the change until the learner has caught up. The configuration itself shows that the replacement is pending, so the
	 * next leader continues it.
	 */
	succeed(): void {
		const { asked, raft } = this;
		const { configuration } = raft;
		const later = raft.findSuccessor();
		if (later === NOBODY || configuration.isJoint()) return;
		const earlier = configuration.predecessorOf(later);
		asked.clear();
		for (let slot = configuration.slotAfter(NOBODY); slot !== NOBODY; slot = configuration.slotAfter(slot)) {
			if (slot === earlier) continue;
			const { addresses, ids, incarnations, ports, priorities, roles } = configuration;
			let role = roles[slot];
			if (slot === later && isVoting(roles[earlier])) role = isWitness(role) ? ROLE_WITNESS : ROLE_VOTER;
			asked.add(ids[slot], incarnations[slot], role, addresses[slot], ports[slot], ROLE_NONE, priorities[slot]);
		}
		asked.copyNumbers(configuration);
		// Mark: a leader gives a member the place of its earlier incarnation
		raft.changeConfiguration(asked, configuration.index, NO_CALL);
	}

	/**
	 * Begins a change to the configuration in `bytes[offset, +length)`.
	 * @returns DONE, or the reason why it is refused
	 */
	change(bytes: Uint8Array, offset: number, length: number, call: number): number {
		const { asked } = this;
		if (!this.codec.read(bytes, offset, length, asked)) return BAD_REQUEST;
		return this.raft.changeConfiguration(asked, asked.index, call);
	}
}
