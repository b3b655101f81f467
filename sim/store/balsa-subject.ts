/** Gives the oracle's commands to `core/store`: encodes each command and applies it as the next entry of a log. */
import { TransactionBuilder } from "../../core/client/transaction-builder.ts";
import * as commands from "../../core/command.ts";
import { ENTRY_COMMAND } from "../../core/entry.ts";
import type { Limits } from "../../core/limits.ts";
import * as program from "../../core/program.ts";
import { COUNT_ONLY, KEYS_ONLY } from "../../core/range-flags.ts";
import { BAD_REQUEST, COMPACTED, CONFLICT, DONE, LEASE_NOT_FOUND, reasonName } from "../../core/reasons.ts";
import { Reply } from "../../core/reply.ts";
import { Changes } from "../../core/store/changes.ts";
import { NO_LEASE } from "../../core/store/leases.ts";
import { Range as KeyRange } from "../../core/store/range.ts";
import { Store } from "../../core/store/store.ts";
import { WITH_BEFORE, WITHOUT_DELETIONS, WITHOUT_PUTS } from "../../core/watch-flags.ts";
import { EventReader } from "../../core/wire/events.ts";
import { PAGE_PAIR, PageReader } from "../../core/wire/page.ts";
import type {
	Answer,
	Bounds,
	Command,
	Event,
	Operation,
	Pair,
	Range,
	RangeAnswer,
	Seen,
	Subject,
	Transaction,
	Watch,
} from "./commands.ts";

const BUFFER_BYTES = 0x10000;
/** So few that many transactions take several pages. */
const EVENTS_PAGE_BYTES = 150;
/** An id that no lease has. */
const NO_SUCH_LEASE = commands.U48_MAX;
const TARGETS = Object.freeze({
	version: program.TARGET_VERSION,
	create: program.TARGET_CREATE_REVISION,
	mod: program.TARGET_MOD_REVISION,
	value: program.TARGET_VALUE,
	lease: program.TARGET_LEASE,
	count: program.TARGET_COUNT,
});
const RELATIONS = Object.freeze({
	"=": program.EQUAL,
	"!=": program.NOT_EQUAL,
	"<": program.LESS,
	">": program.GREATER,
});

export class BalsaSubject implements Subject {
	/** May be replaced by a copy. */
	store: Store;
	private readonly session: number;
	private sequence = 0;
	/** By the oracle's id of a live lease: the store's id. */
	private readonly leaseIds = new Map<number, number>();
	/** By the store's id of a lease, also of one that has ended: the oracle's id. */
	private readonly leasesById = new Map<number, number>([[0, 0]]);
	private watches: Watch[] = [];
	private readonly command = new commands.Command();
	private readonly entry = new Uint8Array(BUFFER_BYTES);
	private readonly builder = new TransactionBuilder(0x1000);
	private readonly page = new Uint8Array(BUFFER_BYTES);
	private readonly reader = new PageReader();
	private readonly events = new EventReader();

	/** @param store an empty one */
	constructor(limits: Limits, store = new Store(limits)) {
		this.store = store;
		this.session = this.write(commands.REGISTER).session;
		this.store.revision = 1;
	}

	answer(command: Command): Answer {
		switch (command.kind) {
			case "put": {
				const operation = command.lease === 0 ? commands.PUT : commands.PUT_LEASED;
				return this.changed(
					this.write(operation, this.leaseId(command.lease), command.key, command.value),
					command.key,
				);
			}
			case "compareAndPut": {
				const { expected, key, value } = command;
				return this.changed(this.write(commands.COMPARE_AND_PUT, expected, key, value), key);
			}
			case "delete": {
				const pair = this.read(command.key);
				const reply = this.write(commands.DELETE, 0, command.key);
				return this.tell(reply, { pair: withNumbers(pair, reply) });
			}
			case "deleteRange": {
				const reply = this.write(commands.DELETE_RANGE, 0, command.key, command.end);
				return this.tell(reply, { count: reply.count });
			}
			case "transaction":
				return this.transact(command);
			case "compact":
				return this.tell(this.write(commands.COMPACT, command.revision));
			case "grant": {
				const reply = this.write(commands.GRANT, command.seconds);
				if (reply.reason === DONE) this.nameLease(command.lease, reply.lease);
				return this.tell(reply);
			}
			case "revoke": {
				const reply = this.write(commands.REVOKE, this.leaseId(command.lease));
				if (reply.reason === DONE) this.leaseIds.delete(command.lease);
				return this.tell(reply, { count: reply.count });
			}
			case "range": {
				const reason = this.store.view.check(command.revision, this.store.revision);
				return reason === DONE ? this.done({ range: this.range(command) }) : refusal(reason);
			}
			case "leaseKeys": {
				if (!this.isLive(command.lease)) return refusal(LEASE_NOT_FOUND);
				const attached = this.pairs({ key: "", end: "\0" }).filter(({ lease }) => lease === command.lease);
				return this.done({ keys: attached.map(({ key }) => key) });
			}
			case "leases":
				return this.done({ leases: [...this.leaseIds.keys()].filter((lease) => this.isLive(lease)) });
			case "watch":
				this.watches.push({ ...command, from: command.from || this.store.revision + 1 });
				return this.done({});
			case "events": {
				const seen = this.watches.map((watch) => this.see(watch));
				this.watches = [];
				return this.done({ seen });
			}
		}
	}

