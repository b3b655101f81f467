/**
 * Five nodes of consensus alone: no codec, journal or store. A node hands
 * its messages straight to their receivers, keeps its entries in memory, compacts them, and reads each committed one.
 */
import { Configuration, ROLE_VOTER } from "../../core/configuration.ts";
import { ENTRY_COMMAND, ENTRY_HEADER_BYTES, entryLength } from "../../core/entry.ts";
import { DATAGRAM_BYTES, PROFILE_M } from "../../core/limits.ts";
import {
	APPEND_LAST_INDEX,
	APPEND_PREVIOUS_INDEX,
	APPEND_REQUEST,
	COLUMNS_MAX,
	Message,
} from "../../core/raft/data/messages.ts";
import { NO_SEND } from "../../core/raft/data/outbox.ts";
import { NO_CALL } from "../../core/raft/data/proposals.ts";
import { LEADER } from "../../core/raft/data/role.ts";
import { type Driver, moveEffects } from "../../core/raft/effects.ts";
import { Raft } from "../../core/raft/raft.ts";
import { DONE } from "../../core/reasons.ts";
import { ConfigurationCodec } from "../../core/wire/configuration.ts";

const NODES = 5;
/** A node that holds twice as many applied entries drops all but so many. */
const COMPACT_EVERY = 1024;
const STORED_MAX = 3 * COMPACT_EVERY;

class BareNode implements Driver {
	readonly sender = this;
	readonly writer = this;
	readonly applier = this;
	readonly raft: Raft;
	/** The node has had an input since its last turn. */
	isDue = false;
	messages = 0;
	/** Commands that the node has applied. Each begins with its number. */
	commands = 0;
	/** Proposals and reads that the node has completed. */
	answered = 0;
	onSend: ((message: Message) => void) | undefined;
	private readonly peers: readonly BareNode[];
	private readonly message = new Message(new Uint8Array(DATAGRAM_BYTES));
	/** The entries after `raft.log.baseIndex`, one after the other. The applied ones end at `appliedEnd`. */
	private readonly stored: Uint8Array;
	private readonly storedView: DataView;
	private storedEnd = 0;
	private appliedEnd = 0;
	private readonly entryBytes: number;

	constructor(id: number, configuration: Configuration, peers: readonly BareNode[], payloadBytes: number) {
		const [encoding, trace] = [new ConfigurationCodec(), { event: () => undefined }];
		this.raft = new Raft({ limits: PROFILE_M, configuration, id, incarnation: 1, seed: 1, encoding, trace });
		this.peers = peers;
		this.entryBytes = ENTRY_HEADER_BYTES + payloadBytes;
		this.stored = new Uint8Array(STORED_MAX * this.entryBytes);
		this.storedView = new DataView(this.stored.buffer);
		this.raft.start(0);
	}

	send(): void {
		const { message, raft } = this;
		const { outbox } = raft;
		message.sender = raft.self;
		while (outbox.count > 0) {
			const slot = raft.takeSend();
			if (slot === NO_SEND) return;
			for (let at = 0; at < COLUMNS_MAX; at++) message.fields[at] = outbox.fields[slot * COLUMNS_MAX + at];
			message.kind = outbox.kind[slot];
			const first = message.fields[APPEND_PREVIOUS_INDEX] + 1;
			const last = message.fields[APPEND_LAST_INDEX];
			const hasEntries = message.kind === APPEND_REQUEST && first <= last;
			message.length = hasEntries ? raft.log.copyRange(first, last, message.bytes, 0) : 0;
			const peer = this.peers[outbox.receiver[slot]];
			this.onSend?.(message);
			peer.raft.receive(message);
			peer.isDue = true;
			this.messages++;
		}
	}

	/** No entry is ever replaced, because the first leader stays. */
	write(): boolean {
		const { raft } = this;
		if (!raft.takeWrite()) return false;
		const { firstIndex, lastIndex, lastTerm, sequence } = raft.write;
		if (firstIndex <= lastIndex)
			this.storedEnd += raft.log.copyRange(firstIndex, lastIndex, this.stored, this.storedEnd);
		raft.persisted(sequence, lastTerm, lastIndex);
		return true;
	}

