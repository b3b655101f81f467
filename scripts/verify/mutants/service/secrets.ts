/** Mistakes with the cluster's key. They are not in the list of pitfalls: numbers from 155 on. */
import type { Mutant } from "../mutant.ts";

export const SECRET_MUTANTS: readonly Mutant[] = [
	{
		id: "155",
		name: "a node takes a frame again",
		oracle: "S5",
		why: "a recorded order of a leader is followed twice",
		edits: [{ in: "SealedNetwork.receive", find: "step <= 0 && !sessions.isFresh(row, sequence)", replace: "false" }],
	},
	{
		id: "155b",
		name: "the window moves before the tag is checked",
		oracle: "L",
		why: "one forged number shuts out all frames of a member",
		edits: [
			{
				in: "SealedNetwork.receive",
				find: "if (step <= 0 && !sessions.isFresh(row, sequence)) return this.drop(DROP_REPLAY);",
				replace: `
					if (step <= 0 && !sessions.isFresh(row, sequence)) return this.drop(DROP_REPLAY);
					if (step > 0) sessions.note(row, sequence);
				`,
			},
		],
	},
	{
		id: "155c",
		name: "a node takes a frame with a wrong tag",
		oracle: "S5",
		why: "anyone can write such a frame",
		edits: [
			{
				in: "SealedNetwork.receive",
				find: "!cipher.open(table, key, buffer, ASSOCIATED_BYTES, NONCE_AT, HEAD_BYTES, text, BODY_OFFSET)",
				replace:
					"!cipher.open(table, key, buffer, ASSOCIATED_BYTES, NONCE_AT, HEAD_BYTES, text, BODY_OFFSET) && text === 0",
			},
		],
	},
	{
		id: "155d",
		name: "two frames of a session have the same nonce",
		oracle: "S5",
		why: "an attacker who hears both can read and forge (RFC 3610 §5)",
		edits: [{ in: "SealedNetwork.send", find: "++table[head + LAST_DIGIT] === 256", replace: "false" }],
	},
	{
		id: "155e",
		name: "the nonces of a handshake begin again after a restart",
		oracle: "S5",
		why: "on a board whose random numbers repeat, a session of an earlier boot comes back with its keys",
		edits: [
			{
				in: "Handshake.prepareNonce",
				find: "view.setUint32(OWN_AT, this.self.bootEpoch)",
				replace: "view.setUint32(OWN_AT, 0)",
			},
		],
	},
	{
		id: "155f",
		name: "a node confirms a session without its own nonce",
		oracle: "L",
		why: "a copied handshake replaces a session that works",
		edits: [
			{
				in: "Handshake.receive",
				find: "(flags[row] & HAS_NONCE) === 0 || !repeats",
				replace: "(flags[row] & HAS_NONCE) === 0 && !repeats",
			},
		],
	},
	{
		id: "155g",
		name: "the nonce of a handshake counts again",
		oracle: "L",
		why: "a copied confirmation begins the session again, and its frames count again",
		edits: [
			{
				in: "Handshake.receive",
				find: "flags[row] &= ~(HAS_NONCE | IS_RENEWING)",
				replace: "flags[row] &= ~IS_RENEWING",
			},
		],
	},
	{
		id: "155h",
		name: "a node that only says HELLO keeps a session that the other node does not have",
		oracle: "L",
		why: "seed 21 with a key: a follower never hears its leader again",
		edits: [
			{
				in: "SealedNetwork.sendHello",
				find: "(sessions.flags[row] & IS_CONFIRMED) === 0",
				replace: "(sessions.flags[row] & HAS_SESSION) === 0",
			},
		],
	},
	{
		id: "155i",
		name: "key id 0 stands for the free place of a second key",
		oracle: "L",
		why: "a frame without a key is checked with no key",
		edits: [{ in: "secure/Keys.find", find: "if (id === 0) return NO_KEY;", replace: "" }],
	},
	{
		id: "155j",
		name: "a session outlives its key",
		oracle: "S5",
		why: "after a rotation, the holder of the old key still takes part",
		edits: [
			{
				in: "SealedNetwork.setKeys",
				find: "keys.find(sessions.table[row * ROW + OUTGOING + 1]) === NO_KEY",
				replace: "false",
			},
		],
	},
	{
		id: "155k",
		name: "an operator can remove the key in use",
		oracle: "L",
		why: "the member is left without a key, or with one that nobody uses",
		edits: [
			{ in: "secretsAfter", find: "index === 0 ? null : index < 0 ? secrets : [secrets[0]]", replace: "[secrets[0]]" },
		],
	},
	{
		id: "155l",
		name: "a session that has ended still counts as new",
		oracle: "L",
		why: "the first vote request after a rotation opens no session, and the election is lost",
		edits: [
			{ in: "secure/Sessions.end", find: "HAS_SESSION | IS_CONFIRMED | IS_NEW", replace: "HAS_SESSION | IS_CONFIRMED" },
		],
	},
	{
		id: "155m",
		name: "a node that retires a key greets nobody",
		oracle: "L",
		why: "the others go on with sessions that it has ended",
		edits: [{ in: "Requests.changeKeys", find: "fields[REQUEST_LIMIT] !== KEYS_REMOVE", replace: "true" }],
	},
	{
		id: "155n",
		name: "a node leaves a session unconfirmed until it needs it",
		oracle: "L",
		why: "two followers keep different sessions, and their next election is lost",
		edits: [
			{
				in: "Hello.upkeep",
				find: "network.lacksSession?.(slots.ids[slot], slots.incarnations[slot])",
				replace: "false",
			},
		],
	},
	{
		id: "156",
		name: "a ticket of an earlier boot counts",
		oracle: "S5",
		why: "a recorded request is served again after a restart",
		edits: [
			{
				in: "Visitors.receive",
				find: "buffer[BODY_OFFSET] !== self.id || boot !== (self.bootEpoch & 0xffff)",
				replace: "boot < 0",
			},
		],
	},
	{
		id: "156b",
		name: "a ticket counts although its row has a later one",
		oracle: "S5",
		why: "a recorded request is served again when the node has forgotten its client",
		edits: [{ in: "Visitors.receive", find: "number < places[row]", replace: "false" }],
	},
	{
		id: "156c",
		name: "a request counts twice",
		oracle: "S5",
		why: "a recorded order to hand over leadership works as often as an attacker likes",
		edits: [
			{
				in: "Visitors.receive",
				find: "age >= WINDOW || (age >= 0 && (frames[recent] & (1 << age)) !== 0)",
				replace: "false",
			},
		],
	},
	{
		id: "156d",
		name: "two clients get the same ticket",
		oracle: "S5",
		why: "with one key they use the same nonces",
		edits: [
			{ in: "Visitors.sendTicket", find: "const number = ++this.issued;", replace: "const number = this.issued + 1;" },
		],
	},
	{
		id: "156e",
		name: "a client takes a ticket that answers another datagram",
		oracle: "S5",
		why: "an attacker gives two clients the same ticket",
		edits: [
			{
				in: "ClientSeal.open",
				find: "!cipher.equals(buffer, BODY_OFFSET, echoes, echo, echoBytes)",
				replace: "false",
			},
		],
	},
	{
		id: "156f",
		name: "a node answers a frame that is shorter than the answer",
		oracle: "B",
		why: "an attacker who forges the source makes the node send more than he does",
		edits: [{ in: "Visitors.receive", find: "length < TICKET_FRAME_BYTES", replace: "false" }],
	},
	{
		id: "157",
		name: "the rights of a watch are not looked at",
		oracle: "S5",
		why: "a client sees keys that it may not read",
		edits: [
			{
				in: "Guard.allowsRead",
				find: "this.isWithin(offset, length, secondOffset, this.endLength(secondOffset, secondLength))",
				replace: "true",
			},
		],
	},
	{
		id: "157b",
		name: "the last byte of a prefix is not compared",
		oracle: "S5",
		why: "a client of door/ uses the keys of doors",
		edits: [
			{
				in: "Guard.isWithin",
				find: "compare(request, offset, prefixLength, bytes, prefixAt, prefixLength) !== 0",
				replace: "compare(request, offset, prefixLength - 1, bytes, prefixAt, prefixLength - 1) !== 0",
			},
		],
	},
	{
		id: "157c",
		name: "a range may end anywhere",
		oracle: "S5",
		why: "it begins within the client's prefix and reads all keys behind it",
		edits: [{ in: "Guard.isWithin", find: "if (endLength === OPEN) return false;", replace: "return true;" }],
	},
	{
		id: "157h",
		name: "a range that ends with a single zero byte counts as one with an end",
		oracle: "S5",
		why: "it has none, so it reads all keys behind the client's prefix",
		edits: [
			{
				in: "Guard.allowsRead",
				find: "this.endLength(secondOffset, secondLength) || OPEN",
				replace: "secondLength || OPEN",
			},
		],
	},
	{
		id: "157d",
		name: "a transaction may compare without the right to read",
		oracle: "S5",
		why: "its answer tells whether a key has a value",
		edits: [{ in: "Guard.allowsProgram", find: "comparisons > 0 && (rights & MAY_READ) === 0", replace: "false" }],
	},
	{
		id: "157e",
		name: "a client that may write can change its own rights",
		oracle: "S5",
		why: "they are keys of the store",
		edits: [
			{
				in: "Guard.mayChange",
				find: "!isUserKey(this.request, offset, length)",
				replace: "true",
			},
		],
	},
	{
		id: "157f",
		name: "a client can end any lease",
		oracle: "S5",
		why: "that deletes keys which it may not write",
		edits: [
			{
				in: "Guard.ownsLease",
				find: "compare(bytes, view.found.keyOffset, length, bytes, prefixAt, prefixLength) !== 0",
				replace: "false",
			},
		],
	},
	{
		id: "157g",
		name: "a client's old key works until the node restarts",
		oracle: "S5",
		why: "it was ended because someone else has it",
		edits: [
			{
				in: "Keys.ofUser",
				find: "isSame && compare(userKey, SALT_AT, SALT_BYTES, directory.bytes, salt, SALT_BYTES) === 0",
				replace: "isSame",
			},
		],
	},
	{
		id: "157k",
		name: "a frame with integrity only is taken with any tag",
		oracle: "S4",
		why: "anyone can forge it",
		edits: [{ in: "HmacSeal.open", find: "!cipher.equals(bytes, end, room, 0, SEAL_TAG_BYTES)", replace: "false" }],
	},
	{
		id: "157i",
		name: "a dropped datagram costs its sender nothing",
		oracle: "B",
		why: "a flood reaches the node whole",
		edits: [{ in: "SealedNetwork.drop", find: "this.network.unproven?.();", replace: "" }],
	},
	{
		id: "157j",
		name: "a copied handshake proves its sender",
		oracle: "B",
		why: "he is not throttled then",
		edits: [{ in: "SealedNetwork.receiveOther", find: "this.handshake.made === made", replace: "false" }],
	},
];
