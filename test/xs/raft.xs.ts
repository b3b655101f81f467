/** Consensus inside XS: the same messages as on V8, and no allocation in steady state. */
import {
	CHUNK_BYTES_ALLOCATED,
	COLLECTIONS,
	counter,
	microseconds,
	print,
	SLOTS_ALLOCATED,
} from "../../platform/qemu/board";
import { Circle, DIGEST_OF_RUN } from "../core/raft/circle.ts";
import { describe, equal, it, ok } from "./harness.ts";

const circle = new Circle();
circle.run();

describe("five bare nodes", () => {
	it("allocate nothing per message, entry, read or tick", () => {
		const slots = counter(SLOTS_ALLOCATED);
		const chunkBytes = counter(CHUNK_BYTES_ALLOCATED);
		const collections = counter(COLLECTIONS);
		circle.run();
		const slotsTaken = counter(SLOTS_ALLOCATED) - slots;
		const chunkBytesTaken = counter(CHUNK_BYTES_ALLOCATED) - chunkBytes;
		equal(slotsTaken, 0, "slots");
		equal(chunkBytesTaken, 0, "chunk bytes");
		equal(counter(COLLECTIONS) - collections, 0, "collections");
	});

	it("exchange the same messages as on V8", () => {
		const fresh = new Circle();
		fresh.run();
		fresh.run();
		ok(fresh.isLevel());
		equal(fresh.digest, DIGEST_OF_RUN);
	});

	it("print how long an entry takes", () => {
		for (const depth of [1, 16]) {
			const start = microseconds();
			for (let i = 0; i < 256; i += depth) circle.cluster.commit(depth);
			print(`depth ${depth}: ${Math.round((microseconds() - start) / 0.256)} ns an entry over five nodes`);
		}
	});
});