	private leaseId(lease: number): number {
		return lease === 0 ? 0 : (this.leaseIds.get(lease) ?? NO_SUCH_LEASE);
	}

	private isLive(lease: number): boolean {
		return this.store.leases.find(this.leaseId(lease)) !== NO_LEASE;
	}

	private nameLease(lease: number, id: number): void {
		this.leaseIds.set(lease, id);
		this.leasesById.set(id, lease);
	}

	/** Gives the store a command as a leader does: a command that does not pass the check becomes no entry. */
	private write(operation: number, number = 0, first = "", second = ""): Reply {
		const { command, entry, store } = this;
		const [key, value] = [bytesOf(first), bytesOf(second)];
		Object.assign(command, { operation, number, session: this.session, sequence: ++this.sequence });
		Object.assign(command, { keyLength: key.length, valueLength: value.length });
		const length = command.write(entry, 0, entry.length, key, value);
		const reason = store.check(entry, 0, length);
		if (reason === DONE) return store.apply(store.appliedIndex + 1, ENTRY_COMMAND, entry, 0, length);
		const reply = new Reply();
		reply.set(reason, store.revision);
		return reply;
	}

	private done(answer: Omit<Answer, "reason" | "revision">): Answer {
		return { reason: reasonName(DONE), revision: this.store.revision, ...answer };
	}

	private tell(reply: Reply, answer: Omit<Answer, "reason" | "revision"> = {}): Answer {
		return reply.reason === DONE ? { ...this.done(answer), revision: reply.revision } : refusal(reply.reason);
	}

	/** @returns the answer to a put: its key with the numbers of the reply and of the store */
	private changed(reply: Reply, key: string): Answer {
		const pair = withNumbers(this.read(key), reply);
		return reply.reason === CONFLICT ? { ...refusal(CONFLICT), pair } : this.tell(reply, { pair });
	}

	private transact({ comparisons, thens, elses }: Transaction): Answer {
		const { builder } = this;
		builder.begin();
		for (const { target, relation, number, key, end, value } of comparisons) {
			const wanted = target === "lease" ? this.leaseId(number) : number;
			const bytes = bytesOf(key + end + value);
			const [from, to] = [key.length, key.length + end.length];
			const [length, valueLength] = [end.length, value.length];
			const [what, how] = [TARGETS[target], RELATIONS[relation]];
			builder.compare(what, how, wanted, bytes, 0, key.length, bytes, from, length, bytes, to, valueLength);
		}
		for (const operation of thens) this.add(operation);
		builder.otherwise();
		for (const operation of elses) this.add(operation);
		builder.finish();
		const reply = this.write(commands.TRANSACTION, 0, textOf(builder.bytes, builder.offset, builder.length));
		return this.tell(reply, { succeeded: reply.count === 1 });
	}

	private add(operation: Operation): void {
		const [key, second] = [bytesOf(operation.key), bytesOf(operation.kind === "put" ? operation.value : operation.end)];
		if (operation.kind === "delete") this.builder.delete(key, 0, key.length, second, 0, second.length);
		else this.builder.put(this.leaseId(operation.lease), key, 0, key.length, second, 0, second.length);
	}

