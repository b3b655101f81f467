/** Opens the calls of clients, and answers each exactly once. A repeated request joins the call that it repeats. */
import { NO_ROOM } from "../../bytes";
import { NOBODY } from "../../configuration";
import type { Network } from "../../ports";
import type { Message } from "../../raft/data/messages";
import { NO_CALL } from "../../raft/data/proposals";
import type { Raft } from "../../raft/raft";
import { DONE, FORBIDDEN, NO_LEADER, NOT_LEADER, STATE_DIFFERS } from "../../reasons";
import type { StateMachine } from "../../state-machine";
import {
	type ClientMessage,
	NONCE_HIGH,
	NONCE_LOW,
	READ_REQUEST,
	READ_RESPONSE,
	READ_RESPONSE_AGE_MS,
	READ_RESPONSE_COLUMNS,
	READ_RESPONSE_INDEX,
	REQUEST_BYTES,
	REQUEST_NUMBER,
	RESPONSE,
	RESPONSE_LEADER,
	RESPONSE_REASON,
	RESPONSE_REVISION,
	RESPONSE_SESSION,
	RESPONSE_TERM,
} from "../../wire/client-messages";
import type { Recorder } from "../recorder";
import { Calls } from "./calls";
import { leaderAgeMs } from "./node-reads";
import type { Responder } from "./responder";

/** What the parts of a node ask about users. admission.ts explains it. */
interface Users {
	readonly owner: number;
	readonly isGuest: boolean;
	guestSession: number;
	awaitIndex(index: number): void;
	confirmed(call: number): void;
	fitRead(): void;
	mayUseLease(call: number): boolean;
	opened(call: number): void;
	isOfSender(call: number): boolean;
	addresses(call: number): boolean;
	screen(bytes: Uint8Array): number;
	screenKeys(bytes: Uint8Array, user: number, sparesUsers: boolean): number;
}

/** The leader's queue for the ends of large leases. lsm/lease-ends.ts explains it. */
export interface LeaseEnds {
	/** Commands in the queue. */
	readonly count: number;
	/** Proposes a command, or queues it. @returns as `Raft.propose` */
	propose(bytes: Uint8Array, offset: number, length: number, call: number): number;
	/** @returns true if the end of the lease with this id is in the queue */
	holds(id: number): boolean;
	/** Proposes all queued commands now, before one that must not overtake them. @returns as `Raft.propose` */
	flush(): number;
	/** As `flush`, but only if a command of the application would overtake an earlier one of the application. */
	keepLocalOrder(bytes: Uint8Array, offset: number, length: number): number;
	/** At a follower: cuts an append off before an end that must wait. */
	screen(message: Message): void;
}

export class Answers {
	/** null unless the cluster has a key and replicates the store. */
	admission: Users | null = null;
	/** null unless the node keeps its keys on flash. */
	leaseEnds: LeaseEnds | null = null;
	readonly calls: Calls;
	readonly responder: Responder;
	/** The request that the responder has decoded. */
	readonly request: ClientMessage;
	/** Counts how calls end; null if the node keeps no records. */
	readonly recorder: Recorder | null;
	private readonly raft: Raft;
	private readonly machine: StateMachine;
	private readonly network: Network;

	constructor(raft: Raft, machine: StateMachine, network: Network, responder: Responder, recorder: Recorder | null) {
		const { limits } = raft;
		this.recorder = recorder;
		this.calls = new Calls(limits.proposals, limits.reads, limits.watches, limits.keyBytes);
		this.raft = raft;
		this.machine = machine;
		this.network = network;
		this.responder = responder;
		this.request = responder.request;
	}

	/** @returns true if the request repeats one under way: the response goes to the address of the last repetition */
	joins(): boolean {
		const fields = this.request.fields;
		const call = this.calls.find(fields[NONCE_HIGH], fields[NONCE_LOW], fields[REQUEST_NUMBER]);
		if (call === NO_CALL) return false;
		if (this.admission?.isOfSender(call) === false) {
			this.refuse(FORBIDDEN);
			return true;
		}
		// Mark: a request repeats one that is in progress
		this.calls.addresses[call] = this.network.sourceAddress;
		this.calls.ports[call] = this.network.sourcePort;
		// A client whose page was lost asks for a smaller one.
		this.calls.pageBytes[call] = fields[REQUEST_BYTES];
		return true;
	}

