/** Datagrams that boards with a key must drop: recorded ones that are repeated or altered, and made-up ones. */
import { DATAGRAM_BYTES } from "../../../core/limits.ts";
import { APPEND_REQUEST, COLUMNS_MAX, SNAPSHOT_REQUEST } from "../../../core/raft/data/messages.ts";
import { AUTHENTICATED } from "../../../core/secure/handshake.ts";
import { Codec } from "../../../core/wire/codec.ts";
import { Frame } from "../../../core/wire/frame.ts";
import { MEMBERS } from "../../../host/emulator/local-cluster.ts";
import { Random } from "../../../sim/random.ts";
import type { Boards } from "../../harness/boards/boards.ts";
import type { Recorded } from "../../harness/boards/recorded.ts";

/** A name, and the datagrams for each member. */
export type Kind = readonly [name: string, datagramsFor: (id: number) => Uint8Array[]];

/** Different datagrams of a kind for each board. */
const DATAGRAMS = 1000;
const SENDER = 4;
const RECEIVER = 7;
const BODY = 10;
const SEQUENCE = 12;
const LAST_TERM = [0x1a, 0xff, 0xff, 0xff, 0xff];

/** What an attacker does with a datagram, and with another one. */
type Alter = (bytes: Uint8Array, other: Uint8Array, random: Random) => Uint8Array;

function changed(bytes: Uint8Array, change: (copy: Uint8Array) => void): Uint8Array {
	const copy = bytes.slice();
	change(copy);
	return copy;
}

/** By name. */
const KINDS: { readonly [name: string]: Alter } = {
	"sent again": (bytes) => bytes,
	"one bit changed": (bytes, _, random) =>
		changed(bytes, (copy) => (copy[random.below(copy.length)] ^= 1 << random.below(8))),
	"cut short": (bytes, _, random) => bytes.slice(0, random.between(1, bytes.length - 1)),
	"made longer": (bytes, other) => Uint8Array.of(...bytes, ...other.subarray(0, 40)),
	"sent back": (bytes) =>
		changed(bytes, (copy) => {
			copy.set(bytes.subarray(RECEIVER, RECEIVER + 3), SENDER);
			copy.set(bytes.subarray(SENDER, SENDER + 3), RECEIVER);
		}),
	"to another member": (bytes, other) => changed(bytes, (copy) => copy.set(other.subarray(RECEIVER, BODY), RECEIVER)),
	"a later number": (bytes, _, random) => changed(bytes, (copy) => (copy[SEQUENCE] = random.between(1, 255))),
	"parts of two": (bytes, other) => Uint8Array.of(...bytes.subarray(0, 16), ...other.subarray(16)),
	"another key id": (bytes, _, random) => changed(bytes, (copy) => (copy[1] = random.below(256))),
	"a handshake": (bytes, _, random) =>
		changed(bytes, (copy) => {
			copy[0] = AUTHENTICATED;
			copy[BODY] = random.below(4);
		}),
	random: (bytes, _, random) => bytes.map(() => random.below(256)),
	"a head and nonsense": (bytes, _, random) =>
		changed(bytes, (copy) => {
			for (let at = BODY; at < copy.length; at++) copy[at] = random.below(256);
		}),
};

/** @returns the body of a message: its columns, of which the missing ones are 0, and the bytes behind them */
function bodyOf(columns: readonly number[], payload: Uint8Array): number[] {
	const fields = new Float64Array(COLUMNS_MAX);
	const bytes = new Uint8Array(DATAGRAM_BYTES);
	fields.set(columns);
	const end = new Codec().encode(bytes, columns[0], new DataView(fields.buffer), 0, payload.length);
	return [...bytes.subarray(BODY, end), ...payload];
}

/** @returns a no-op of a term below 256 */
function entryOf(term: number): Uint8Array {
	return Uint8Array.of(0, 0, 0, 0, term, 0, 0, 0);
}

/** Messages that did damage to a cluster without a key: docs/security.md lists them. */
const FORGERIES: { readonly [name: string]: (term: number, last: number) => readonly number[] } = {
	"a vote in the last term": () => [0x83, 4, ...LAST_TERM, 0],
	"a vote in the next term": (term) => [0x83, 4, term + 1, 0],
	"an order to rest": () => [0x83, 0x16, 0, 0],
	"an entry that commits": (term, last) => bodyOf([APPEND_REQUEST, term, last, term, last + 1, 1], entryOf(term)),
	"an empty snapshot": (term, last) => bodyOf([SNAPSHOT_REQUEST, term, 1, last + 100, term, 1], new Uint8Array(1)),
};

/** @returns a datagram as in a cluster without a key, with the right checksum, from one member to another */
function forged(boards: Boards, from: number, to: number, body: readonly number[]): Uint8Array {
	const { clusterHigh, clusterLow } = boards.cluster.state();
	const frame = new Frame(clusterHigh, clusterLow, from, 1, 0);
	const bytes = new Uint8Array(DATAGRAM_BYTES);
	frame.beginTo(bytes, to, 1);
	bytes.set(body, BODY);
	return bytes.slice(0, frame.seal(bytes, BODY + body.length));
}

/** @returns for each kind what it sends to each member */
export function* forgeries(boards: Boards, recorded: readonly Recorded[], term: number, last: number): Generator<Kind> {
	const random = new Random(last);
	for (const [name, alter] of Object.entries(KINDS))
		yield [
			name,
			(id) => {
				const own = recorded.filter(({ receiver }) => receiver === id);
				const any = (all: readonly Recorded[]) => all[random.below(all.length)].bytes;
				return Array.from({ length: DATAGRAMS }, () => alter(any(own), any(recorded), random).slice(0, DATAGRAM_BYTES));
			},
		];
	for (const [name, forge] of Object.entries(FORGERIES))
		yield [
			name,
			(id) => MEMBERS.filter((from) => from !== id).map((from) => forged(boards, from, id, forge(term, last))),
		];
}
