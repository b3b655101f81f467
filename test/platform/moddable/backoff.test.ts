import assert from "node:assert/strict";
import * as fc from "fast-check";
import { CONNECTED, CONNECTING, IDLE, type Radio, Reconnector } from "../../../platform/moddable/backoff.ts";

/** A radio whose access point answers as the test wants. */
class ScriptedRadio implements Radio {
	connection = IDLE;
	address = "192.168.1.11";
	attempts = 0;
	refuses = false;
	connect(): void {
		if (this.connection !== IDLE) throw new Error("already connecting");
		if (this.refuses) throw new Error("connect failed");
		this.attempts++;
		this.connection = CONNECTING;
	}
	disconnect(): void {
		this.connection = IDLE;
	}
}

describe("Wi-Fi that reconnects forever", () => {
	it("tries at once, pauses for two seconds at most, and never stops", () => {
		const radio = new ScriptedRadio();
		const reconnector = new Reconnector(radio);
		const pauses: number[] = [];
		let now = 0;
		reconnector.step(now);
		for (let i = 0; i < 8; i++) {
			assert.equal(radio.connection, CONNECTING);
			radio.connection = IDLE; // refused by the access point
			const wait = reconnector.step(now);
			pauses.push(wait);
			assert.equal(reconnector.step(now + wait - 1), 1, "no attempt before the pause is over");
			now += wait;
			reconnector.step(now);
		}
		assert.deepEqual(pauses, [1000, 2000, 2000, 2000, 2000, 2000, 2000, 2000]);
		assert.equal(radio.attempts, 9);
	});

	it("ends an attempt that hangs for half a minute, and tries again", () => {
		const radio = new ScriptedRadio();
		const reconnector = new Reconnector(radio);
		assert.equal(reconnector.step(0), 30_000);
		radio.connection = 400; // associated, but without an address
		assert.equal(reconnector.step(29_999), 1);
		assert.equal(reconnector.step(30_000), 1000);
		assert.equal(radio.connection, IDLE, "disconnected from the access point that gave no address");
		reconnector.step(31_000);
		assert.equal(radio.attempts, 2);
	});

	it("begins with a short pause again after it lost a joined network", () => {
		const radio = new ScriptedRadio();
		const reconnector = new Reconnector(radio);
		reconnector.step(0);
		radio.connection = CONNECTED;
		reconnector.step(500);
		assert.equal(reconnector.isJoined, true);
		radio.connection = IDLE;
		assert.equal(reconnector.step(90_000), 1000);
		assert.equal(reconnector.isJoined, false);
		assert.equal(reconnector.losses, 1);
		reconnector.step(91_000);
		assert.equal(radio.attempts, 2);
	});

	it("joins again when it has lost its address, although the SDK says nothing", () => {
		for (const address of ["", "0.0.0.0", "fe80::1"]) {
			const radio = new ScriptedRadio();
			const reconnector = new Reconnector(radio);
			radio.connection = CONNECTED;
			const waitMs = reconnector.step(0);
			radio.address = address;
			reconnector.step(waitMs + reconnector.step(waitMs));
			assert.deepEqual([reconnector.losses, radio.attempts], [1, 1]);
		}
	});

	it("counts a refusal by the radio as a failed attempt", () => {
		const radio = new ScriptedRadio();
		radio.refuses = true;
		const reconnector = new Reconnector(radio);
		assert.equal(reconnector.step(0), 1000);
		assert.equal(reconnector.step(1000), 2000);
		radio.refuses = false;
		reconnector.step(3000);
		assert.equal(radio.attempts, 1);
	});

	it("joins a network within 33 seconds after it returns, whatever happened before", async () => {
		await fc.assert(
			fc.property(fc.array(fc.tuple(fc.constantFrom(IDLE, CONNECTING, 400, CONNECTED), fc.nat(40_000))), (history) => {
				const radio = new ScriptedRadio();
				const reconnector = new Reconnector(radio);
				let now = 0;
				for (const [connection, later] of history) {
					reconnector.step(now);
					now += later;
					radio.connection = connection;
				}
				// From now on the access point accepts every attempt.
				const attempts = radio.attempts;
				if (radio.connection !== CONNECTED) {
					const end = now + 33_000;
					while (now < end && radio.attempts === attempts) {
						const wait = reconnector.step(now);
						assert.ok(wait >= 1 && wait <= 30_000);
						if (radio.attempts === attempts) now += wait;
					}
					assert.ok(radio.attempts > attempts, "asked again");
					radio.connection = CONNECTED;
				}
				reconnector.step(now);
				assert.equal(reconnector.isJoined, true);
				assert.equal(reconnector.failures, 0);
			}),
		);
	});
});