	/** Opens a call for the request. @returns NO_CALL when all of its kind are under way */
	open(isRead: boolean): number {
		const call = this.calls.open(isRead, this.request.fields, this.network.sourceAddress, this.network.sourcePort);
		this.admission?.opened(call);
		return call;
	}

	/** Keeps the request's call if its work has begun, which DONE says. Else it closes the call and refuses the request. */
	keepIfBegun(call: number, reason: number): void {
		if (reason === DONE) return;
		this.calls.close(call);
		this.refuse(reason);
	}

	/** @returns the reason why this node does not serve as the leader */
	whyNotLeader(): number {
		const { leader, refusal } = this.raft;
		const { reason } = refusal;
		// A node whose state differs still hears the leader, and can name it.
		if (reason !== 0 && (leader === NOBODY || reason !== STATE_DIFFERS)) return reason;
		return leader === NOBODY ? NO_LEADER : NOT_LEADER;
	}

	/** Refuses the request at once. */
	refuse(reason: number): void {
		const { responder } = this;
		this.echo(reason);
		responder.reply(this.network.sourceAddress, this.network.sourcePort, responder.page, 0, 0);
	}

	/** Answers the request at once with its outcome, and the first bytes of the responder's page. */
	reply(reason: number, length = 0): void {
		const { responder } = this;
		this.echo(reason);
		responder.reply(this.network.sourceAddress, this.network.sourcePort, responder.page, 0, length);
	}

	/** Answers the request at once with DONE and a number in one column. */
	replyNumber(column: number, number: number): void {
		const { responder } = this;
		this.echo(DONE);
		responder.response.fields[column] = number;
		responder.reply(this.network.sourceAddress, this.network.sourcePort, responder.page, 0, 0);
	}

	private echo(reason: number): void {
		this.responder.echo(this.request);
		this.head(reason, this.machine.revision, this.request.fields[0] === READ_REQUEST ? READ_RESPONSE : RESPONSE);
	}

	/** Begins the response of a call. The caller may set further columns of `responder.response`, and then calls `end`. */
	begin(call: number, reason: number, revision: number, kind: number): void {
		const fields = this.responder.response.fields;
		fields[NONCE_HIGH] = this.calls.nonceHigh[call];
		fields[NONCE_LOW] = this.calls.nonceLow[call];
		fields[REQUEST_NUMBER] = this.calls.requests[call];
		this.head(reason, revision, kind);
	}

	private head(reason: number, revision: number, kind: number): void {
		const fields = this.responder.response.fields;
		const { leader, slots, term } = this.raft;
		fields[0] = kind;
		fields[RESPONSE_REASON] = reason;
		fields[RESPONSE_LEADER] = leader === NOBODY ? 0 : slots.ids[leader];
		fields[RESPONSE_TERM] = term;
		fields[RESPONSE_REVISION] = revision;
		for (let column = RESPONSE_SESSION; column < READ_RESPONSE_COLUMNS; column++) fields[column] = 0;
		if (kind === RESPONSE) return;
		fields[READ_RESPONSE_AGE_MS] = leaderAgeMs(this.raft);
		fields[READ_RESPONSE_INDEX] = this.raft.appliedIndex;
	}

	/** Sends the response of a call and closes it. */
	end(call: number, bytes: Uint8Array, offset: number, length: number): void {
		const { admission, calls, responder } = this;
		// First the bytes: to look for the user may overwrite them.
		const end = responder.encode(bytes, offset, length);
		if (admission === null || (end !== NO_ROOM && admission.addresses(call)))
			responder.send(calls.addresses[call], calls.ports[call], end);
		calls.close(call);
	}
}
