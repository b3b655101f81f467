/** Writes a client's calls into datagrams and reads responses from them, in buffers that are created once. */
import { assert } from "../assert.ts";
import { writeIntegers } from "../bytes.ts";
import { Command, REGISTER, REVOKE } from "../command.ts";
import { APPEND_OVERHEAD_BYTES, DATAGRAM_BYTES } from "../limits.ts";
import { OPENING_BYTES, writeOpening } from "../opening.ts";
import { isUsersEnd, mayReachUsers, WITHOUT_USERS } from "../user-keys.ts";
import {
	ClientMessage,
	isLeaseOperation,
	NONCE_HIGH,
	NONCE_LOW,
	OPERATION_REGISTER,
	READ_REQUEST_FLAGS,
	READ_REQUEST_NOT_BEFORE,
	READ_REQUEST_REVISION,
	REQUEST,
	REQUEST_BYTES,
	REQUEST_LIMIT,
	REQUEST_NUMBER,
	REQUEST_OPERATION,
	requestKind,
} from "../wire/client-messages.ts";
import { Codec } from "../wire/codec.ts";
import { ACCEPTED, DROP_RECEIVER } from "../wire/drops.ts";
import { CLIENT_ID, Frame } from "../wire/frame.ts";
import { type Call, FENCED } from "./call.ts";
import { COMMAND_OVERHEAD_BYTES } from "./limits.ts";
import type { Session } from "./session.ts";

/** A fence revokes this lease, which no cluster has. So its reply, LEASE_NOT_FOUND, shows that the write had no effect. */
const UNUSED_LEASE = 0xffff_ffff_ffff;

/**
 * Adds WITHOUT_USERS to a read's flags, so that it sees the records of users only if it asks for exactly their range.
 */
function flagsOf({ bytes, firstLength, flags, operation, secondLength }: Call): number {
	const mayReach = !isLeaseOperation(operation) && mayReachUsers(bytes, 0, firstLength);
	return mayReach && !isUsersEnd(bytes, firstLength, secondLength) ? flags | WITHOUT_USERS : flags;
}

export class Datagrams {
	/** The datagram to send. `write` returns its length. */
	readonly datagram = new Uint8Array(DATAGRAM_BYTES);
	/** The response that `read` decoded last. */
	readonly response = new ClientMessage();
	/** The frame, with its count of dropped datagrams. */
	readonly frame: Frame;
	/** It has only constant tables, so a client on a member's board replaces it with that of the node. */
	codec = new Codec();
	private readonly request = new ClientMessage();
	private readonly command = new Command();
	private readonly commandBytes: Uint8Array;
	private readonly nonceHigh: number;
	private readonly nonceLow: number;
	/** True for a client of unformatted nodes, which have cluster 0 and no id. */
	private readonly isClusterless: boolean;

	constructor(clusterHigh: number, clusterLow: number, nonceHigh: number, nonceLow: number, requestBytes: number) {
		assert(
			APPEND_OVERHEAD_BYTES + COMMAND_OVERHEAD_BYTES + requestBytes <= DATAGRAM_BYTES,
			"the largest request does not fit a datagram",
		);
		this.frame = new Frame(clusterHigh, clusterLow, CLIENT_ID, 0, 0);
		this.commandBytes = new Uint8Array(COMMAND_OVERHEAD_BYTES + requestBytes);
		this.nonceHigh = nonceHigh;
		this.nonceLow = nonceLow;
		this.isClusterless = clusterHigh === 0 && clusterLow === 0;
	}

