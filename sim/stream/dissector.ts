/** Tells the kinds of datagrams apart. */
import { DATAGRAM_BYTES } from "../../core/limits.ts";
import {
	APPEND_REQUEST,
	FETCH_REQUEST,
	FETCH_RESPONSE,
	Message,
	PRE_VOTE_REQUEST,
	PRE_VOTE_RESPONSE,
	SNAPSHOT_REQUEST,
	TIMEOUT_NOW,
	TRANSFER_VOTE_REQUEST,
	VOTE_REQUEST,
	VOTE_RESPONSE,
} from "../../core/raft/data/messages.ts";
import { Codec } from "../../core/wire/codec.ts";
import { CLIENT_ID, RECEIVER_AT, SENDER_AT, TAG_BYTES } from "../../core/wire/frame.ts";
import type { DatagramKind } from "./stream.ts";

const VOTES = [PRE_VOTE_REQUEST, PRE_VOTE_RESPONSE, VOTE_REQUEST, VOTE_RESPONSE, TRANSFER_VOTE_REQUEST, TIMEOUT_NOW];
const COPIES = [SNAPSHOT_REQUEST, FETCH_REQUEST, FETCH_RESPONSE];

export class Dissector {
	/** The last datagram, if it went from member to member; else its kind is 0. */
	readonly message = new Message(new Uint8Array(DATAGRAM_BYTES));
	private readonly codec = new Codec();

	/** @param bytes a frame that is not sealed */
	kindOf(bytes: Uint8Array): DatagramKind {
		const { message } = this;
		message.kind = 0;
		if (bytes[SENDER_AT] === CLIENT_ID || bytes[RECEIVER_AT] === CLIENT_ID) return "client";
		message.bytes.set(bytes);
		const kind = this.codec.decodeMember(message, bytes.length - TAG_BYTES);
		if (kind === APPEND_REQUEST) return message.length > 0 ? "append" : "heartbeat";
		if (VOTES.includes(kind)) return "vote";
		return COPIES.includes(kind) ? "copy" : "answer";
	}
}
