/** The SNTP client against answers that are written by the layout of RFC 4330 §4. */
import assert from "node:assert/strict";
import { Sntp } from "../../application/time/sntp.ts";

/** @returns what the client makes of an answer with this head and this transmit timestamp, or "" */
function answered(head: string, transmit: string, { echoes = true, afterMs = 50 } = {}): string {
	const answer = Buffer.from(head.padEnd(80, "0") + transmit, "hex");
	let hasCome = false;
	const socket = {
		send(_: string, { buffer }: DataView) {
			assert.equal(Buffer.from(buffer).toString("hex"), `${"23".padEnd(80, "0")}f234567900000000`);
			if (echoes) Buffer.from(buffer).copy(answer, 24, 40);
			return true;
		},
		receive: ({ buffer }: DataView) => hasCome && answer.copy(new Uint8Array(buffer)) > 0,
	};
	const sntp = new Sntp(socket, { random32: () => 0xf2345678 });
	sntp.step("time.test", 0);
	hasCome = true;
	const utcMs = sntp.step("time.test", afterMs);
	return utcMs === 0 ? "" : new Date(utcMs).toISOString();
}

describe("the SNTP client", () => {
	const GOOD = "ed00378080000000";

	it("reads the time, also after 2036 and 2038", () => {
		assert.equal(answered("2402", GOOD), "2026-01-01T00:00:00.500Z");
		assert.equal(answered("5c0f", "0000000100000000"), "2036-02-07T06:28:17.000Z");
		assert.equal(answered("2401", "03aa7e8000000000"), "2038-01-19T03:14:08.000Z");
	});

	it("ignores a server that does not know the time", () => {
		for (const head of ["e402", "2400", "2410", "2302"]) assert.equal(answered(head, GOOD), "", head);
		// Zero would be read as 2036. The second one is in 1970.
		for (const time of ["0000000000000000", "83aa7f0000000000"]) assert.equal(answered("2402", time), "", time);
	});

	it("ignores an answer to another request, and one that has waited long", () => {
		assert.equal(answered("2402", GOOD, { echoes: false }), "");
		assert.equal(answered("2402", GOOD, { afterMs: 6000 }), "");
	});

	it("backs off from the moment at which the board has a network", () => {
		const seconds: number[] = [];
		let nowMs = 0;
		const send = () => nowMs >= 10_000 && seconds.push(nowMs / 1000) > 0;
		const sntp = new Sntp({ send, receive: () => false }, { random32: () => 1 });
		for (; nowMs < 400_000; nowMs = sntp.dueMs) sntp.step("time.test", nowMs);
		assert.deepEqual(seconds, [10, 25, 55, 115, 235, 355]);
	});

	for (const [code, requests] of Object.entries({ DENY: 13, RSTR: 13, RATE: 13, INIT: 723 }))
		it(`asks ${requests} times in the first day if the server answers with the kiss code ${code}`, () => {
			let count = 0;
			const receive = ({ buffer }: DataView) => {
				const bytes = Buffer.from(buffer);
				bytes.copy(bytes, 24, 40, 48);
				bytes.writeUInt16BE(0xe400);
				return bytes.write(code, 12) > 0;
			};
			const sntp = new Sntp({ send: () => ++count > 0, receive }, { random32: () => 1 });
			for (let nowMs = 0; nowMs < 86_400_000; nowMs = sntp.dueMs) sntp.step("time.test", nowMs);
			assert.equal(count, requests);
		});
});
