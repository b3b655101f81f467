import assert from "node:assert/strict";
import * as fc from "fast-check";
import { atOnce } from "../../../core/slices.ts";
import { type Actions, Console, isReserved } from "../../../firmware/board/serial/console.ts";
import { LINE_BYTES_MAX, LineReader, words } from "../../../firmware/board/serial/line.ts";
import { cases } from "../../cases.ts";

/** Types at a console, and records what it prints and what it asks of the board. */
function terminal(more: Partial<Actions> = {}) {
	const asked: string[][] = [];
	const printed: string[] = [];
	let echoed = "";
	const actions: Actions = {
		show: () => ["board      240ac4000001"],
		setNetwork: (ssid, password) => asked.push(["wifi", ssid, password]),
		*format(cluster, node, members) {
			yield 0;
			asked.push(["format", cluster, node, members]);
			if (cluster === "bad") throw new Error("a cluster id has 16 hexadecimal digits: bad");
			return "node 1";
		},
		*join(cluster, node, port) {
			yield 0;
			asked.push(["join", cluster, node, port]);
			return "node 6.1 waits";
		},
		bind: (node) => {
			asked.push(["bind", node]);
			return "bound";
		},
		setKey: (key) => {
			asked.push(["key", key]);
			return "key 1";
		},
		setFixedAddress: (text) => asked.push(["ip", text]),
		setSyslog: (server) => asked.push(["syslog", server]),
		setSpareChannel: (channel) => asked.push(["spare", String(channel)]),
		*wipe(mac) {
			yield 0;
			return `wiped ${asked.push(["wipe", mac])}`;
		},
		survey: () => ["member 3.1"],
		recover: (cluster) => {
			asked.push(["recover", cluster]);
			return "node 3.2";
		},
		restart: () => asked.push(["restart"]),
		...more,
	};
	const console = new Console(
		actions,
		(line) => printed.push(line),
		(_name, slices) => atOnce(slices),
	);
	const reader = new LineReader(
		(line) => console.execute(line),
		(text) => {
			echoed += text;
		},
		actions,
	);
	const type = (text: string) => {
		for (const byte of Buffer.from(text, "latin1")) reader.push(byte);
	};
	return { type, asked, printed, echo: () => echoed };
}

