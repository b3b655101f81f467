import assert from "node:assert/strict";
import { EventEmitter } from "node:events";
import { mock } from "node:test";
import { type ServerUnaryCall, status } from "@grpc/grpc-js";
import { unary } from "../../../host/gateway/calls.ts";

describe("the time of a call of the gateway", () => {
	beforeEach(() => mock.method(Date, "now", () => 0));
	afterEach(() => mock.restoreAll());

	/** @returns the time limit with which the call is begun, or the code with which it is refused */
	function begin(deadline: number, cancelled = false): Promise<unknown> {
		const call = Object.assign(new EventEmitter(), { cancelled, getDeadline: () => deadline });
		const handler = unary(async (_request, timeoutMs) => ({ timeoutMs }));
		return new Promise((resolve) =>
			handler(call as unknown as ServerUnaryCall<unknown, object>, (error, answer) => resolve(answer ?? error?.code)),
		);
	}

	it("is most of its deadline, and at most ten seconds", async () => {
		const limits = await Promise.all([20, 100, 300, 8000, 60_000, Infinity].map((deadline) => begin(deadline)));
		assert.deepEqual(
			limits,
			[19, 95, 285, 7700, 10_000, 10_000].map((timeoutMs) => ({ timeoutMs })),
		);
	});

	it("does not begin if the deadline has passed or the caller has given up", async () => {
		for (const ended of [begin(0), begin(-5), begin(1000, true)]) assert.equal(await ended, status.DEADLINE_EXCEEDED);
	});
});