	/**
	 * Encodes the call's datagram. Attempts differ only in the receiver, the position and the page size.
	 * @param position of a write in the window of writes in flight; 0 for other calls
	 * @param receiver id of the member that is asked, in any incarnation
	 * @param pageBytes the most bytes of a page in the answer, 0 for no limit
	 * @returns the length of the datagram in bytes
	 */
	write(call: Call, session: Session, position: number, receiver: number, pageBytes: number): number {
		this.frame.beginTo(this.datagram, this.isClusterless ? CLIENT_ID : receiver, 0);
		const request = this.request;
		request.fields[0] = requestKind(call.operation);
		request.fields[NONCE_HIGH] = this.nonceHigh;
		request.fields[NONCE_LOW] = this.nonceLow;
		request.fields[REQUEST_NUMBER] = call.request;
		request.fields[REQUEST_OPERATION] = call.operation;
		request.fields[REQUEST_LIMIT] = call.limit;
		request.fields[REQUEST_BYTES] = pageBytes;
		request.fields[READ_REQUEST_NOT_BEFORE] = call.notBefore;
		request.fields[READ_REQUEST_REVISION] = call.atRevision;
		request.fields[READ_REQUEST_FLAGS] = call.command === 0 ? flagsOf(call) : 0;
		// A command for a state machine other than the store is already encoded in the call's bytes (commands.ts).
		const isCommand = call.command !== 0;
		const first = isCommand ? this.commandBytes : call.bytes;
		const firstLength = isCommand ? this.writeCommand(call, session, position) : call.firstLength;
		const hasOffer = call.atRevision > 0 && call.isProposal;
		let secondLength = isCommand ? 0 : call.secondLength;
		if (hasOffer)
			secondLength = writeIntegers(this.commandBytes, 0, COMMAND_OVERHEAD_BYTES, request.row, READ_REQUEST_REVISION, 1);
		const end = this.codec.encodeRequest(
			this.datagram,
			request,
			first,
			0,
			firstLength,
			hasOffer ? this.commandBytes : call.bytes,
			hasOffer ? 0 : call.firstLength,
			secondLength,
		);
		assert(end >= 0, "a request does not fit its datagram");
		return this.frame.seal(this.datagram, end);
	}

	/**
	 * Encodes a question about a node that is not a call of its own.
	 * @returns bytes of the datagram
	 */
	writeAboutNode(number: number, receiver: number, operation: number, limit: number): number {
		const { datagram, request } = this;
		const fields = request.fields;
		this.frame.beginTo(datagram, this.isClusterless ? CLIENT_ID : receiver, 0);
		fields[0] = REQUEST;
		fields[NONCE_HIGH] = this.nonceHigh;
		fields[NONCE_LOW] = this.nonceLow;
		fields[REQUEST_NUMBER] = number;
		fields[REQUEST_OPERATION] = operation;
		fields[REQUEST_LIMIT] = limit;
		fields[REQUEST_BYTES] = 0;
		const end = this.codec.encodeRequest(datagram, request, this.commandBytes, 0, 0, this.commandBytes, 0, 0);
		return this.frame.seal(datagram, end);
	}

	/**
	 * Writes the command of a write, or the registration that must come first.
	 * @returns its length in bytes
	 */
	private writeCommand(call: Call, session: Session, position: number): number {
		const command = this.command;
		command.operation = call.operation === OPERATION_REGISTER ? REGISTER : call.command;
		command.nonceHigh = this.nonceHigh;
		command.nonceLow = session.nonceLow;
		command.session = call.session;
		command.sequence = call.sequence;
		command.number = call.expected;
		command.keyOffset = 0;
		command.keyLength = call.firstLength;
		command.valueOffset = call.firstLength;
		command.valueLength = call.secondLength;
		if ((call.flags & FENCED) !== 0) {
			command.operation = REVOKE;
			command.number = UNUSED_LEASE;
			command.keyLength = command.valueLength = 0;
		}
		this.commandBytes[0] = position;
		let start = position === 0 ? 0 : 1;
		if (session.offer !== 0) {
			writeOpening(this.commandBytes, this.nonceHigh, session.nonceLow);
			start = OPENING_BYTES;
		}
		const length = command.write(this.commandBytes, start, this.commandBytes.length, call.bytes, call.bytes);
		assert(length >= 0, "a command does not fit its buffer");
		return length;
	}

	/**
	 * Reads `bytes[0, length)` into `response`, and the sender's id into `frame.sender`.
	 * @returns RESPONSE, READ_RESPONSE, STATUS_RESPONSE, or the reason of the drop, which is counted
	 */
	read(bytes: Uint8Array, length: number): number {
		const checked = this.frame.check(bytes, length);
		if (checked !== ACCEPTED) return checked;
		const kind = this.codec.decodeResponse(bytes, this.frame.bodyEnd, this.response);
		if (kind < 0) return this.frame.drop(kind);
		const fields = this.response.fields;
		if (fields[NONCE_HIGH] !== this.nonceHigh || fields[NONCE_LOW] !== this.nonceLow)
			return this.frame.drop(DROP_RECEIVER);
		return kind;
	}
}