describe("the serial console", () => {
	it("accepts CR, LF or both as one end of a line", () => {
		const { type, asked } = terminal();
		type("restart\rrestart\nrestart\r\n\r\n");
		assert.deepEqual(asked, [["restart"], ["restart"], ["restart"]]);
	});

	it("echoes typed characters, and deletes on backspace", () => {
		const { type, asked, echo } = terminal();
		type("bind 33\x7f\x0812\n");
		assert.deepEqual(asked, [["bind", "12"]]);
		assert.equal(echo(), "bind 33\b \b\b \b12\r\n");
	});

	it("keeps spaces between quotes", () => {
		const { type, asked } = terminal();
		type('wifi "my barn" "correct horse"\nwifi open\n');
		assert.deepEqual(asked, [
			["wifi", "my barn", "correct horse"],
			["wifi", "open", ""],
		]);
		assert.deepEqual(words(' a  "" "c d" '), ["a", "", "c d"]);
	});

	it("shows neither a key nor a password", () => {
		const { type, asked, echo } = terminal();
		type('key 2 5f3a\nwifi "my barn" secret12\n');
		assert.deepEqual(asked[0], ["key", "2 5f3a"]);
		assert.equal(echo(), 'key ******\r\nwifi "my barn" ********\r\n');
	});

	it("shows no secret of a mistyped line, neither in the echo nor in the refusal", () => {
		const starts = ["Wifi barn ", "wfi barn ", "wifi: barn ", 'wifi "barn"', "wifi barn\xc2\xa0", "password ", "1 "];
		for (const start of [...starts, "key=", "KEY ", "key:", "key", "kye ", "\xef\xbb\xbfkey ", "\x1b[200~key "]) {
			const { type, echo, printed } = terminal();
			type(`${start}fade0123\n`);
			assert.doesNotMatch(echo() + printed.join(), /fade|0123/, start);
		}
	});

	it("echoes all other commands, also those of an application", () => {
		const { type, echo, printed } = terminal({ ownHelp: () => ["pump-2    a command of the application"] });
		type("help\n");
		for (const [name] of printed.map((line) => line.split(" ")).filter(([name]) => !/^(|key)$/.test(name))) {
			type(`${name} 1\n`);
			assert.ok(echo().endsWith(`\n${name} 1\r\n`), name);
		}
	});

	it("takes a command with capitals, and quotes that belong to a word", () => {
		const { type, asked } = terminal();
		type(`Wifi Bob's 'tis-secret\nwifi "'barn'" "'password'"\n`);
		assert.deepEqual(asked, [
			["wifi", "Bob's", "'tis-secret"],
			["wifi", "'barn'", "'password'"],
		]);
	});

	it("prints the controls in a name as escapes", () => {
		const { type, printed } = terminal({ show: () => ["network    \x1b[2J\x9b\u202eä\r"] });
		type("show\n");
		assert.deepEqual(printed, [String.raw`network    \x1b[2J\xc2\x9b\xe2\x80\xaeä\x0d`]);
	});

	it("takes UTF-8, escapes, and a key of 64 digits for the network", () => {
		const { type, asked } = terminal();
		type(`wifi B\xc3\xb6\x7f\xc3\xa4r\\xc3\\xa4 "a \\"b\\" \\\\c"\nwifi barn ${"a".repeat(64)}\n`);
		assert.deepEqual(asked, [
			["wifi", "Bärä", 'a "b" \\c'],
			["wifi", "barn", "a".repeat(64)],
		]);
	});

	it("passes on every byte of a word, or refuses the line", async () => {
		const byte = fc
			.integer({ min: 0, max: 255 })
			.filter((code) => !'\b\x7f\r\n\\"'.includes(String.fromCharCode(code)));
		const keepsOrRefuses = (bytes: number[]) => {
			const { type, asked, echo, printed } = terminal();
			type(`bind "${String.fromCharCode(...bytes)}"\n`);
			if (asked.length > 0) assert.deepEqual([...Buffer.from(asked[0][1])], bytes);
			else assert.match(echo() + printed.join(), /refused: /);
		};
		await fc.assert(fc.property(fc.array(byte, { maxLength: 3 }), keepsOrRefuses), { numRuns: cases(2000) });
	});

	it("leaves the command spare to a program that has one", () => {
		const { type, asked } = terminal({ runOwn: (command) => command === "spare" });
		type("spare 6\r");
		assert.deepEqual([asked, isReserved("spare"), isReserved("show")], [[], false, true]);
	});

	it("passes on a fixed address, and its end", () => {
		const { type, asked } = terminal();
		type("ip 192.168.0.20 255.255.255.0 192.168.0.1\nip dhcp\n");
		assert.deepEqual(asked, [
			["ip", "192.168.0.20 255.255.255.0 192.168.0.1"],
			["ip", ""],
		]);
	});

	it("passes on the members of a format unchanged", () => {
		const { type, asked, printed } = terminal();
		type("format new 1 1=10.0.0.1 2=10.0.0.2\n");
		assert.deepEqual(asked, [["format", "new", "1", "1=10.0.0.1 2=10.0.0.2"]]);
		assert.deepEqual(printed, ["node 1"]);
	});

	it("passes on the cluster and the node id with which a board joins", () => {
		const { type, asked, printed } = terminal();
		type("join 00ff00ff12345678 6\njoin 00ff00ff12345678 6.2 7001\n");
		assert.deepEqual(asked, [
			["join", "00ff00ff12345678", "6", ""],
			["join", "00ff00ff12345678", "6.2", "7001"],
		]);
		assert.deepEqual(printed, ["node 6.1 waits", "node 6.1 waits"]);
	});

	it("shows what a board holds, and recovers by force only with the old cluster's id", () => {
		const { type, asked, printed } = terminal();
		type("recover\nrecover force\nrecover 00ff00ff12345678\nrecover now 00ff00ff12345678\n");
		assert.deepEqual(asked, []);
		assert.deepEqual(printed, ["member 3.1", ...Array(3).fill("refused: recover [force CLUSTER]")]);
		type("recover force 00ff00ff12345678\n");
		assert.deepEqual(asked, [["recover", "00ff00ff12345678"]]);
	});

	it("drops a whole line that is too long, and continues", () => {
		const { type, asked, echo } = terminal();
		type(`bind ${"1".repeat(LINE_BYTES_MAX)}\nbind 2\n`);
		assert.deepEqual(asked, [["bind", "2"]]);
		assert.match(echo(), /refused: the line is too long/);
	});

	for (const line of [
		"reboot",
		"wifi",
		"wifi a b c",
		'wifi ""',
		"wifi barn short",
		'wifi barn pass"word1',
		'wifi barn pass"word"1',
		'wifi barn "password',
		"wifi barn pass\\word",
		"wifi barn password\\x00",
		"wifi b\xe4rn",
		`wifi ${"\\xc3\\xa4".repeat(17)}`,
		"wifi 'barn' 'password'",
		"wifi 'my greenhouse'",
		"wifi barn \xe2\x80\x9cpassword\xe2\x80\x9d",
		"wifi barn\xc2\xa0password",
		"wifi ssid=barn password=password",
		"key=00",
		"constructor",
		"wipe",
		"ip 10.0.0.2",
		"ip 10.0.0.2 10.0.0.1 255.255.255.0",
		"ip 10.0.0.2 255.255.255.0 10.0.1.1",
		"ip 10.0.0.012 255.255.255.0 10.0.0.1",
		"format x 1",
		"join x",
		"join x 1 2 3",
		"bind",
		"bind 1 2",
	])
		it(`refuses "${line}" and does nothing`, () => {
			const { type, asked, printed } = terminal();
			type(`${line}\n`);
			assert.deepEqual(asked, []);
			assert.match(printed[0], /^refused: /);
		});

	it("prints why the board refused, and continues", () => {
		const { type, asked, printed } = terminal();
		type("format bad 1 1=10.0.0.1\nshow\n");
		assert.equal(asked.length, 1);
		assert.deepEqual(printed, ["refused: a cluster id has 16 hexadecimal digits: bad", "board      240ac4000001"]);
	});

	it("has every command in its help", () => {
		const { type, printed } = terminal();
		type("help\n");
		for (const command of [
			"help",
			"show",
			"wifi",
			"format",
			"join",
			"ip",
			"syslog",
			"wipe",
			"key",
			"bind",
			"recover",
			"restart",
		])
			assert.ok(
				printed.some((line) => line.startsWith(command)),
				command,
			);
	});
});
