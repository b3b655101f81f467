/** The members, and what can happen to them besides the clients' requests. */
import { CLOSE, Command, PUT, REGISTER, U32_MAX } from "../../../core/command.ts";
import { ENTRY_COMMAND, ENTRY_CONFIGURATION, ENTRY_NO_OP } from "../../../core/entry.ts";
import { PROFILE_S } from "../../../core/limits.ts";
import { OPENING_BYTES, writeOpening } from "../../../core/opening.ts";
import { NO_CALL } from "../../../core/raft/data/proposals.ts";
import { LEADER } from "../../../core/raft/data/role.ts";
import { DONE, NO_LEADER } from "../../../core/reasons.ts";
import { MAY_READ, MAY_WRITE, PREFIX_AT } from "../../../core/replica/kv/users.ts";
import { USERS_BEGIN } from "../../../core/user-keys.ts";
import { configurationAt, LOADS, Member, USER } from "./member.ts";
import { type Datagram, Datagrams, type Input, type Subject } from "./party.ts";
import type { SessionBounds } from "./scopes.ts";

/** A small store is quick to save and to restore. */
const SMALL = { keys: 2, keyBytes: 4, valueBytes: 12, liveBytes: 128, historyEvents: 2, historyBytes: 64, leases: 1 };
const USER_KEY = Uint8Array.of(...USERS_BEGIN, 0, USER);
/** The nonce of the further clients, and the last byte of their values. */
const STRANGER = 0xff;

/** Its facts are the values that the clients' puts have stored, in their order. */
export class Cluster implements Subject<readonly number[]> {
	/** What can happen without a datagram. */
	readonly inputs: Input[] = [];
	readonly datagrams = new Datagrams();
	answers: readonly Datagram[] = [];
	private applied: readonly number[] = [];
	private readonly spent = { entries: 0, evictions: 0, elections: 0, rights: 0 };
	private readonly members: Member[] = [];
	private leader: Member;
	private readonly bounds: SessionBounds;
	private readonly arrivalsOf = new Map<Datagram, Input[]>();

	constructor(bounds: SessionBounds) {
		const { elections, evictions, level, raise, rights, slots, snapshots, uncommitted } = bounds;
		const limits = Object.freeze({ ...PROFILE_S, ...SMALL, sessions: slots, proposals: 6, reads: 1, watches: 1 });
		const onAnswer = (answer: Datagram) => (this.answers = [...this.answers, answer]);
		for (let id = 1; id <= bounds.members; id++)
			this.members.push(new Member(id, limits, rights > 0, this.datagrams, onAnswer));
		this.bounds = bounds;
		this.leader = this.members[0];
		this.leader.log.role = LEADER;
		this.raise(level);
		this.commit();
		if (rights > 0) this.writeAsStranger();
		while (this.commit());

		if (uncommitted > 0) this.allow("an entry is committed", () => this.commit());
		if (evictions > 0)
			this.allow("a further client opens a session", () => this.spend("evictions") && this.writeAsStranger());
		if (rights > 0) this.allow("the right to write changes", () => this.spend("rights") && this.writeAsStranger());
		if (raise > 0) this.allow(`the level is raised to ${raise}`, () => this.raise(raise));
		if (snapshots) this.allow("the leader loads a snapshot", () => this.reload());
		for (let kept = 0; kept <= uncommitted && elections > 0; kept++)
			this.allow(`member ${bounds.members} wins a new term, with ${kept} uncommitted entries`, () => this.elect(kept));
	}

	private allow(words: string, run: () => boolean): void {
		this.inputs.push({ words, run: () => run() && this.settle() });
	}

	/** @returns the ways in which a request can arrive */
	arrivals(request: Datagram): Input[] {
		let inputs = this.arrivalsOf.get(request);
		if (inputs !== undefined) return inputs;
		inputs = LOADS.slice(0, request.loads).map((load) => ({
			words: `member ${request.member} gets ${request.words}${load}`,
			run: () => this.receive(request, load),
		}));
		this.arrivalsOf.set(request, inputs);
		return inputs;
	}

	private spend(name: keyof Cluster["spent"]): boolean {
		return ++this.spent[name] <= this.bounds[name];
	}

