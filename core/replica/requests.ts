/**
 * Serves the calls of clients and of the application on this node. Each call is answered exactly once: with the state
 * machine's result, with a refusal, or with "outcome unknown". A retried request joins its call that is under way.
 */

import { isChangeable } from "../command.ts";
import { type Configuration, NOBODY } from "../configuration.ts";
import { ENTRY_COMMAND } from "../entry.ts";
import type { Firmware } from "../ports.ts";
import { NO_CALL } from "../raft/data/proposals.ts";
import { LEADER } from "../raft/data/role.ts";
import type { Raft } from "../raft/raft.ts";
import {
	BAD_REQUEST,
	BUSY,
	DONE,
	FLASH_WORN,
	NO_SPACE,
	NO_STATE,
	NOT_A_VOTER,
	NOT_LEADER,
	REQUEST_TOO_LARGE,
} from "../reasons.ts";
import type { Reply } from "../reply.ts";
import type { StateMachine } from "../state-machine.ts";
import { Store } from "../store/store.ts";
import {
	isNodeLocal,
	KEYS_REMOVE,
	MEMBERS_OF_ANY,
	OPERATION_CHANGE,
	OPERATION_DRAIN,
	OPERATION_FOLLOWER_GET,
	OPERATION_GOSSIP,
	OPERATION_KEYS,
	OPERATION_MEMBERS,
	OPERATION_PROBLEMS,
	OPERATION_REGISTER,
	OPERATION_TIME,
	OPERATION_TRANSFER,
	OPERATION_UPDATE,
	OPERATION_WIFI,
	OPERATION_WRITE,
	READ_REQUEST,
	REQUEST_LIMIT,
	REQUEST_OPERATION,
	RESPONSE,
	RESPONSE_CREATE_REVISION,
	RESPONSE_MOD_REVISION,
	RESPONSE_MORE,
	RESPONSE_SESSION,
	RESPONSE_VERSION,
	requestId,
	requestKind,
} from "../wire/client-messages.ts";
import { METRIC_PROPOSALS_FAILED } from "../wire/records.ts";
import type { Work } from "../work.ts";
import { answerFirmwareOrder } from "./admin/firmware-orders.ts";
import type { KeyOrders } from "./admin/key-orders.ts";
import { type AddressBook, Members } from "./admin/members.ts";
import { Answers, type LeaseEnds } from "./calls/answers.ts";
import { type Calls, ORIGIN_CLIENT, ORIGIN_LEADER, ORIGIN_SILENT } from "./calls/calls.ts";
import { CommandFilter } from "./calls/command-filter.ts";
import { OwnQueries } from "./calls/own-queries.ts";
import { answerRelay, type Relay } from "./calls/problem-relay.ts";
import type { Queries } from "./calls/queries.ts";
import { PAGE_BYTES, type Responder } from "./calls/responder.ts";
import { answerTime } from "./calls/time-relay.ts";
import { deny, isAnsweredBySession } from "./kv/denial.ts";
import { screenHolders } from "./kv/holders.ts";
import { Reads } from "./kv/reads.ts";
import { Registrations } from "./kv/registrations.ts";
import { screenRoom } from "./kv/room.ts";
import type { Application, NodePorts } from "./node-ports.ts";
import type { Recorder } from "./recorder.ts";

/** The parts of a member that serve calls. */
interface RequestParts {
	readonly addresses: AddressBook;
	readonly raft: Raft;
	readonly machine: StateMachine;
	readonly responder: Responder;
	readonly recorder: Recorder | null;
	readonly storage: { readonly leaseEnds: LeaseEnds | null };
	readonly work: Work;
}

export class Requests {
	readonly calls: Calls;
	/** The application on this board, whose `answered` gets the results of its calls. */
	application: Application | null = null;
	/** null if the cluster has no key. */
	keyOrders: KeyOrders | null = null;
	/**
	 * null on a platform without firmware slots. Also null without a cluster key, because anybody could then send
	 * firmware.
	 */
	firmware: Firmware | null = null;
	/** True once the node has begun to drain because its flash is worn out. */
	isWorn = false;
	/** These two belong to calls/time-relay.ts. */
	declare timeStampMs?: number;
	declare timeStampedMs?: number;
	/** These two belong to kv/room.ts. */
	putsMax = 1;
	exchangeIndex = 0;
	/** Belongs to kv/holders.ts. */
	waiterIndex = 0;
	/** Belongs to calls/problem-relay.ts. */
	declare relay?: Relay;
	/**
	 * Only on a board that drives its radio.
	 * @internal
	 */
	declare wifi?: { followOrder(order: Uint8Array): number; listNetworks(): Uint8Array };
	readonly reads: Queries;
	readonly answers: Answers;
	private readonly raft: Raft;
	private readonly machine: StateMachine;
	readonly members: Members;
	/** null if the state machine is not the store. */
	private readonly store: Store | null;
	/** null if the state machine is not the store. */
	private readonly registrations: Registrations | null;
	/** Only if the state machine is not the store. */
	declare readonly filter?: CommandFilter;

