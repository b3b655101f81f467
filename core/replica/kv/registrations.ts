/**
 * At the leader, finds a session slot for a new client (docs/internals/design.md#sessions). The store measures a
 * session's age in log entries, and an idle log gets none. So the leader also uses its clock, and lets a client wait
 * until some session is idle. The clock decides only when a session may be evicted. That no command is applied twice
 * does not depend on it.
 *
 * From cluster level 3 on, a client needs no log entry just to register. The leader answers with an "offer": its commit
 * index. The client then sends its first write with that index and an "opening", a prefix that opens the session
 * (core/opening.ts).
 */
import { writeArray } from "../../bytes.ts";
import { CLOSE, NONCE_HIGH, NONCE_LOW, REGISTER, SESSION, U32_MAX } from "../../command.ts";
import { ENTRY_COMMAND } from "../../entry.ts";
import { OPERATIONS_LEVEL } from "../../level.ts";
import {
	NO_OWNER,
	OPENING,
	OPENING_BYTES,
	OWNER_UNIT,
	openingHigh,
	openingLow,
	setOwner,
	writeOpening,
} from "../../opening.ts";
import { NO_CALL } from "../../raft/data/proposals.ts";
import type { Raft } from "../../raft/raft.ts";
import { BUSY, DONE, SESSION_EXPIRED, SESSION_LIMIT } from "../../reasons.ts";
import { IDLE_MS } from "../../store/session.ts";
import type { Store } from "../../store/store.ts";
import {
	OPERATION_REGISTER,
	OPERATION_WRITE,
	REQUEST_LIMIT,
	REQUEST_OPERATION,
	RESPONSE,
	RESPONSE_OFFER,
} from "../../wire/client-messages.ts";
import type { Members } from "../admin/members.ts";
import type { Answers } from "../calls/answers.ts";
import { ORIGIN_SILENT } from "../calls/calls.ts";
import { PAGE_BYTES } from "../calls/responder.ts";

/** The leader samples its applied index at this interval, and keeps enough samples to look back by IDLE_MS. */
const SAMPLE_MS = 125;
const SAMPLES = IDLE_MS / SAMPLE_MS + 1;
/** After an administrator has found no session slot, other users get none for so long. */
const PRECEDENCE_MS = 3000;

/** The two ways to go on with a client's write: propose it or refuse it (requests.ts). */
interface Writes {
	readonly answers: Answers;
	readonly members: Members;
	append(bytes: Uint8Array, offset: number, length: number): void;
	refuseWrite(reason: number): void;
}

export class Registrations {
	/** The term in which the numbers below were collected. */
	private term = 0;
	/** The samples: pairs of a time and the applied index at that time. */
	private readonly samples = new Float64Array(2 * SAMPLES);
	/**
	 * The highest sampled index that is older than IDLE_MS. A session whose last command is not later than this is idle.
	 */
	private idleIndex = 0;
	/**
	 * No session counts as idle by the clock until then, because the last leader's clients may still be searching for
	 * this one.
	 */
	private patientUntilMs = 0;
	/** What `Sessions.opened` will be when all admitted clients have their sessions. */
	private promised = 0;
	/** When the last client was admitted. */
	private promisedMs = 0;
	/** Offers whose opening has not arrived yet. */
	private offers = 0;
	/** The commit index at the first of these offers. */
	private offeredIndex = 0;
	/** The index of the last CLOSE. */
	private closeIndex = 0;
	/** Until when users without the right to administer get no new session (PRECEDENCE_MS). */
	private precedenceUntilMs = 0;
	private readonly raft: Raft;
	private readonly store: Store;
	private readonly answers: Answers;
	private readonly writes: Writes;

	constructor(raft: Raft, store: Store, writes: Writes) {
		this.raft = raft;
		this.store = store;
		this.answers = writes.answers;
		this.writes = writes;
	}

	/** @returns true if the request's command, which the store has just checked, opens or closes a session */
	concerns(bytes: Uint8Array): boolean {
		const operation = this.store.reader.row[0];
		return operation === REGISTER || operation === CLOSE || bytes[this.answers.request.offset] === OPENING;
	}

	/** Proposes a command that opens or closes a session, answers it with an offer, or refuses it. */
	receive(bytes: Uint8Array): void {
		const { row } = this.store.reader;
		const { length, offset } = this.answers.request;
		const isOpening = bytes[offset] === OPENING;
		this.look();
		if (!isOpening && row[0] === REGISTER) return this.register(bytes, row[NONCE_HIGH], row[NONCE_LOW]);
		const reason = isOpening ? this.admitOpening(bytes, offset) : this.admitClose(row[SESSION]);
		if (reason === DONE) this.writes.append(bytes, offset, length);
		else this.writes.refuseWrite(reason);
	}

