import assert from "node:assert/strict";
import { checkedLine, checkedWords } from "../../../firmware/board/serial/checked-line.ts";
import { Bench, CLUSTER, KEY } from "./bench.ts";

const OTHER = "0123456789abcdef";
const prepare = (cluster: string) => ["prepare", cluster, "1", "1=192.168.1.11", KEY];

function board() {
	const bench = new Bench(1);
	const [chip] = bench.chips;
	const ask = (words: string[], mac = chip.mac) =>
		bench
			.type(chip, checkedLine(["7", mac, ...words]), 4000)
			.split("\r\n")
			.flatMap(checkedWords)
			.join(" ");
	return { ask, bench, chip };
}

describe("a board that is adopted", () => {
	it("takes no line in which a byte is lost or doubled", () => {
		const words = ["7", "", "wifi", 'a "é"', "100%"];
		const line = checkedLine(words);
		assert.deepEqual(checkedWords(line), words);
		for (let at = 0; at < line.length; at++)
			for (const times of [0, 2])
				assert.deepEqual(checkedWords(line.slice(0, at) + line[at].repeat(times) + line.slice(at + 1)), []);
	});

	it("does not echo the key, and refuses the requests for another board", () => {
		const { ask, bench, chip } = board();
		assert.match(ask(prepare(CLUSTER), "240ac4000009"), /^7 refused this is the board 240ac4000001/);
		assert.doesNotMatch(bench.type(chip, checkedLine(["7", "", ...prepare(CLUSTER)])), /abab/);
	});

	it("runs no node before the commit, and is not formatted after it", () => {
		const { ask, bench, chip } = board();
		assert.match(ask(["commit", CLUSTER]), /refused the board is not prepared/);
		ask(prepare(CLUSTER));
		assert.match(bench.type(chip, "restart"), /the node does not start: PREPARED/);
		assert.match(ask(["commit", OTHER]), /refused the board is not prepared/);
		ask(["commit", CLUSTER]);
		for (const cluster of [CLUSTER, OTHER]) assert.match(ask(prepare(cluster)), /refused the board is not blank/);
		assert.deepEqual(bench.roles(), ["this leader"]);
	});

	it("changes nothing for a request that comes again", () => {
		const { ask, bench, chip } = board();
		const response = ask(prepare(CLUSTER));
		const { operations } = chip.flash;
		assert.deepEqual([ask(prepare(CLUSTER)), chip.flash.operations], [response, operations]);
		for (let copy = 0; copy < 3; copy++) ask(["commit", CLUSTER]);
		assert.match(bench.type(chip, "show"), /running: 1\.1, boot 1/);
	});

	it("can be prepared again after a power cut at each write", () => {
		for (let writes = 0; ; writes++) {
			const { ask, bench, chip } = board();
			ask(prepare(OTHER));
			chip.writesLeft = writes;
			ask(prepare(CLUSTER));
			if (chip.isOn) return assert.ok(writes > 15);
			chip.boot();
			assert.match(ask(["commit", CLUSTER]), /refused/);
			ask(prepare(CLUSTER));
			ask(["commit", CLUSTER]);
			assert.deepEqual(bench.roles(), ["this leader"]);
		}
	});

	it("joins also without a key, and never in an incarnation that may have run", () => {
		const { ask, bench, chip } = board();
		const join = (node: string) => ask(["join", CLUSTER, node, ""]);
		const response = join("4.2");
		const { operations } = chip.flash;
		assert.match(response, new RegExp(`PREPARED ${CLUSTER} 4 incarnation 2$`));
		assert.deepEqual([join("4.2"), chip.flash.operations], [response, operations]);
		ask(["commit", CLUSTER]);
		assert.match(join("4.3"), /refused the board is not blank/);
		bench.type(chip, `wipe ${chip.mac}`, 15_000);
		assert.match(join("4.2"), /refused this board was 4.2 or later/);
		assert.match(join("4.3"), /PREPARED .* incarnation 3$/);
	});

	it("is new after `wipe` only if it was never committed", () => {
		const { ask, bench, chip } = board();
		const wiped = () => bench.type(chip, `wipe ${chip.mac}`, 15_000) && ask(["state"]);
		ask(prepare(CLUSTER));
		assert.match(bench.type(chip, `join ${OTHER} 2`), /refused: `balsa adopt` has begun here/);
		assert.match(wiped(), /NEW_BOARD/);
		ask(prepare(CLUSTER));
		ask(["commit", CLUSTER]);
		assert.match(wiped(), /JOURNAL_LOST/);
		assert.match(ask(prepare(CLUSTER)), /refused/);
	});
});
