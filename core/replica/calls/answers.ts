/**
 * Opens a call for each client request, and answers it exactly once. A retried request joins its call that is under
 * way.
 */
import { NO_ROOM } from "../../bytes.ts";
import { NOBODY } from "../../configuration.ts";
import type { Network } from "../../ports.ts";
import type { Message } from "../../raft/data/messages.ts";
import { NO_CALL } from "../../raft/data/proposals.ts";
import type { Raft } from "../../raft/raft.ts";
import { DONE, FORBIDDEN, NO_LEADER, NOT_LEADER, STATE_DIFFERS } from "../../reasons.ts";
import type { StateMachine } from "../../state-machine.ts";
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
} from "../../wire/client-messages.ts";
import type { Recorder } from "../recorder.ts";
import { Calls } from "./calls.ts";
import { leaderAgeMs } from "./node-reads.ts";
import type { Responder } from "./responder.ts";

/** The checks of users' rights that other parts of a node need. kv/admission.ts implements and describes them. */
interface Users {
	readonly owner: number;
	readonly isGuest: boolean;
	guestSession: number;
	awaitIndex(index: number): void;
	confirmed(call: number): void;
	fitRead(): void;
	mayUseLease(call: number): boolean;
	opened(call: number): void;
	belongsToSender(call: number): boolean;
	addresses(call: number): boolean;
	screen(bytes: Uint8Array): number;
	screenKeys(bytes: Uint8Array, user: number, sparesUsers: boolean): number;
}

/** The leader's queue for commands that end large leases. lsm/lease-ends.ts implements and describes it. */
export interface LeaseEnds {
	/** Commands in the queue. */
	readonly count: number;
	/**
	 * Proposes a command, or queues it.
	 * @returns as `Raft.propose`
	 */
	propose(bytes: Uint8Array, offset: number, length: number, call: number): number;
	/** @returns true if a command that ends the lease with this id is in the queue */
	holds(id: number): boolean;
	/**
	 * Proposes all queued commands now, before one that must not overtake them.
	 * @returns as `Raft.propose`
	 */
	flush(): number;
	/** As `flush`, but only if a command of the application would overtake an earlier one of the application. */
	keepLocalOrder(bytes: Uint8Array, offset: number, length: number): number;
	/** At a follower, cuts an append short before an entry that ends a large lease and must wait. */
	screen(message: Message): void;
}

export class Answers {
	/** null unless the cluster has a cluster key and its state machine is the store. */
	admission: Users | null = null;
	/** null unless the node keeps its keys on flash. */
	leaseEnds: LeaseEnds | null = null;
	readonly calls: Calls;
	readonly responder: Responder;
	/** The request that the responder has decoded. */
	readonly request: ClientMessage;
	/** Counts how calls end; null if the node records no metrics. */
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

	/**
	 * Joins a retried request to its call that is under way. The response will go to the address of the latest retry.
	 * @returns true if the request is a retry, which needs no further handling
	 */
	joins(): boolean {
		const fields = this.request.fields;
		const call = this.calls.find(fields[NONCE_HIGH], fields[NONCE_LOW], fields[REQUEST_NUMBER]);
		if (call === NO_CALL) return false;
		if (this.admission?.belongsToSender(call) === false) {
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

	/**
	 * Opens a call for the request.
	 * @returns NO_CALL if no call of its kind is free
	 */
	open(isRead: boolean): number {
		const call = this.calls.open(isRead, this.request.fields, this.network.sourceAddress, this.network.sourcePort);
		this.admission?.opened(call);
		return call;
	}

	/**
	 * Keeps the request's call if `reason` is DONE, which means that its work has begun. Otherwise refuses the request.
	 */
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

	/** Answers the request at once, with `reason` and the first `length` bytes of the responder's page. */
	reply(reason: number, length = 0): void {
		const { responder } = this;
		this.echo(reason);
		responder.reply(this.network.sourceAddress, this.network.sourcePort, responder.page, 0, length);
	}

	/** Answers the request at once with a number in one column. */
	replyNumber(column: number, number: number, reason = DONE): void {
		const { responder } = this;
		this.echo(reason);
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
		// Encode first, because looking up the user may overwrite the buffer that holds `bytes`.
		const end = responder.encode(bytes, offset, length);
		if (admission === null || (end !== NO_ROOM && admission.addresses(call)))
			responder.send(calls.addresses[call], calls.ports[call], end);
		calls.close(call);
	}
}