	/** Updates the samples, and releases the slots that were reserved for clients that did not come back. */
	private look(): void {
		const { samples, store } = this;
		const { configuration, nowMs, term } = this.raft;
		if (term !== this.term) {
			this.term = term;
			this.patientUntilMs = nowMs + configuration.electionMsMax;
		}
		for (let at = 0; at < samples.length; at += 2)
			if (nowMs - samples[at] >= IDLE_MS && samples[at + 1] > this.idleIndex) this.idleIndex = samples[at + 1];
		const at = 2 * (Math.floor(nowMs / SAMPLE_MS) % SAMPLES);
		samples[at] = nowMs;
		samples[at + 1] = store.appliedIndex;
		if (nowMs - this.promisedMs < IDLE_MS && this.promised > store.sessions.opened) return;
		this.promised = store.sessions.opened;
		this.offers = 0;
	}

	private get owner(): number {
		return this.store.hasOpenings ? (this.answers.admission?.owner ?? NO_OWNER) : NO_OWNER;
	}

	private admitOpening(bytes: Uint8Array, offset: number): number {
		setOwner(bytes, offset, this.owner);
		const known = this.store.sessions.withNonce(openingHigh(bytes, offset), openingLow(bytes, offset));
		const { row } = this.store.reader;
		const since = row[0] === REGISTER ? Infinity : row[SESSION];
		// Below this level, the store trusts a session that a late registration has opened again. So the leader checks.
		if (this.store.level < OPERATIONS_LEVEL) {
			if (known !== undefined && this.store.sessions.mayHaveForgotten(known, since)) return SESSION_EXPIRED;
			if (this.mayReopen(since)) return BUSY;
		}
		const { admission } = this.answers;
		if (known !== undefined && admission?.isGuest) admission.guestSession = known.id;
		if (known !== undefined) return DONE;
		// SESSION_LIMIT would say that the write had no effect, but another copy may have been applied, or may yet be.
		if (this.offers === 0) return this.promise() === DONE ? DONE : BUSY;
		this.offers--;
		return DONE;
	}

	/** @returns true if an entry that is not applied yet may be such a late registration of the request's client */
	private mayReopen(since: number): boolean {
		const { answers, raft } = this;
		// The write and the end of its session would lie between the offer and that entry.
		const first = Math.max(raft.appliedIndex, since + 2) + 1;
		if (first > raft.log.lastIndex) return false;
		// An entry of this term has a call.
		return first < raft.termStartIndex || answers.calls.isRegistering(answers.request.fields);
	}

	/**
	 * Delays the CLOSE of a session that has written since an open offer, because the store would then refuse that
	 * offer's opening.
	 */
	private admitClose(id: number): number {
		if (this.offers > 0 && (this.store.sessions.find(id)?.lastIndex ?? 0) > this.offeredIndex) return BUSY;
		this.closeIndex = this.raft.log.lastIndex + 1;
		return DONE;
	}

	private register(bytes: Uint8Array, nonceHigh: number, nonceLow: number): void {
		const { answers, owner, raft, store, writes } = this;
		const isKnown = store.sessions.withNonce(owner * OWNER_UNIT + nonceHigh, nonceLow) !== undefined;
		const reason = isKnown ? DONE : this.promise();
		if (reason !== DONE) return writes.refuseWrite(reason);
		if (!store.hasOpenings) return writes.append(bytes, answers.request.offset, answers.request.length);
		if (this.mayOffer(isKnown) && (isKnown || this.confirm())) {
			if (isKnown) answers.replyNumber(RESPONSE_OFFER, raft.commitIndex);
			return;
		}
		writeOpening(answers.responder.page, nonceHigh, nonceLow);
		setOwner(answers.responder.page, 0, owner);
		writes.append(answers.responder.page, 0, OPENING_BYTES);
	}

	/** @returns true if the client wants an offer, and the leader could take its command now */
	private mayOffer(isKnown: boolean): boolean {
		const { commitIndex, log, proposals, termStartIndex } = this.raft;
		const commandBytes = this.answers.request.fields[REQUEST_LIMIT];
		const isRegistration = this.answers.request.fields[REQUEST_OPERATION] === OPERATION_REGISTER;
		if (!isRegistration || commandBytes === 0 || OPENING_BYTES + commandBytes > this.store.limits.commandBytes)
			return false;
		if (!isKnown && (proposals.count >= proposals.limit || log.lastIndex >= proposals.lastAdmitted)) return false;
		// The store refuses an offer that is older than the end of a session. So wait until the latest CLOSE is committed,
		// and also all entries of earlier terms, because they may include a CLOSE that this leader has not noted.
		return commitIndex >= Math.max(termStartIndex, isKnown ? 0 : this.closeIndex);
	}

