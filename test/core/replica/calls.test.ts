import assert from "node:assert/strict";
import { NO_CALL } from "../../../core/raft/data/proposals.ts";
import { Calls } from "../../../core/replica/calls/calls.ts";
import {
	ClientMessage,
	NONCE_HIGH,
	NONCE_LOW,
	OPERATION_GET,
	OPERATION_WRITE,
	REQUEST_NUMBER,
	REQUEST_OPERATION,
} from "../../../core/wire/client-messages.ts";
import { Random } from "../../../sim/random.ts";

describe("the calls under way", () => {
	it("are found by nonce and number exactly while they are open, also if they share a bucket", () => {
		const random = new Random(1);
		const calls = new Calls(12, 2, 1, 8);
		const open = new Map<string, number>();
		const pick = () => [0, 1, 0x10000, 0xffffffff][random.below(4)];
		for (let step = 0; step < 5000; step++) {
			const [high, low, request] = [random.below(2), pick(), pick()];
			const name = `${high} ${low} ${request}`;
			const found = calls.find(high, low, request);
			assert.equal(found, open.get(name) ?? NO_CALL, `step ${step}`);
			if (found === NO_CALL) {
				const isRead = random.chance(200);
				const { fields } = new ClientMessage();
				fields[REQUEST_OPERATION] = isRead ? OPERATION_GET : OPERATION_WRITE;
				fields[NONCE_HIGH] = high;
				fields[NONCE_LOW] = low;
				fields[REQUEST_NUMBER] = request;
				const call = calls.open(isRead, fields, 1, 1);
				if (call !== NO_CALL) open.set(name, call);
				continue;
			}
			calls.close(found);
			open.delete(name);
			// A call of the node itself takes the row, with the client's numbers still in it.
			const own = calls.openLocal(OPERATION_WRITE);
			assert.equal(calls.find(high, low, request), NO_CALL, `step ${step}`);
			if (own !== NO_CALL) calls.close(own);
		}
	});
});
