/** The ESP32's firmware of profile F, on simulated chips. */
import assert from "node:assert/strict";
import { PROFILE_F_PARTITION_BYTES } from "../../../core/limits.ts";
import { profileOf } from "../../../platform/node/member/profile.ts";
import { Bench, CLUSTER } from "./bench.ts";

const benchOf = (count: number) => new Bench(count, {}, "F", PROFILE_F_PARTITION_BYTES);

describe("the firmware of an ESP32 of profile F", () => {
	it("makes a cluster with a key, which survives a power cut", () => {
		const bench = benchOf(3).form();
		assert.equal(profileOf(bench.chips[0].flash.bytes).name, "F");
		for (const chip of bench.chips) chip.boot();
		bench.air.advance(10_000);
		assert.deepEqual(bench.roles().sort(), ["leads", "leads", "this leader"]);
	});

	it("refuses to format the partition of profile M, and writes nothing", () => {
		const bench = new Bench(1, {}, "F");
		const [chip] = bench.chips;
		for (const line of ["format new 1 1=192.168.1.11", `join ${CLUSTER} 4`])
			assert.match(bench.type(chip, line), /refused: profile F needs a partition of 3 MiB/);
		assert.equal(chip.flash.programs, 0);
	});

	it("leaves its journal alone under the firmware of profile M", () => {
		const bench = benchOf(1).form();
		const [chip] = bench.chips;
		const before = chip.flash.bytes.slice();
		chip.profile = "M";
		chip.boot();
		assert.match(bench.type(chip, "show", 5000), /answers its status only: GEOMETRY_DIFFERS/);
		assert.equal(Buffer.compare(chip.flash.bytes, before), 0);
	});

	it("sends a recovery by force to a computer, and keeps its node", () => {
		const bench = benchOf(2).form();
		const [chip, other] = bench.chips;
		other.cutPower();
		bench.air.advance(10_000);
		assert.match(bench.type(chip, `recover force ${CLUSTER}`), /refused: profile F is recovered on a computer/);
		assert.match(bench.type(chip, "show"), /running: 1\.1/);
	});
});
