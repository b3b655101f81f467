/** The whole firmware of an ESP32, on simulated chips. */
import assert from "node:assert/strict";
import type { Chip } from "../../../../host/testing/esp32/chip.ts";
import { Bench, CLUSTER, COMPUTER, KEY } from "../bench.ts";

const LED = 2;
const BUTTON = 0;
const PINS = { ledPin: String(LED), buttonPin: String(BUTTON) };
const TASK_WATCHDOG = 6;

/** @returns how often the LED's pin rises in two seconds, and for how many tenths of them it is high */
function light({ air }: Bench, chip: Chip): [number, number] {
	let levels = String(chip.pins[LED]);
	for (let step = 0; step < 100; step++) {
		air.advance(20);
		levels += chip.pins[LED];
	}
	return [levels.split("01").length - 1, Math.round(levels.replaceAll("0", "").length / 10)];
}

describe("the firmware of an ESP32", () => {
	it("makes a cluster from the lines that a person types", () => {
		assert.deepEqual(new Bench(3).form().roles().sort(), ["leads", "leads", "this leader"]);
	});

	it("starts no member without a key, unless `format` was told so", () => {
		const format = `format ${CLUSTER} 1 1=192.168.1.11`;
		const ways = { [`key ${KEY}`]: /key 1, check/, [`${format} --no-key`]: /; no key: anyone/ };
		for (const [way, keys] of Object.entries(ways)) {
			const bench = new Bench(1);
			const [chip] = bench.chips;
			assert.match(bench.type(chip, `wifi barn "correct horse"\r${format}\rrestart`, 10_000), /type `key`/);
			assert.match(bench.type(chip, "bind 1\rkey 12\rrestart", 10_000), /does not start: NO_KEY/);
			assert.deepEqual(bench.roles(), ["no node"]);
			assert.match(bench.type(chip, `join ${CLUSTER} 2`), /refused: the journal is not blank/);
			assert.match(bench.type(chip, `${way}\rrestart`, 10_000), keys);
			assert.deepEqual(bench.roles(), ["this leader"]);
			assert.match(bench.type(chip, format), /refused: the journal is not blank/);
		}
	});

	it("takes the network of its build only while it has none", () => {
		const bench = new Bench(1, { ssid: "barn", password: "correct horse" });
		const [chip] = bench.chips;
		bench.air.advance(5000);
		assert.equal(chip.address, "192.168.1.11");
		bench.type(chip, "wifi shed\rrestart", 5000);
		assert.deepEqual([chip.nvs.get("ssid"), chip.nvs.get("password")], ["shed", ""]);
	});

	it("does not format itself, whatever the values of its build say, because an erased member could vote twice", () => {
		const bench = new Bench(1, { ssid: "barn", cluster: CLUSTER, node: "1", members: "1=192.168.1.11", key: KEY });
		bench.air.advance(5000);
		assert.match(bench.type(bench.chips[0], "show"), /journal +blank\s+node +.*UNFORMATTED/);
	});

	it("drops no byte of a pasted line, wherever a read of the port ends", () => {
		const bench = new Bench(1);
		const [chip] = bench.chips;
		for (let spaces = 0; spaces < 140; spaces++) {
			const password = `IIMPROV@%41é${spaces}`;
			bench.type(chip, Buffer.from(`${" ".repeat(spaces)}wifi barn ${password}`).toString("latin1"), 100);
			assert.equal(chip.nvs.get("password"), password);
		}
	});

	it("formats a flash with the data of another firmware only after `wipe`", () => {
		const bench = new Bench(1);
		const [chip] = bench.chips;
		chip.flash.bytes.fill(0x5a);
		assert.match(bench.type(chip, "format new 1 1=192.168.1.11"), /refused: SUPERBLOCK_DAMAGED.*`wipe`/);
		bench.type(chip, `wipe ${chip.mac}`, 15_000);
		assert.deepEqual(bench.form().roles(), ["this leader"]);
	});

	it("answers `show` while it wipes its flash, and says how far it is", () => {
		const bench = new Bench(1);
		const [chip] = bench.chips;
		chip.flash.bytes.fill(0x5a);
		bench.type(chip, `wipe ${chip.mac}`, 100);
		const percent = () => Number(/busy with {2}.+, (\d+) %/.exec(bench.type(chip, "show", 3000))?.[1]);
		const [first, second] = [percent(), percent()];
		assert.ok(first < second && second < 100, `${first} %, then ${second} %`);
		bench.air.advance(15_000);
		assert.match(bench.type(chip, "show"), /busy with {2}nothing/);
	});

	it("runs only its console for five minutes after five bites of the watchdog", () => {
		const bench = new Bench(1).form();
		const [chip] = bench.chips;
		for (let crash = 0; crash < 5; crash++) chip.boot(TASK_WATCHDOG);
		bench.air.advance(290_000);
		assert.match(bench.type(chip, "show"), /started by task watchdog.*pauses for 300 s after 5 crashes/s);
		bench.air.advance(20_000);
		assert.deepEqual(bench.roles(), ["this leader"]);
	});

	it("refuses a line with more words than it has memory for", () => {
		const bench = new Bench(1);
		assert.match(bench.type(bench.chips[0], "a ".repeat(380)), /refused: a line has at most 20 words/);
	});

	it("shows the new incarnation of a node that has returned by itself", () => {
		const bench = new Bench(3).form();
		const [chip] = bench.chips;
		// Both copies of the hard state.
		chip.flash.bytes.fill(0, 2 * 4096, 6 * 4096);
		assert.match(bench.type(chip, "restart", 60_000), /answers its status only/);
		assert.match(bench.type(chip, "show"), /node {7}running: 1\.2/);
		assert.match(bench.type(chip, "restart", 5000), /node running: 1\.2, boot 2/);
	});

	it("lets a node return by itself, although the power is cut while it writes its superblocks", () => {
		const bench = new Bench(3).form();
		const [chip] = bench.chips;
		const { flash } = chip;
		const [erase, program] = [flash.erase.bind(flash), flash.program.bind(flash)];
		let left = Infinity;
		const count = (offset: number) => {
			if ((offset === 0 || offset === 4096) && left-- === 0) chip.writesLeft = 0;
			return offset;
		};
		flash.erase = (offset) => erase(count(offset));
		flash.program = (offset, ...rest) => program(count(offset), ...rest);
		// Each of the two copies is erased and programmed.
		for (let cut = 0; cut < 4; cut++) {
			flash.bytes.fill(0, 2 * 4096, 6 * 4096);
			left = cut;
			chip.boot();
			bench.air.advance(40_000);
			assert.equal(chip.isOn, false, `cut ${cut}`);
			chip.boot();
			bench.air.advance(40_000);
			assert.match(bench.type(chip, "show"), new RegExp(`node {7}running: 1\\.${cut + 2}`), `cut ${cut}`);
		}
	});

	it("says why its node does not start if its journal is lost, is unreadable, or is another member's", () => {
		const bench = new Bench(2).form();
		const [chip, other] = bench.chips;
		const { bytes } = chip.flash;
		const own = bytes.slice();
		const answer = () => /answers its status only: (\w+)/.exec(bench.type(chip, "restart"))?.[1];
		bytes.fill(0xff);
		assert.equal(answer(), "UNFORMATTED");
		bytes.fill(0x5a);
		assert.match(answer() ?? "", /SUPERBLOCK_DAMAGED|UNKNOWN_FORMAT/);
		bytes.set(other.flash.bytes);
		assert.equal(answer(), "FOREIGN_IDENTITY");
		assert.deepEqual(bytes.subarray(0, 6 * 4096), other.flash.bytes.subarray(0, 6 * 4096));
		bytes.set(own);
		chip.nvs.set("mac", other.mac);
		assert.equal(answer(), undefined, "a clone waits for a person at its console");
	});

	it("shows on its LED whether it is blank, leads, follows or has no quorum", () => {
		const bench = new Bench(2, PINS);
		bench.air.advance(100);
		assert.deepEqual(light(bench, bench.chips[0]), [1, 5]);
		const leader = bench.form().roles().indexOf("this leader");
		assert.deepEqual(light(bench, bench.chips[leader]), [0, 10]);
		assert.deepEqual(light(bench, bench.chips[1 - leader]), [1, 1]);
		bench.air.isolates = true;
		bench.air.advance(10_000);
		for (const chip of bench.chips) assert.deepEqual(light(bench, chip), [8, 5]);
	});

	it("drives an LED that is active low, and runs without pins if their numbers are wrong", () => {
		const bench = new Bench(1, { ...PINS, ledActiveLow: "1" }).form();
		assert.deepEqual(light(bench, bench.chips[0]), [0, 0]);
		assert.deepEqual(new Bench(1, { ledPin: "D4" }).form().roles(), ["this leader"]);
	});

	it("forgets its network when the button is held for ten seconds, and keeps its journal", () => {
		const bench = new Bench(1, PINS).form();
		const [chip] = bench.chips;
		const hold = (level: number, milliseconds: number) => {
			chip.pins[BUTTON] = level;
			bench.air.advance(milliseconds);
			return `${chip.nvs.get("ssid")}/${chip.nvs.get("password")}`;
		};
		for (const level of [0, 1, 0, 1]) assert.equal(hold(level, 9000), "barn/correct horse");
		assert.equal(hold(0, 11_000), "/");
		assert.match(bench.type(chip, "show"), /network {4}none.*key 1.*running: 1\.1, boot 2/s);
		bench.type(chip, "wifi open");
		assert.equal(hold(0, 30_000), "open/", "a pin that is low since the start");
	});

	it("sends events to a syslog server, but nothing of the console", () => {
		const bench = new Bench(1).form();
		const [chip] = bench.chips;
		const logged = (line: string) => {
			bench.type(chip, line, 5000);
			const datagrams = bench.heard.splice(0).filter(({ to, toPort }) => to === COMPUTER && toPort === 514);
			return datagrams.map(({ bytes }) => Buffer.from(bytes)).join("\n");
		};
		assert.match(bench.type(chip, "syslog server"), /refused: not an IPv4 address/);
		assert.equal(logged("syslog 192.168.1.2"), "<133>1 - balsa-240ac4000001 balsa - - - syslog 192.168.1.2");
		assert.equal(logged(`show\r${KEY}`), "");
		assert.match(logged("restart"), /joined the network as 192.168.1.11; started by software.*leads term 2/s);
		assert.equal(logged("syslog off\rrestart"), "");
	});
});