	constructor({ addresses, machine, raft, recorder, responder, storage, work }: RequestParts, ports: NodePorts) {
		const { limits } = raft;
		this.answers = new Answers(raft, machine, ports.network, responder, recorder);
		this.answers.leaseEnds = storage.leaseEnds;
		this.calls = this.answers.calls;
		this.raft = raft;
		this.machine = machine;
		this.members = new Members(addresses, limits);
		this.reads =
			machine instanceof Store
				? new Reads(raft, machine, this.answers, ports, limits)
				: new OwnQueries(raft, machine, this.answers, limits, work);
		this.reads.owner = this;
		this.store = machine instanceof Store ? machine : null;
		this.registrations = machine instanceof Store ? new Registrations(raft, machine, this) : null;
		if (this.store === null) this.filter = new CommandFilter(raft, machine, this);
		else if (ports.jobs) {
			this.store.keys.hasSpare = true;
			this.store.keys.ports = ports;
		}
	}

	/** Handles the request that the responder has decoded. Status requests were answered earlier and do not get here. */
	receive(bytes: Uint8Array): void {
		const { answers } = this;
		const { fields } = answers.request;
		const operation = fields[REQUEST_OPERATION];
		if (fields[0] === READ_REQUEST) this.reads.receive(bytes);
		else if (operation === OPERATION_WRITE || operation === OPERATION_REGISTER) this.write(bytes);
		else if (operation === OPERATION_MEMBERS || operation === OPERATION_CHANGE) this.administer(bytes, operation);
		else if (operation === OPERATION_TRANSFER) this.transfer();
		// A client sees in the status when the node no longer leads.
		else if (operation === OPERATION_DRAIN) answers.reply(this.raft.followDrainOrder(fields[REQUEST_LIMIT]));
		else if (operation === OPERATION_UPDATE) answerFirmwareOrder(this.firmware, answers, bytes);
		else if (operation === OPERATION_KEYS) answers.reply(this.changeKeys(bytes));
		else if (operation === OPERATION_WIFI) this.changeNetworks(bytes);
		else if (operation === OPERATION_TIME) answerTime(this, this.raft, answers, bytes);
		else if (operation === OPERATION_PROBLEMS || operation === OPERATION_GOSSIP)
			answerRelay(this, this.raft, answers, bytes);
		else answers.refuse(BAD_REQUEST);
	}

	// A client's write.

	private write(bytes: Uint8Array): void {
		const { answers, registrations, store } = this;
		const { length, offset } = answers.request;
		if (this.raft.role !== LEADER) return this.refuseWrite(answers.whyNotLeader());
		if (answers.joins()) return;
		let reason = this.machine.check(bytes, offset, length);
		if (reason === DONE && this.isWorn && this.sparesFlash(bytes, offset, length)) reason = FLASH_WORN;
		if (reason === DONE && answers.admission !== null) reason = answers.admission.screen(bytes);
		if (reason === DONE && store !== null) reason = screenHolders(this, this.raft, store, bytes);
		if (reason === DONE && store !== null && (store.keys.hasSpare || store.keys.vacated)) {
			reason = screenRoom(this, this.raft, store, bytes, answers.request);
			if (reason === NO_SPACE && isAnsweredBySession(store, answers, bytes)) reason = DONE;
		}
		if (reason !== DONE) this.refuseCommand(bytes, reason);
		else if (registrations?.concerns(bytes)) registrations.receive(bytes);
		else if (this.filter) this.filter.receive(bytes);
		else this.append(bytes, offset, length);
	}

	/** Proposes a command for the request. `answerWrite` or `complete` ends its call. */
	append(bytes: Uint8Array, offset: number, length: number): void {
		const { answers, raft } = this;
		const call = answers.open(false);
		if (call === NO_CALL) {
			// Mark: there is no room for a write
			return this.refuseWrite(BUSY);
		}
		answers.recorder?.arrived(call, raft.nowMs);
		const reason =
			answers.leaseEnds?.propose(bytes, offset, length, call) ??
			raft.propose(ENTRY_COMMAND, bytes, offset, length, call);
		if (reason === DONE) return;
		this.calls.close(call);
		this.refuseCommand(bytes, reason);
	}

