/** Passes the reads of clients to the method `query` of a state machine of one's own. */
import { BAD_REQUEST, DONE } from "../../reasons.ts";
import {
	OPERATION_FOLLOWER_GET,
	OPERATION_GET,
	OPERATION_LOCAL_GET,
	READ_RESPONSE,
} from "../../wire/client-messages.ts";
import { Queries } from "./queries.ts";
import { PAGE_BYTES } from "./responder.ts";

export class OwnQueries extends Queries {
	protected hasOperation(operation: number): boolean {
		const isGet =
			operation === OPERATION_GET || operation === OPERATION_FOLLOWER_GET || operation === OPERATION_LOCAL_GET;
		return isGet && this.machine.query !== undefined;
	}

	protected query(call: number): boolean {
		const { answers, machine } = this;
		const { bytes, firstLengths, offsets } = answers.calls.strings;
		const { page } = answers.responder;
		const written = machine.query?.(bytes, offsets[call], firstLengths[call], page, PAGE_BYTES) ?? -BAD_REQUEST;
		if (written < 0) this.answer(call, -written);
		else {
			answers.begin(call, DONE, machine.revision, READ_RESPONSE);
			answers.end(call, page, 0, written);
		}
		return true;
	}
}
