/** The realistic radio must stay as hard as docs/network.md says, or the figures on that page mean nothing. */
import assert from "node:assert/strict";
import { Boards } from "../../../host/testing/boards.ts";
import { Air, TICK_MS } from "../../../host/testing/esp32/air.ts";
import { Chip } from "../../../host/testing/esp32/chip.ts";
import { REALISTIC } from "../../../host/testing/esp32/timing.ts";
import { tryQuietly } from "../../../host/testing/faults/try-faults.ts";

const program = new URL("../../../examples/pump/main.js", import.meta.url);

/** Two chips without firmware, of which the first sends to the second. */
function pair() {
	const air = Object.assign(new Air(), { timing: REALISTIC });
	const chips = [1, 2].map((number) => Object.assign(new Chip(air, number), { start() {} }));
	for (const chip of chips) chip.boot();
	const [sender, receiver] = chips.map(({ radio }) => radio.natives());
	const state = { heard: 0 };
	sender.espNowOpen(() => {});
	receiver.espNowOpen(() => {
		while (receiver.espNowReceive(new Uint8Array(1470), new Uint8Array(6)) > 0) state.heard++;
	});
	const send = (length = 50) =>
		sender.espNowQueue(Buffer.from(chips[1].mac, "hex"), new Uint8Array(length), length, 0) &&
		sender.espNowSend() === 0;
	const timeUntil = (isDone: () => boolean) => {
		const startMs = air.nowMs;
		while (!isDone() && air.nowMs < startMs + 60_000) air.advance(TICK_MS);
		return air.nowMs - TICK_MS - startMs;
	};
	return { air, radio: chips[0].radio, receiver, send, sender, state, timeUntil };
}

describe("the realistic radio", () => {
	it("joins in 3.9 s, notices a loss after 8 to 9 s, and searches in vain for 2.4 s", () => {
		const { air, radio, timeUntil } = pair();
		const network = { SSID: air.ssid, password: air.password };
		const timeTo = (connection: number) => timeUntil(() => radio.connection === connection);
		radio.connect(network);
		assert.equal(timeTo(500), 3900);
		air.setRouter("");
		assert.ok(Math.abs(timeTo(200) - 8500) <= 500);
		radio.connect(network);
		assert.equal(timeTo(200), 2400);
	});

	it("carries a frame only to a chip that is on the same channel, and does not scan", () => {
		const { air, receiver, send, sender, state } = pair();
		const outcomes = [() => {}, () => receiver.radioScan("x", 1, 120), () => receiver.radioSetChannel(2)].map((act) => {
			act();
			send();
			air.advance(200);
			return sender.espNowSent();
		});
		assert.deepEqual([outcomes, state.heard], [[1, 0, 0], 1]);
	});

	it("takes 16 frames, 12 ms for a full one, and six times as long without an acknowledgement", () => {
		const { receiver, send, sender, state, timeUntil } = pair();
		assert.equal(Array.from({ length: 20 }, () => send(1470)).filter(Boolean).length, 16);
		const burstMs = timeUntil(() => state.heard === 16);
		receiver.radioSetChannel(2);
		send(1470);
		assert.deepEqual([burstMs, timeUntil(() => sender.espNowSent() === 0)], [190, 70]);
	});

	it("spends 26 ms and one of those 16 buffers on each datagram to a dead router", () => {
		const { air, radio, send, sender, timeUntil } = pair();
		radio.connect({ SSID: air.ssid, password: air.password });
		timeUntil(() => radio.connection === 500);
		sender.datagramOpen(7000, () => {});
		air.setRouter("");
		for (let count = 0; count < 15; count++) sender.datagramSend(1, 7000, new Uint8Array(50), 50);
		assert.deepEqual([send(), send(), timeUntil(() => sender.espNowSent() >= 0)], [true, false, 390]);
	});

	it("brings faults of the router into tryFaults, and the simple radio does not", async () => {
		for (const radio of ["simple", "realistic"] as const) {
			const lines: string[] = [];
			const quick = { seeds: 1, faults: 2, extraMs: 0, strict: false, thorough: false };
			await tryQuietly({ program, radio, ...quick, log: (line) => lines.push(line) });
			assert.equal(/the router/.test(lines.join()), radio === "realistic");
		}
	});

	it("explains wrong options", async () => {
		await assert.rejects(Boards.start({ program, radio: "real" as never }), /"simple" or "realistic"/);
		await assert.rejects(Boards.start({ program, spareChannel: 12 }), /spareChannel/);
		await assert.rejects(Boards.start({ program, spareChannel: 6, key: false }), /needs a cluster key/);
	});
});