	private refuseCommand(bytes: Uint8Array, reason: number): void {
		if (this.store === null || !(isChangeable(reason) || reason === NO_SPACE)) return this.refuseWrite(reason);
		this.answers.recorder?.add(METRIC_PROPOSALS_FAILED, reason, 1);
		deny(this.raft, this.store, this.answers, bytes, reason);
	}

	refuseWrite(reason: number): void {
		this.answers.recorder?.add(METRIC_PROPOSALS_FAILED, reason, 1);
		this.answers.refuse(reason);
	}

	/**
	 * Decides whether a node with worn flash refuses the command. It refuses commands that add data, unless an operator
	 * has accepted the risk by ending the drain.
	 */
	private sparesFlash(bytes: Uint8Array, offset: number, length: number): boolean {
		const { machine, raft } = this;
		return raft.role === LEADER && raft.isDraining && machine.adds?.(bytes, offset, length) === true;
	}

	// An operator's orders.

	private transfer(): void {
		const { answers } = this;
		const id = answers.request.fields[REQUEST_LIMIT];
		if (this.raft.role !== LEADER) return answers.refuse(answers.whyNotLeader());
		if (answers.joins()) return;
		// Do not look for id 0: free slots have it.
		const target = id === 0 ? NOBODY : this.raft.configuration.slotOf(id);
		if (id !== 0 && target === NOBODY) return answers.refuse(NOT_A_VOTER);
		const call = answers.open(false);
		if (call === NO_CALL) return answers.refuse(BUSY);
		answers.keepIfBegun(call, this.raft.transferLeadership(target, call));
	}

	private changeKeys(bytes: Uint8Array): number {
		const { fields, length, offset } = this.answers.request;
		if (this.keyOrders === null) return BAD_REQUEST;
		const reason = this.keyOrders.follow(fields[REQUEST_LIMIT], bytes, offset, length);
		if (reason !== DONE || fields[REQUEST_LIMIT] !== KEYS_REMOVE) return reason;
		// The peers do not know that their encrypted sessions with this node have ended. A HELLO opens new ones.
		const { self, slots } = this.raft;
		for (let slot = 0; slot < slots.count; slot++)
			if (slot !== self && slots.ids[slot] !== 0) this.raft.wantAnswer(slot);
		return DONE;
	}

	private changeNetworks(bytes: Uint8Array): void {
		const { answers, wifi } = this;
		const { length, offset } = answers.request;
		if (wifi === undefined) return answers.refuse(BAD_REQUEST);
		const reason = length === 0 ? DONE : wifi.followOrder(bytes.subarray(offset, offset + length));
		const names = wifi.listNetworks();
		answers.responder.page.set(names);
		answers.reply(reason, names.length);
	}

	private administer(bytes: Uint8Array, operation: number): void {
		const { answers } = this;
		const { responder } = answers;
		const { request } = responder;
		const mayAnyAnswer = operation === OPERATION_MEMBERS && request.fields[REQUEST_LIMIT] === MEMBERS_OF_ANY;
		if (this.raft.role !== LEADER && !mayAnyAnswer) return answers.refuse(answers.whyNotLeader());
		if (operation === OPERATION_MEMBERS) return answers.reply(DONE, this.members.write(responder.page, PAGE_BYTES));
		if (answers.joins()) return;
		const call = answers.open(false);
		if (call === NO_CALL) return answers.refuse(BUSY);
		answers.keepIfBegun(call, this.members.change(bytes, request.offset, request.length, call));
	}

	// Calls of the application on this node. Each returns its call, or the negated reason of a refusal.

	changeConfiguration(next: Configuration, expectedIndex: number): number {
		const call = this.calls.openLocal(OPERATION_CHANGE);
		if (call === NO_CALL) return -BUSY;
		return this.callOrRefusal(call, this.raft.changeConfiguration(next, expectedIndex, call));
	}

	propose(bytes: Uint8Array, offset: number, length: number): number {
		const { admission, leaseEnds } = this.answers;
		let checked = this.machine.check(bytes, offset, length);
		if (checked === DONE && leaseEnds !== null) checked = leaseEnds.keepLocalOrder(bytes, offset, length);
		if (checked === DONE && admission !== null) checked = admission.screenKeys(bytes, 0, false);
		if (checked !== DONE) return -checked;
		if (this.filter?.isTooLong(length)) return -REQUEST_TOO_LARGE;
		if (this.isWorn && this.sparesFlash(bytes, offset, length)) return -FLASH_WORN;
		const call = this.calls.openLocal(OPERATION_WRITE);
		if (call === NO_CALL) return -BUSY;
		const reason =
			(this.store === null ? this.filter : leaseEnds)?.propose(bytes, offset, length, call) ??
			this.raft.propose(ENTRY_COMMAND, bytes, offset, length, call);
		if (reason === DONE) return call;
		this.calls.close(call);
		return -reason;
	}

