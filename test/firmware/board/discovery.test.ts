/** The mDNS of a board, judged by the codec of dns-packet. */
import assert from "node:assert/strict";
import { decode, encode } from "dns-packet";
import { MDNS_GROUP, MDNS_PORT } from "../../../host/testing/esp32/radio.ts";
import { Random } from "../../../sim/random.ts";
import { Bench, CLUSTER, COMPUTER } from "./bench.ts";

const SERVICE = "_balsa._udp.local";
const INSTANCE = `1-${CLUSTER}.${SERVICE}`;
const HOST = "balsa-240ac4000001.local";
const QUERY = encode({ id: 77, questions: [{ name: SERVICE, type: "PTR" }] });
const FORGED = encode({
	type: "response",
	answers: [{ name: INSTANCE, type: "SRV", data: { port: 7000, target: HOST } }],
});
const ONE_SHOT = 40_000;

/** @returns the boards' responses in the next milliseconds */
function ask({ air, heard }: Bench, bytes: Uint8Array, fromPort = ONE_SHOT, milliseconds = 120) {
	air.send({ from: COMPUTER, fromPort, to: MDNS_GROUP, toPort: MDNS_PORT, bytes });
	heard.length = 0;
	air.advance(milliseconds);
	const destination = fromPort === MDNS_PORT ? MDNS_GROUP : COMPUTER;
	return heard
		.filter(({ to, toPort }) => to === destination && toPort === fromPort)
		.map((one) => decode(Buffer.from(one.bytes)));
}

describe("the mDNS of an ESP32", () => {
	it("answers a one-shot query with its id, its question, and records that are not for a cache", () => {
		const [{ answers, id, questions }] = ask(new Bench(1).form(), QUERY);
		const each = { class: "IN", ttl: 10, flush: false };
		assert.deepEqual([id, questions], [77, decode(QUERY).questions]);
		assert.deepEqual(answers, [
			{ ...each, name: SERVICE, type: "PTR", data: INSTANCE },
			{ ...each, name: INSTANCE, type: "SRV", data: { priority: 0, weight: 0, port: 7000, target: HOST } },
			{ ...each, name: INSTANCE, type: "TXT", data: [Buffer.from("txtvers=1")] },
			{ ...each, name: HOST, type: "A", data: "192.168.1.11" },
		]);
	});

	it("answers for its own names only, also in a compressed second question", () => {
		const bench = new Bench(2).form();
		const count = (name: string, type: "A" | "SRV") => ask(bench, encode({ questions: [{ name, type }] })).length;
		assert.deepEqual(
			[count(HOST, "A"), count(INSTANCE, "SRV"), count(SERVICE, "A"), count("balsa.local", "A")],
			[1, 1, 0, 0],
		);
		const first = encode({ questions: [{ name: "_ipp._UDP.local", type: "PTR" }] }).fill(2, 5, 6);
		assert.equal(ask(bench, Buffer.concat([first, Buffer.from("\x06_balsa\xc0\x11\0\x0c\0\x01", "latin1")])).length, 2);
	});

	it("multicasts once a second at most, and never in a quiet network", () => {
		const bench = new Bench(1).form();
		assert.equal(ask(bench, FORGED, MDNS_PORT, 60_000).length, 0);
		assert.equal(Array.from({ length: 25 }, () => ask(bench, QUERY, MDNS_PORT, 100)).flat().length, 3);
	});

	it("announces a new address twice, a second apart", () => {
		const { air, chips, heard } = new Bench(1).form();
		const times: number[] = [];
		heard.length = 0;
		chips[0].boot();
		for (let step = 0; step < 500; step++) {
			air.advance(20);
			if (heard.splice(0).some(({ to, bytes }) => to === MDNS_GROUP && bytes[2] >= 0x80)) times.push(air.nowMs);
		}
		assert.deepEqual([times.length, times[1] - times[0]], [2, 1000]);
	});

	it("says that its host has no address of IPv6", () => {
		const bench = new Bench(1).form();
		for (const port of [ONE_SHOT, MDNS_PORT]) {
			const [{ additionals }] = ask(bench, encode({ questions: [{ name: HOST, type: "AAAA" }] }), port);
			const denials = additionals?.map((record) => record.type === "NSEC" && [record.name, record.data]);
			assert.deepEqual(denials, [[HOST, { nextDomain: HOST, rrtypes: ["A"] }]]);
		}
	});

	it("is silent if the asker knows the board for a minute more", () => {
		const bench = new Bench(1).form();
		const known = (data: string, ttl: number) => ({ name: SERVICE, type: "PTR" as const, data, ttl });
		const other = known(`2-${CLUSTER}.${SERVICE}`, 120);
		const count = (...answers: (typeof other)[]) =>
			ask(bench, encode({ questions: [{ name: SERVICE, type: "PTR" }], answers }), MDNS_PORT, 1500).length;
		assert.deepEqual([count(other), count(other, known(INSTANCE, 60)), count(known(INSTANCE, 59))], [1, 0, 1]);
	});

	it("waits a random time before it answers for the service, and none for its own name", () => {
		const bench = new Bench(1).form();
		const delayMs = (query: Uint8Array) => {
			bench.air.advance(2000);
			let waitedMs = 20;
			for (ask(bench, query, MDNS_PORT, 20); !bench.heard.some(({ from }) => from !== COMPUTER); waitedMs += 20) {
				assert.ok(waitedMs < 1000, "no answer");
				bench.air.advance(20);
			}
			return waitedMs;
		};
		const stepMs = delayMs(encode({ questions: [{ name: HOST, type: "A" }] }));
		const delays = new Set(Array.from({ length: 30 }, () => delayMs(QUERY) - stepMs));
		assert.ok(stepMs <= 40 && delays.size > 2 && [...delays].every((ms) => ms >= 20 && ms <= 120), [...delays].join());
	});

	it("lets boards find each other when all of them have new addresses", () => {
		const bench = new Bench(5).form();
		bench.air.subnet = "10.0.0";
		// The announcements are lost, so the boards must ask.
		bench.air.isolates = true;
		for (const chip of bench.chips) chip.boot();
		bench.air.advance(3000);
		bench.air.isolates = false;
		bench.air.advance(20_000);
		assert.deepEqual(bench.roles().sort(), ["leads", "leads", "leads", "leads", "this leader"]);
	});

	it("moves no address for forged responses, and survives damaged datagrams and loops of pointers", () => {
		const bench = new Bench(2).form();
		const random = new Random(1);
		ask(bench, Buffer.concat([QUERY.subarray(0, 12), Buffer.from([0xc0, 12, 0, 12, 0, 1])]));
		for (let round = 0; round < 2000; round++) {
			const bytes = Buffer.from(round % 2 === 0 ? QUERY : FORGED);
			for (let left = random.below(4); left > 0; left--) bytes[random.below(bytes.length)] = random.next();
			ask(bench, bytes.subarray(0, random.below(4 * bytes.length)));
		}
		for (const chip of bench.chips) assert.match(bench.type(chip, "show"), /(leads|this leader).*addresses moved 0/);
	});
});
