/** The drivers' token buckets: they stop a flood and nobody else, and C and TypeScript agree on every datagram. */
import assert from "node:assert/strict";
import { PROOF_MS, Throttle, TOKEN_MS, TOKENS } from "../../../platform/node/drivers/throttle.ts";
import { Random } from "../../../sim/random.ts";
import { describeXs } from "../../xs-tools.ts";
import { cProgram } from "../c-program.ts";

const ATTACKER = 0x0a4d0063;
const MEMBER = 0x0a4d0002;
const PORT = 7000;

type Arrival = readonly [nowMs: number, address: number, port: number, sender: number, isGenuine: boolean];

/** @returns true if the datagram reaches the node */
function arrive(throttle: Throttle, [nowMs, address, port, sender, isGenuine]: Arrival): boolean {
	if (!throttle.admits(address, port, nowMs)) return false;
	throttle.deliver(address, port, sender);
	if (!isGenuine) throttle.charge(nowMs);
	throttle.settle(nowMs);
	return true;
}

/** Sends a forged datagram each millisecond for a second. @returns how many reach the node */
function flood(throttle: Throttle, fromMs: number, address: number, portOf = (_at: number) => PORT): number {
	let passed = 0;
	for (let at = 0; at < 1000; at++) if (arrive(throttle, [fromMs + at, address, portOf(at), 2, false])) passed++;
	return passed;
}

describe("the throttle of drivers", () => {
	it("lets an address send a burst and then one datagram for each token, from whatever ports", () => {
		const throttle = new Throttle();
		assert.ok(Math.abs(flood(throttle, 0, ATTACKER) - TOKENS - 1000 / TOKEN_MS) <= 1);
		assert.equal(
			flood(throttle, 1000, ATTACKER, (at) => 1 + at),
			1000 / TOKEN_MS,
		);
	});

	it("passes only one datagram of a burst, although the node has not judged it yet", () => {
		const throttle = new Throttle();
		flood(throttle, 0, ATTACKER);
		assert.deepEqual(
			[1, 2, 3].map(() => throttle.admits(ATTACKER, PORT, 1100)),
			[true, false, false],
		);
	});

	it("holds back no other address", () => {
		const throttle = new Throttle();
		flood(throttle, 0, ATTACKER);
		for (let other = 1; other < 1000; other++) assert.ok(throttle.admits(ATTACKER + other, PORT, 999));
	});

	it("does not cut off a member whose address is forged, however many clients come", () => {
		const throttle = new Throttle();
		arrive(throttle, [0, MEMBER, PORT, 2, true]);
		for (let port = 1; port <= 100; port++) arrive(throttle, [0, ATTACKER, port, 0, true]);
		flood(throttle, 0, MEMBER, (at) => PORT + (at % 2));
		assert.deepEqual([throttle.admits(MEMBER, PORT, 999), throttle.admits(MEMBER, PORT + 1, 999)], [true, false]);
	});

	it("throttles an attacker who once delivered a genuine datagram", () => {
		const throttle = new Throttle();
		arrive(throttle, [0, ATTACKER, PORT, 2, true]);
		assert.ok(flood(throttle, PROOF_MS, ATTACKER) < 2 * TOKENS);
	});

	describeXs("in C", () => {
		const run = cProgram(["-Iplatform/native", "test/platform/native/throttle-test.c"]);

		it("gives the same verdicts, also when its clock wraps", () => {
			const random = new Random(1);
			const throttle = new Throttle();
			let nowMs = 2 ** 32 - 30_000;
			const arrivals = Array.from({ length: 50_000 }, (): Arrival => {
				nowMs += random.below(4);
				const address = MEMBER + random.below(random.chance(3) ? 50 : 2);
				return [nowMs, address, PORT + random.below(20), random.below(2) * random.below(20), random.chance(10)];
			});
			const verdicts = arrivals.map((arrival) => (arrive(throttle, arrival) ? "1" : "0"));
			assert.ok(verdicts.filter((verdict) => verdict === "0").length > 5000);
			assert.deepEqual(
				run(arrivals.map((arrival) => arrival.map((number) => Number(number) >>> 0).join(" "))),
				verdicts,
			);
		});
	});
});