	read(): number {
		const { calls, raft } = this;
		if (raft.isWitness) return -NO_STATE;
		const refusal = raft.refusal.reason;
		if (refusal !== DONE) return -refusal;
		const call = calls.openLocal(OPERATION_FOLLOWER_GET);
		if (call === NO_CALL) return -BUSY;
		return this.callOrRefusal(call, raft.readHere(call));
	}

	private callOrRefusal(call: number, reason: number): number {
		if (reason === DONE) return call;
		this.calls.close(call);
		return -reason;
	}

	// Answers.

	/**
	 * Ends the waiting reads, because a snapshot replaces the state.
	 * @param index of the last entry in the state that is replaced
	 */
	forgetState(index: number): void {
		this.reads.queue.clear();
		this.answers.admission?.awaitIndex(index);
	}

	/** Answers a write whose entry was applied. */
	answerWrite(call: number, reply: Reply, index: number): void {
		if (this.calls.origins[call] !== ORIGIN_CLIENT) return this.endOwn(call, reply.reason, reply.revision);
		const modRevision = reply.reason === DONE ? reply.modRevision : 0;
		const { nonceLow, requests } = this.calls;
		this.answers.recorder?.answered(call, index, modRevision, requestId(nonceLow[call], requests[call]));
		const fields = this.answers.responder.response.fields;
		this.answers.begin(call, reply.reason, reply.revision, RESPONSE);
		if (reply.session !== 0 || index === this.store?.openedIndex) this.reportSession(reply);
		fields[RESPONSE_CREATE_REVISION] = reply.createRevision;
		fields[RESPONSE_MOD_REVISION] = reply.modRevision;
		fields[RESPONSE_VERSION] = reply.version;
		const answer = this.store === null && reply.reason === DONE ? reply.answer : undefined;
		if (answer === undefined) this.answers.end(call, this.answers.responder.page, 0, 0);
		else this.answers.end(call, answer, 0, answer.length);
	}

	private reportSession(reply: Reply): void {
		const { fields } = this.answers.responder.response;
		fields[RESPONSE_SESSION] = reply.session || (this.store?.openedSession ?? 0);
		fields[RESPONSE_MORE] = this.store?.hasOpenings === true ? 1 : 0;
	}

	/** Ends a call of this node: of its application, or of the leader itself. */
	endOwn(call: number, reason: number, revision: number): void {
		const origin = this.calls.origins[call];
		this.calls.close(call);
		if (origin === ORIGIN_LEADER) this.reads.entryEnded(call);
		else if (origin !== ORIGIN_SILENT) this.application?.answered(call, reason, revision);
	}

	/** Ends a call that the Raft core has completed: serves a read, or sends the reason. */
	complete(call: number, reason: number): void {
		const { answers } = this;
		const { responder } = answers;
		const operation = this.calls.operations[call];
		const isRead = requestKind(operation) === READ_REQUEST;
		const isChange = operation === OPERATION_CHANGE;
		const isOwn = this.calls.origins[call] !== ORIGIN_CLIENT;
		// The application reads the state inside its callback, so queue the call until no command is half applied.
		if (isOwn && isRead && reason === DONE) return this.reads.queue.add(call);
		if (isOwn) return this.endOwn(call, reason, isRead || isChange ? this.machine.revision : 0);
		if (isRead) return this.reads.complete(call, reason);
		if (reason === DONE && operation === OPERATION_REGISTER) return this.registrations?.offer(call);
		if (reason === DONE && isNodeLocal(operation)) {
			answers.admission?.confirmed(call);
			return this.complete(call, BUSY);
		}
		if (operation === OPERATION_WRITE || operation === OPERATION_REGISTER)
			answers.recorder?.add(METRIC_PROPOSALS_FAILED, reason, 1);
		answers.begin(call, reason === NOT_LEADER ? answers.whyNotLeader() : reason, this.machine.revision, RESPONSE);
		const length = reason === DONE && isChange ? this.members.write(responder.page, PAGE_BYTES) : 0;
		answers.end(call, responder.page, 0, length);
	}
}
