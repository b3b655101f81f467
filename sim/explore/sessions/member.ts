/** The real parts of a member that a write passes, from the frame to the store, over a plain log. */
import { assert } from "../../../core/assert.ts";
import { DATAGRAM_BYTES, type Limits } from "../../../core/limits.ts";
import type { Network } from "../../../core/ports.ts";
import { NO_CALL } from "../../../core/raft/data/proposals.ts";
import type { Raft } from "../../../core/raft/raft.ts";
import { OUTCOME_UNKNOWN, reasonName } from "../../../core/reasons.ts";
import type { AddressBook } from "../../../core/replica/admin/members.ts";
import { Responder } from "../../../core/replica/calls/responder.ts";
import { Admission } from "../../../core/replica/kv/admission.ts";
import type { Registrations } from "../../../core/replica/kv/registrations.ts";
import { SALT_AT } from "../../../core/replica/kv/users.ts";
import type { NodePorts } from "../../../core/replica/node-ports.ts";
import { Requests } from "../../../core/replica/requests.ts";
import { SnapshotReader } from "../../../core/replica/snapshot/reader.ts";
import { SnapshotWriter } from "../../../core/replica/snapshot/writer.ts";
import type { Visitors } from "../../../core/secure/visitors.ts";
import { Store } from "../../../core/store/store.ts";
import { NONCE_HIGH, REQUEST_NUMBER, RESPONSE_REASON } from "../../../core/wire/client-messages.ts";
import { Codec } from "../../../core/wire/codec.ts";
import { ACCEPTED } from "../../../core/wire/drops.ts";
import { Frame } from "../../../core/wire/frame.ts";
import type { Datagram, Datagrams } from "./party.ts";
import { type Entry, PlainLog } from "./plain-log.ts";

/** Both halves of the cluster's id. */
export const CLUSTER_ID = 1;
/** The user of all clients, in a scope with rights. */
export const USER = 1;

/** What a leader may conclude from its clock and its load. No promise may depend on that, so the search tries each. */
export const LOADS = ["", " while its sessions are in use", " while it has no room for an offer"] as const;

/** @returns as much of a configuration as the store reads */
export function configurationAt(level: number): Uint8Array {
	return Uint8Array.of(0x81, level);
}

export class Member {
	readonly log: PlainLog;
	readonly store: Store;
	readonly requests: Requests;
	readonly admission: Admission | null;
	private readonly registrations: Registrations;
	private readonly frame: Frame;
	private readonly responder: Responder;

	constructor(id: number, limits: Limits, hasUsers: boolean, answers: Datagrams, onAnswer: (answer: Datagram) => void) {
		const send = (_address: number, _port: number, bytes: Uint8Array, length: number) =>
			onAnswer(answers.of(bytes, length, () => this.describeAnswer()));
		const network = { send, sourceAddress: 1, sourcePort: 1 } as Network;
		const machine = new Store(limits);
		const frame = new Frame(CLUSTER_ID, CLUSTER_ID, id, 1, 1);
		const responder = new Responder({ network, frame, codec: new Codec(), buffer: new Uint8Array(DATAGRAM_BYTES) });
		this.log = new PlainLog(limits);
		const raft = this.log as unknown as Raft;
		const addresses = { raft, hasMoved: () => false } as AddressBook;
		const parts = { addresses, machine, raft, responder, recorder: null, storage: { leaseEnds: null } };
		this.requests = new Requests({ ...parts, work: machine.work }, { network } as NodePorts);
		this.admission = hasUsers ? new Admission(raft, machine, this.requests.answers, { user: USER } as Visitors) : null;
		this.requests.answers.admission = this.admission;
		this.registrations = this.requests["registrations"] as Registrations;
		this.store = machine;
		this.frame = frame;
		this.responder = responder;
	}

	private describeAnswer() {
		const { fields } = this.responder.response;
		const [member, request] = [this.frame.id, fields[REQUEST_NUMBER]];
		const words = `${reasonName(fields[RESPONSE_REASON])} for request ${request} from member ${member}`;
		return { client: fields[NONCE_HIGH] - 1, member, request, words };
	}

	receive(request: Datagram, load: (typeof LOADS)[number]): void {
		const { admission, frame, log, registrations } = this;
		const { count, table } = this.store.sessions;
		registrations["idleIndex"] = load === LOADS[1] && count > 0 ? table[count - 1].id : log.appliedIndex;
		// The reservations of slots have run out. They only make a request wait.
		registrations["promised"] = registrations["precedenceUntilMs"] = 0;
		log.proposals.count = load === LOADS[2] ? log.proposals.limit : 0;
		const bytes = request.bytes.slice();
		assert(frame.check(bytes, bytes.length) === ACCEPTED, "a request is dropped");
		if (admission?.admits(bytes, bytes.length, USER) ?? this.responder.receive(bytes, frame.bodyEnd))
			this.requests.receive(bytes);
	}

	/** Ends the call that waits for a quorum, if there is one. */
	confirm(reason: number): void {
		if (this.log.reading !== NO_CALL) this.requests.complete(this.log.reading, reason);
		this.log.reading = NO_CALL;
	}

	apply({ bytes, call, type }: Entry): void {
		const index = ++this.log.appliedIndex;
		const reply = this.store.apply(index, type, bytes, 0, bytes.length);
		if (call !== NO_CALL) this.requests.answerWrite(call, reply, index);
	}

	/** Gives up the uncommitted entries, as a leader does that steps down. */
	abandon(): void {
		for (const { call } of this.log.uncommitted) if (call !== NO_CALL) this.requests.complete(call, OUTCOME_UNKNOWN);
		this.log.uncommitted = [];
	}

	/** Replaces the state by a snapshot of it. */
	reload(): void {
		const { store } = this;
		const configuration = configurationAt(store.level);
		const bytes = new Uint8Array(DATAGRAM_BYTES);
		const writer = new SnapshotWriter(store, store.limits);
		writer.begin(this.log.term, configuration, 0, configuration.length);
		const length = writer.next(bytes, 0, bytes.length);
		const reader = new SnapshotReader(store, store.limits);
		reader.begin(true);
		assert(reader.take(bytes, 0, length, true) === length, "a snapshot does not load");
	}

	ignored(): object[] {
		const { frame, requests, responder, store } = this;
		const unused = [
			requests.reads,
			requests.reads.watches ?? {},
			requests.members,
			store.long,
			store.transaction,
			store.leases,
		];
		return [...unused, frame, responder, responder.request, store.stateReader, store["writer"], store["growth"]];
	}

	/** @returns the revision and the sessions as a text */
	content(): string {
		const { revision, sessions } = this.store;
		let text = `${revision}`;
		for (let row = 0; row < sessions.rows; row++) {
			const { id, lastIndex, nonceHigh, nonceLow, reason, request, sequence } = sessions.ofRow(row);
			text += ` ${id},${nonceHigh},${nonceLow},${sequence},${request},${lastIndex},${reason}`;
		}
		return text;
	}

	key(): string {
		const { admission, log, registrations, requests, store } = this;
		const awaited = [log.termStartIndex, registrations["closeIndex"], admission?.["settledIndex"] ?? 0];
		let key = `${log.appliedIndex} ${store.level} ${awaited.map((index) => Math.max(index - log.appliedIndex, 0))}`;
		if (admission !== null) key += ` ${store.keys.bytes[admission.guard.find(USER) - SALT_AT]}`;
		for (const { bytes, call } of log.uncommitted) key += ` ${requests.calls.requests[call]}:${bytes}`;
		return `${key} ${this.content()}`;
	}
}