	private range(range: Range): RangeAnswer {
		const { revision, limit, minMod, maxMod, minCreate, maxCreate } = range;
		if (range.countOnly) return { pairs: [], more: false, count: this.count(range, revision) };
		const flags = range.keysOnly ? KEYS_ONLY : 0;
		if (minMod + maxMod + minCreate + maxCreate === 0) return this.readPage(range, revision, limit, flags);
		// The store has no bounds for revisions. Only etcd and the model are compared there.
		const { pairs, count } = this.readPage(range, revision, 0, flags);
		const wanted = pairs.filter(
			({ mod, create }) =>
				mod >= minMod && mod <= (maxMod || mod) && create >= minCreate && create <= (maxCreate || create),
		);
		const page = wanted.slice(0, limit || wanted.length);
		return { pairs: page, more: page.length < wanted.length, count };
	}

	private count(bounds: Bounds, revision: number): number {
		this.store.view.range(keysOf(bounds), revision, 0, COUNT_ONLY, this.page, 0, 0);
		return this.store.view.count;
	}

	private readPage(bounds: Bounds, revision: number, limit: number, flags = 0): RangeAnswer {
		const pairs = this.pairs(bounds, revision, limit, flags);
		return { pairs, more: this.store.view.isMore, count: this.count(bounds, revision) };
	}

	private pairs(bounds: Bounds, revision = 0, limit = 0, flags = 0): Pair[] {
		const { page, reader } = this;
		reader.begin(0, this.store.view.range(keysOf(bounds), revision, limit, flags, page, 0, page.length));
		const pairs: Pair[] = [];
		while (reader.next(page) === PAGE_PAIR) pairs.push(this.pairOf(reader));
		return pairs;
	}

	private read(key: string, revision = 0): Pair | null {
		return this.pairs({ key, end: "" }, revision)[0] ?? null;
	}

	/** Reads events as a node does for a watch, page by page. */
	private see(watch: Watch): Seen {
		const { history, keys, revision, view } = this.store;
		const range = keysOf(watch);
		if (range.isEmpty) return { ...refusal(BAD_REQUEST), events: [] };
		if (watch.from <= history.compacted) return { ...refusal(COMPACTED), events: [] };
		const changes = new Changes(keys, history, view);
		const flags = (watch.puts ? 0 : WITHOUT_PUTS) + (watch.deletions ? 0 : WITHOUT_DELETIONS) + WITH_BEFORE;
		const events: Event[] = [];
		let first = watch.from;
		let skip = 0;
		while (first <= revision) {
			const end = changes.write(range, first, skip, flags, revision, this.page, EVENTS_PAGE_BYTES);
			this.events.begin(0, end);
			while (this.events.next(this.page) === PAGE_PAIR) events.push(this.event());
			const isSame = changes.isMore && changes.revision < first;
			skip = changes.isMore ? changes.count + (isSame ? skip : 0) : 0;
			first = changes.revision + 1;
		}
		return { reason: reasonName(DONE), events };
	}

	private event(): Event {
		const { events, page } = this;
		const { before, isDeletion } = events;
		const pair = this.pairOf(events);
		const value = textOf(page, before.valueOffset, before.valueLength);
		const { createRevision: create, modRevision: mod, version } = before;
		const lease = this.leasesById.get(before.lease) ?? -1;
		return {
			kind: isDeletion ? "delete" : "put",
			pair,
			before: version === 0 ? null : { key: pair.key, value, create, mod, version, lease },
		};
	}

	/** @returns the pair that was read last from the page */
	private pairOf(reader: PageReader): Pair {
		const { page } = this;
		const { keyLength, keyOffset, valueLength, valueOffset, version } = reader;
		return {
			key: textOf(page, keyOffset, keyLength),
			value: textOf(page, valueOffset, valueLength),
			create: reader.createRevision,
			mod: reader.modRevision,
			version,
			lease: this.leasesById.get(reader.lease) ?? -1,
		};
	}
}

function refusal(reason: number): Answer {
	return { reason: reasonName(reason) };
}

/** @returns a pair with the numbers of a reply */
function withNumbers(pair: Pair | null, reply: Reply): Pair | null {
	const { createRevision: create, modRevision: mod, version } = reply;
	return pair === null ? null : { ...pair, create, mod, version };
}

function bytesOf(text: string): Uint8Array {
	return Uint8Array.from(text, (character) => character.charCodeAt(0));
}

function textOf(bytes: Uint8Array, offset: number, length: number): string {
	return String.fromCharCode(...bytes.subarray(offset, offset + length));
}

function keysOf({ key, end }: Bounds): KeyRange {
	const bytes = bytesOf(key + end);
	const keys = new KeyRange(bytes);
	keys.set(bytes, 0, key.length, key.length, end.length);
	return keys;
}
