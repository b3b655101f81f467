/** Decodes a body of any kind into a sample, for tests. */
import { Message } from "../../../core/raft/data/messages.ts";
import { ClientMessage, isPeerMessage } from "../../../core/wire/client-messages.ts";
import { Codec } from "../../../core/wire/codec.ts";
import { BODY_OFFSET } from "../../../core/wire/frame.ts";
import { LAYOUTS } from "../../../core/wire/schema.ts";
import type { Sample } from "./samples.ts";
import { isRequest } from "./samples.ts";

/** Reads with the decoder for the body's kind. @returns the message, or the reason why it was dropped */
export function readBody(body: Uint8Array): Sample | number {
	const codec = new Codec();
	const bytes = new Uint8Array(BODY_OFFSET + body.length + 4);
	bytes.set(body, BODY_OFFSET);
	const end = BODY_OFFSET + body.length;
	if (isPeerMessage(body[1])) {
		const message = new Message(bytes);
		const kind = codec.decodeMember(message, end);
		if (kind < 0) return kind;
		const strings = LAYOUTS[kind].strings === 1 ? [bytes.slice(message.offset, message.offset + message.length)] : [];
		return sample(kind, message.fields, strings);
	}
	const message = new ClientMessage();
	const kind = isRequest(body[1])
		? codec.decodeRequest(bytes, end, message)
		: codec.decodeResponse(bytes, end, message);
	if (kind < 0) return kind;
	const strings = [bytes.slice(message.offset, message.offset + message.length)];
	if (isRequest(kind)) strings.push(bytes.slice(message.secondOffset, message.secondOffset + message.secondLength));
	return sample(kind, message.fields, strings);
}

function sample(kind: number, fields: Float64Array, strings: Uint8Array[]): Sample {
	return { name: `kind ${kind}`, integers: [...fields.slice(0, LAYOUTS[kind].bits.length)], strings };
}