	/**
	 * Has a quorum confirm the leader before `offer` answers. That way a new client of a cluster without a quorum sends
	 * no write, and knows for sure that none was applied.
	 * @returns false if there is no room for that
	 */
	private confirm(): boolean {
		const { answers, raft } = this;
		const call = answers.open(false);
		if (call === NO_CALL) return false;
		if (raft.read(call) !== DONE) {
			answers.calls.close(call);
			return false;
		}
		if (this.offers++ === 0) this.offeredIndex = raft.commitIndex;
		return true;
	}

	/** Answers a registration that a quorum has confirmed. */
	offer(call: number): void {
		const { answers, raft, store } = this;
		answers.begin(call, DONE, store.revision, RESPONSE);
		answers.responder.response.fields[RESPONSE_OFFER] = raft.commitIndex;
		// A sensor gets an offer at each waking, so it learns of new addresses without a datagram of its own.
		const { members } = this.writes;
		const { page } = answers.responder;
		answers.end(call, page, 0, members.addresses.hasMoved() ? members.writeAddresses(page, PAGE_BYTES) : 0);
	}

	/**
	 * Reserves a slot for a new session.
	 * @returns DONE, or the reason why there is none
	 */
	private promise(): number {
		const { admission } = this.answers;
		const { nowMs } = this.raft;
		const isGuest = admission?.isGuest === true;
		if (isGuest && nowMs < this.precedenceUntilMs) return BUSY;
		let reason = this.findSlot();
		if (reason === SESSION_LIMIT && admission !== null && !isGuest) reason = this.displace(admission.guestSession);
		if (!isGuest) this.precedenceUntilMs = reason === BUSY ? nowMs + PRECEDENCE_MS : 0;
		if (reason !== DONE) return reason;
		this.promised++;
		this.promisedMs = nowMs;
		return DONE;
	}

	/**
	 * @returns DONE; BUSY if a slot may be free soon; SESSION_LIMIT if all sessions belong to clients that keep writing
	 */
	private findSlot(): number {
		const { raft, store } = this;
		const { count, opened, table } = store.sessions;
		const waiting = this.promised - opened;
		const lacking = count + waiting + 1 - table.length;
		if (lacking <= 0) return DONE;
		// The session of a queued revocation looks idle, but must stay.
		if ((this.answers.leaseEnds?.count ?? 0) > 0) return BUSY;
		const isPatient = raft.nowMs < this.patientUntilMs;
		const idleIndex = Math.max(isPatient ? 0 : this.idleIndex, raft.log.lastIndex - store.limits.sessionProtection);
		if (store.sessions.spares(idleIndex) < lacking) {
			// Mark: a new client finds no idle session
			return waiting === 0 && !isPatient && table[count - 1].id <= this.idleIndex ? SESSION_LIMIT : BUSY;
		}
		// An opening evicts a session by itself. A REGISTER evicts only a session that is old by the count of entries, and
		// two of them might count on the same victim.
		if (store.hasOpenings) return DONE;
		if (waiting > 0) return BUSY;
		return store.sessions.victim(raft.log.lastIndex + 1) >= 0 ? DONE : this.close(store.sessions.spare().id);
	}

	/** Closes a guest's session to make room for an administrator, who must always be able to remove that guest. */
	private displace(id: number): number {
		return this.store.sessions.find(id) === undefined ? SESSION_LIMIT : this.close(id);
	}

	/** Proposes the end of a session, as its client would. */
	private close(id: number): number {
		const { calls, responder } = this.answers;
		const call = calls.openLocal(OPERATION_WRITE, ORIGIN_SILENT);
		if (call === NO_CALL) return BUSY;
		// Use the response's row as scratch space, because no response is begun yet.
		const { fields, row } = responder.response;
		fields[0] = CLOSE;
		fields[1] = id;
		fields[2] = U32_MAX;
		const length = writeArray(responder.page, 0, responder.page.length, row, 0, 3, 0, 0);
		const reason = this.raft.propose(ENTRY_COMMAND, responder.page, 0, length, call);
		if (reason === DONE) this.closeIndex = this.raft.log.lastIndex;
		else calls.close(call);
		return reason;
	}
}