	/** @returns false if too many entries wait */
	private settle(): boolean {
		if (this.bounds.uncommitted === 0) while (this.commit());
		return this.leader.log.uncommitted.length <= this.bounds.uncommitted;
	}

	private receive(request: Datagram, load: (typeof LOADS)[number]): boolean | "idle" {
		const member = this.members[request.member - 1];
		const before = member.log.uncommitted.length;
		member.receive(request, load);
		member.confirm(member === this.leader ? DONE : NO_LEADER);
		if (member !== this.leader) member.abandon();
		if (member.log.uncommitted.length === before) return "idle";
		const content = member.content();
		if (!this.settle()) return false;
		// An entry without an effect only shifts later indexes. It is left out, so a request can be repeated without a bound.
		return this.bounds.uncommitted === 0 && member.content() === content ? "idle" : this.spend("entries");
	}

	/** @returns false if no entry waits */
	private commit(): boolean {
		const { log, store } = this.leader;
		const [entry, ...rest] = log.uncommitted;
		if (entry === undefined) return false;
		const { revision } = store;
		log.uncommitted = rest;
		this.leader.apply(entry);
		for (const member of this.members) if (member.log.role !== LEADER) member.apply({ ...entry, call: NO_CALL });
		const value = entry.bytes[entry.bytes.length - 1];
		if (store.revision > revision && value !== STRANGER) this.applied = [...this.applied, value];
		return true;
	}

	private elect(kept: number): boolean {
		const { term, uncommitted } = this.leader.log;
		if (kept > uncommitted.length || !this.spend("elections")) return false;
		this.leader.abandon();
		this.leader = this.members[this.members.length - 1];
		const { log } = this.leader;
		for (const { bytes, type } of uncommitted.slice(0, kept)) log.propose(type, bytes);
		log.propose(ENTRY_NO_OP, new Uint8Array(0));
		log.role = LEADER;
		log.leader = this.members.length - 1;
		log.term = term + 1;
		log.termStartIndex = log.log.lastIndex;
		return true;
	}

	private raise(level: number): boolean {
		const { log, store } = this.leader;
		log.propose(ENTRY_CONFIGURATION, configurationAt(level));
		return store.level < level;
	}

	private reload(): true {
		this.leader.reload();
		return true;
	}

	/** Appends the entries with which a further client opens a session, and stores the clients' present rights. */
	private writeAsStranger(): true {
		const { admission, log, store } = this.leader;
		const { sessions } = store;
		const nonceLow = log.log.lastIndex;
		if (store.hasOpenings) {
			const opening = new Uint8Array(OPENING_BYTES);
			writeOpening(opening, STRANGER, nonceLow);
			log.propose(ENTRY_COMMAND, opening);
		} else {
			if (sessions.count === sessions.table.length)
				this.propose({ operation: CLOSE, session: sessions.spare().id, sequence: U32_MAX });
			this.propose({ operation: REGISTER, nonceHigh: STRANGER, nonceLow });
		}
		const record = new Uint8Array(PREFIX_AT + 1).fill(STRANGER, PREFIX_AT);
		record[0] = this.spent.rights % 2 === 0 ? MAY_WRITE : MAY_READ;
		this.propose({ operation: PUT, session: log.log.lastIndex, sequence: 1 }, record);
		admission?.awaitIndex(log.log.lastIndex);
		return true;
	}

	private propose(fields: Partial<Command>, value = new Uint8Array(0)): void {
		const command = Object.assign(new Command(), fields, { keyLength: USER_KEY.length, valueLength: value.length });
		const bytes = new Uint8Array(64);
		this.leader.log.propose(ENTRY_COMMAND, bytes, 0, command.write(bytes, 0, bytes.length, USER_KEY, value));
	}

	ignored(): object[] {
		return [this.inputs, this.datagrams, this.bounds, ...this.members.flatMap((member) => member.ignored())];
	}

	key(): string {
		return [this.applied, Object.values(this.spent), ...this.members.map((member) => member.key())].join("|");
	}

	facts(): readonly number[] {
		return this.applied;
	}
}