	apply(): boolean {
		const { raft, stored } = this;
		const last = raft.applicableIndex();
		if (last <= raft.appliedIndex) return false;
		for (let index = raft.appliedIndex + 1; index <= last; index++) {
			const at = this.appliedEnd;
			if (stored[at] === ENTRY_COMMAND && this.storedView.getUint32(at + ENTRY_HEADER_BYTES, true) !== ++this.commands)
				throw new Error("a node has applied an entry out of order");
			this.appliedEnd = at + ENTRY_HEADER_BYTES + entryLength(stored, at);
			if (raft.callAt(index) !== NO_CALL) this.answered++;
		}
		raft.applied(last);
		if (last >= raft.log.baseIndex + 2 * COMPACT_EVERY) this.compact(last - COMPACT_EVERY);
		return true;
	}

	private compact(index: number): void {
		const { raft } = this;
		const dropped = this.appliedEnd - COMPACT_EVERY * this.entryBytes;
		this.stored.copyWithin(0, dropped, this.storedEnd);
		this.storedEnd -= dropped;
		this.appliedEnd -= dropped;
		raft.snapshotTaken(index, raft.term, 1, 1);
		raft.compacted(index);
	}

	refreshSlots(): void {
		this.raft.slotsSeen();
	}

	takeCompletions(): void {
		for (; this.raft.takeCompletion(); this.answered++)
			if (this.raft.completions.reason !== DONE) throw new Error("a call has failed");
	}
}

export class ConsensusCluster {
	readonly nodes: BareNode[] = [];
	readonly leader: BareNode;
	private readonly payload: Uint8Array;
	private readonly payloadView: DataView;
	private proposed = 0;

	/** @param payloadBytes at least 4 */
	constructor(payloadBytes: number, onSend?: (message: Message) => void) {
		this.payload = new Uint8Array(payloadBytes);
		this.payloadView = new DataView(this.payload.buffer);
		const configuration = new Configuration(PROFILE_M.members);
		for (let id = 1; id <= NODES; id++) configuration.add(id, 1, ROLE_VOTER, id, 1);
		for (let id = 1; id <= NODES; id++) this.nodes.push(new BareNode(id, configuration, this.nodes, payloadBytes));
		for (const node of this.nodes) node.onSend = onSend;
		this.leader = this.nodes[0];
		this.runTimer();
		if (this.leader.raft.role !== LEADER) throw new Error("no leader was elected");
	}

	/**
	 * Commits and applies `entries` on all nodes, `depth` at a time.
	 * @throws Error unless every node has applied every entry, in order
	 */
	run(entries: number, depth: number): void {
		for (let done = 0; done < entries; done += depth) this.commit(depth);
		// Followers learn of a commit from the next append, and of the last one from a heartbeat.
		this.runTimer();
		if (this.nodes.some(({ commands }) => commands !== this.proposed))
			throw new Error("a node has not applied all entries");
	}

	/** Messages that all nodes have sent. */
	messages(): number {
		return this.nodes.reduce((sum, { messages }) => sum + messages, 0);
	}

	commit(depth: number): void {
		const { leader, payload } = this;
		for (let i = 0; i < depth; i++) {
			this.payloadView.setUint32(0, ++this.proposed, true);
			if (leader.raft.propose(ENTRY_COMMAND, payload, 0, payload.length, this.proposed) !== DONE)
				throw new Error("a proposal was refused");
		}
		this.settle();
	}

	/** Only the first node has a clock, so it wins the election. */
	private runTimer(): void {
		this.leader.raft.tick(this.leader.raft.nextDeadlineMs());
		this.settle();
	}

	/** Gives a turn to the first node, and then to each node that has had an input, until all are idle. */
	settle(): void {
		this.leader.isDue = true;
		for (let i = 0, idle = 0; idle < NODES; i = i + 1 < NODES ? i + 1 : 0) {
			const node = this.nodes[i];
			if (!node.isDue) idle++;
			else {
				node.isDue = false;
				moveEffects(node.raft, node);
				idle = 0;
			}
		}
	}
}
