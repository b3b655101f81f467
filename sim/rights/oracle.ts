/**
 * Judges what users learn and change. It knows nothing of the guard: it looks at each frame that a client can open, and at
 * the store before and after each entry.
 */
import type { Call } from "../../core/client/call.ts";
import {
	COMMANDS,
	COMPARE_AND_PUT,
	CommandReader,
	DELETE,
	KEY_LENGTH,
	KEY_OFFSET,
	NUMBER,
	REVOKE,
	SEQUENCE,
	SESSION,
} from "../../core/command.ts";
import { ENTRY_COMMAND } from "../../core/entry.ts";
import { OPENING } from "../../core/opening.ts";
import { MAY_ADMINISTER, MAY_READ, MAY_WRITE } from "../../core/replica/kv/users.ts";
import { NO_LEASE } from "../../core/store/leases.ts";
import type { Store } from "../../core/store/store.ts";
import { OPERATION_WRITE } from "../../core/wire/client-messages.ts";
import { type Guest, type Listener, OWNER, RECORD_NAME, recordKey, recordOf, textOf, type User } from "./guest.ts";

/** Keys of the trial. Each value names its key, and has a number that no other value has. */
const KEY = /(?:door|lamp|safe)\/\d/g;
const VALUE = /value (\d+) of/g;

export function valueFor(key: string, serial: number): string {
	return `value ${serial} of ${key}`;
}

/** By key: its value and the revision of its last change. */
type State = ReadonlyMap<string, { readonly value: string; readonly revision: number }>;

interface Applied {
	readonly index: number;
	readonly before: State;
	readonly operation: number;
	readonly authors: readonly User[];
}

export class Oracle implements Listener {
	/** Entries that were judged, and frames. */
	entries = 0;
	frames = 0;
	/** The number of the next value. */
	serial = 1;
	/** By key of a user whose end was acknowledged: the number of the next value then. */
	readonly ended = new Map<User, number>();
	/** By session: the user that has opened it. */
	readonly owners = new Map<number, User>();
	/** By command: the users that have sent it. */
	private readonly authors = new Map<string, User[]>();
	private readonly written = new Set<string>();
	private judgedIndex = 0;
	private readonly reader = new CommandReader();

	sends({ user }: Guest, call: Call): void {
		if (call.operation !== OPERATION_WRITE) return;
		const subject = call.command === REVOKE ? call.expected : textOf(call.bytes, 0, call.firstLength);
		const name = nameOf(call.session, call.sequence, call.command, subject);
		this.authors.set(name, [...(this.authors.get(name) ?? []), user]);
	}

	reads({ user }: Guest, frame: string): void {
		this.frames++;
		if (frame.includes(RECORD_NAME)) throw new Error(`user ${user.id} has read a record without asking for it`);
		for (const [key] of frame.matchAll(KEY))
			if (!may(user, MAY_READ, key)) throw new Error(`user ${user.id} has learned of ${key}`);
		const limit = this.ended.get(user) ?? Infinity;
		for (const [, serial] of frame.matchAll(VALUE))
			if (Number(serial) >= limit) throw new Error(`a removed key of user ${user.id} has read a later value`);
	}

	/** Judges each entry that this store is the first to apply, when the next one comes. */
	observe(store: Store): void {
		const apply = store.apply.bind(store);
		let last: Applied | null = null;
		store.apply = (index, type, bytes, offset, length) => {
			if (index > this.judgedIndex) {
				const before = stateOf(store);
				if (last?.index === index - 1 && last.index > this.judgedIndex) this.judge(last, before);
				const operation = type === ENTRY_COMMAND ? this.reader.read(bytes, offset, length) : 0;
				const authors = operation === 0 ? [] : this.authorsOf(operation, bytes);
				if (bytes[offset] !== OPENING) this.judgeSession(store, authors);
				last = { index, before, operation, authors };
			}
			return apply(index, type, bytes, offset, length);
		};
	}

	/** @returns the users that have sent the command that was read. Two clients may have sent the same one */
	private authorsOf(operation: number, bytes: Uint8Array): readonly User[] {
		const { row } = this.reader;
		const key = COMMANDS[operation].strings === 0 ? "" : textOf(bytes, row[KEY_OFFSET], row[KEY_LENGTH]);
		const subject = operation === REVOKE ? row[NUMBER] : key;
		return this.authors.get(nameOf(row[SESSION], row[SEQUENCE], operation, subject)) ?? [];
	}

	private judgeSession(store: Store, authors: readonly User[]): void {
		const id = this.reader.row[SESSION];
		const owner = this.owners.get(id);
		if (authors.length === 0 || owner === undefined || store.sessions.find(id) === undefined) return;
		if (!authors.some((user) => user === owner || user.rights === MAY_ADMINISTER))
			throw new Error(`user ${authors[0].id} has written in a session of user ${owner.id}`);
	}

	private judge({ authors, before, index, operation }: Applied, after: State): void {
		this.judgedIndex = index;
		this.entries++;
		for (const key of new Set([...before.keys(), ...after.keys()])) {
			const now = after.get(key);
			if (before.get(key)?.revision === now?.revision) continue;
			const live = authors.filter((user) => user === OWNER || before.get(recordKey(user))?.value === recordOf(user));
			if (key.startsWith("\0")) {
				const isMeant = live.includes(OWNER) && (operation === COMPARE_AND_PUT || operation === DELETE);
				if (!isMeant) throw new Error(`entry ${index} has changed the record of a user`);
			} else if (!live.some((user) => may(user, MAY_WRITE, key)))
				throw new Error(`entry ${index} of user ${authors[0]?.id} has changed ${key} without the right`);
			else if (now !== undefined && this.written.has(now.value)) throw new Error(`${now.value} was written twice`);
			else if (now !== undefined) this.written.add(now.value);
		}
	}
}

/** Tells commands apart. A leader may let a deletion begin at the key 01 in place of 00, so those have one name. */
function nameOf(session: number, sequence: number, operation: number, subject: number | string): string {
	return [session, sequence, operation, subject].join().replaceAll("\x01", "\0");
}

function may({ prefix, rights }: User, right: number, key: string): boolean {
	return (rights & MAY_ADMINISTER) !== 0 || ((rights & right) !== 0 && key.startsWith(prefix));
}

function stateOf({ everyKey, keys, view }: Store): State {
	const state = new Map<string, { value: string; revision: number }>();
	const { found } = view;
	const { left } = keys.work;
	for (view.seek(everyKey, 0, NO_LEASE); view.next();) {
		const value = textOf(keys.bytes, found.valueOffset, found.valueLength);
		state.set(textOf(keys.bytes, found.keyOffset, found.keyLength), { value, revision: found.modRevision });
	}
	// The node does not pay for being watched.
	keys.work.left = left;
	return state;
}
