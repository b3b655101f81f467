/**
 * The store of commit de8e51d, which applies the log behind a snapshot. Today's store cannot do that: its limits for
 * keys, bytes and sessions differ, so it would refuse other commands than the old cluster did.
 *
 *   snapshot   [1, index, term, revision, sessions, keys, configuration]
 *              [id, nonce ×2, sequence, request, last index, reply ×5]      for each session
 *              [createRevision, modRevision, version, key, value]           for each key
 *   commands   [REGISTER, nonce ×2]                    [CLOSE, session, sequence]
 *              [PUT, session, sequence, key, value]    [DELETE, session, sequence, key]
 *              [COMPARE_AND_PUT, session, sequence, expected, key, value]
 */
import { ENTRY_COMMAND } from "../../core/entry.ts";
import type { Pair } from "../../platform/node/client/answers.ts";
import type { StoreState } from "../../platform/node/member/restored-image.ts";
import { type Item, itemsOf, Unreadable } from "./items.ts";
import type { OldMember } from "./old-member.ts";

const SNAPSHOT_VERSION = 1;
const REGISTER = 1;
const PUT = 2;
const DELETE = 3;
const COMPARE_AND_PUT = 4;
const CLOSE = 5;

/** The limits of its profile M. A sixteenth of the 20 KiB for keys and values is a reserve. */
const KEYS_MAX = 320;
const PAIRS_BYTES_MAX = 19_200;
const SESSIONS_MAX = 32;
/** A session is not evicted for so many entries after its last one. */
const PROTECTED_ENTRIES = 128;
/** A session that has written so often is evicted last. */
const ESTABLISHED = 2;
const VERSION_MAX = 0xffffffff;

interface Session {
	readonly nonce: string;
	sequence: number;
	lastIndex: number;
}

/** @returns bytes of a key and its value as two CBOR strings */
function bytesOf(pair: Pick<Pair, "key" | "value"> | undefined): number {
	const withHead = ({ length }: Uint8Array) => length + (length < 24 ? 1 : length < 256 ? 2 : 3);
	return pair === undefined ? 0 : withHead(pair.key) + withHead(pair.value);
}

class OldStore {
	revision: number;
	/** By key, in hexadecimal digits. */
	readonly pairs = new Map<string, Pair>();
	/** By id, which is the index of the registration. */
	readonly #sessions = new Map<number, Session>();
	#bytes = 0;

	constructor([header, ...items]: readonly Item[]) {
		const [format, , , revision, sessions] = header.numbers;
		if (format !== SNAPSHOT_VERSION) throw new Unreadable("it has a snapshot that de8e51d does not write");
		this.revision = revision;
		for (const { numbers } of items.slice(0, sessions)) {
			const [id, high, low, sequence, , lastIndex] = numbers;
			this.#sessions.set(id, { nonce: `${high} ${low}`, sequence, lastIndex });
		}
		for (const { numbers, strings } of items.slice(sessions)) {
			const [[createRevision, modRevision, version], [key, value]] = [numbers, strings];
			this.#set(key, { key, value, createRevision, modRevision, version, lease: 0 });
		}
	}

	apply(index: number, command: Item): void {
		const [operation, id, sequence] = command.numbers;
		if (![REGISTER, PUT, DELETE, COMPARE_AND_PUT, CLOSE].includes(operation))
			throw new Unreadable("its log has a command that de8e51d does not write");
		if (operation === REGISTER) {
			this.#register(index, `${id} ${sequence}`);
			return;
		}
		const session = this.#sessions.get(id);
		// A command that was sent again is in the log again, and is applied once.
		if (session === undefined || sequence <= session.sequence) return;
		session.sequence = sequence;
		session.lastIndex = index;
		if (operation === CLOSE) this.#sessions.delete(id);
		else this.#write(command);
	}

	#register(index: number, nonce: string): void {
		const sessions = [...this.#sessions];
		if (sessions.some(([, session]) => session.nonce === nonce)) return;
		if (sessions.length === SESSIONS_MAX) {
			const standing = ({ sequence }: Session) => Math.min(sequence, ESTABLISHED);
			const passers = sessions.filter(([, session]) => standing(session) < ESTABLISHED);
			const [evicted] = (passers.length > 0 ? passers : sessions)
				.filter(([, { lastIndex }]) => index - lastIndex > PROTECTED_ENTRIES)
				.sort(([, one], [, other]) => standing(one) - standing(other) || one.lastIndex - other.lastIndex);
			if (evicted === undefined) return;
			this.#sessions.delete(evicted[0]);
		}
		this.#sessions.set(index, { nonce, sequence: 0, lastIndex: index });
	}

	/** A write that is refused takes no revision. */
	#write({ numbers: [operation, , , expected], strings: [key, value] }: Item): void {
		const before = this.pairs.get(key.toString("hex"));
		if (operation === DELETE) {
			if (before !== undefined) this.revision++;
			this.#set(key, undefined);
			return;
		}
		if (operation === COMPARE_AND_PUT && (before?.modRevision ?? 0) !== expected) return;
		if (before === undefined && this.pairs.size === KEYS_MAX) return;
		if (this.#bytes - bytesOf(before) + bytesOf({ key, value }) > PAIRS_BYTES_MAX) return;
		const modRevision = ++this.revision;
		const createRevision = before?.createRevision ?? modRevision;
		const version = Math.min((before?.version ?? 0) + 1, VERSION_MAX);
		this.#set(key, { key, value, createRevision, modRevision, version, lease: 0 });
	}

	#set(key: Buffer, pair: Pair | undefined): void {
		const name = key.toString("hex");
		this.#bytes += bytesOf(pair) - bytesOf(this.pairs.get(name));
		if (pair === undefined) this.pairs.delete(name);
		else this.pairs.set(name, pair);
	}
}

/** @param member no witness @returns the state after every entry of its log @throws Unreadable */
export function stateOf({ entries, lastIndex, snapshot }: OldMember): StoreState {
	const store = new OldStore(snapshot);
	for (const [at, { payload, type }] of entries.entries())
		if (type === ENTRY_COMMAND) store.apply(lastIndex - entries.length + 1 + at, itemsOf(payload)[0]);
	const pairs = [...store.pairs.values()].sort((one, other) => Buffer.compare(one.key, other.key));
	return { revision: store.revision, pairs, leases: [] };
}
