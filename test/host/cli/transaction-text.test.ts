import assert from "node:assert/strict";
import { parseTransaction, parseWrites } from "../../../host/cli/keys/transaction-text.ts";

const bytes = (text: string): Uint8Array => Uint8Array.from(Buffer.from(text, "latin1"));
const parse = (...lines: string[]) => parseTransaction(Buffer.from(lines.join("\n")), false);

describe("balsa txn: the text of a transaction", () => {
	it("is read as etcdctl reads it", () => {
		// The example of etcdctl's manual.
		const { comparisons, elses, thens } = parse(
			'mod("key1") > "0"',
			"",
			'put key1 "overwrote-key1"',
			"",
			'put key1 "created-key1"',
			'put key2 "some extra key"',
			"",
		);
		assert.deepEqual(comparisons, [{ key: bytes("key1"), target: "modRevision", relation: ">", than: 0 }]);
		const put = (key: string, value: string) => ({ kind: "put", key: bytes(key), value: bytes(value), lease: 0 });
		assert.deepEqual(thens, [put("key1", "overwrote-key1")]);
		assert.deepEqual(elses, [put("key1", "created-key1"), put("key2", "some extra key")]);
	});

	it("has short and long names, all relations, and words without quotes", () => {
		const lines = [
			"c(a) = 1",
			"create(a) != 1",
			"ver(a)<1",
			'version("a") >"1"',
			"lease(a) = 17",
			"val(a) = x",
			"value(a) = 'x'",
		];
		assert.deepEqual(
			parse(...lines).comparisons.map(({ relation, target, than }) => [
				target,
				relation,
				typeof than === "number" ? than : "x",
			]),
			[
				["createRevision", "=", 1],
				["createRevision", "!=", 1],
				["version", "<", 1],
				["version", ">", 1],
				["lease", "=", 17],
				["value", "=", "x"],
				["value", "=", "x"],
			],
		);
	});

	it("has escapes only in double quotes, and bytes that are no text", () => {
		const { thens } = parse("", String.raw`put "a \"b\\\t\xff" 'c "\n'`, String.raw`put é\x '' `);
		assert.deepEqual(
			thens.map((put) => (put.kind === "put" ? [put.key, put.value] : [])),
			[
				[bytes('a "b\\\t\xff'), bytes('c "\\n')],
				[Uint8Array.from(Buffer.from("é\\x")), bytes("")],
			],
		);
	});

	it("reads ranges, limits and leases", () => {
		const { thens } = parse(
			"",
			"get a",
			"get a c --limit=2",
			"get --prefix a --keys-only",
			"del --from-key a",
			"delete a b",
			'del --prefix ""',
			"put --lease=7 a 1",
		);
		const get = { kind: "get", limit: 0, keysOnly: false };
		assert.deepEqual(thens, [
			{ ...get, key: bytes("a") },
			{ ...get, key: bytes("a"), to: bytes("c"), limit: 2 },
			{ ...get, key: bytes("a"), to: bytes("b"), keysOnly: true },
			{ kind: "delete", key: bytes("a"), to: bytes("") },
			{ kind: "delete", key: bytes("a"), to: bytes("b") },
			{ kind: "delete", key: bytes(""), to: bytes("\0") },
			{ kind: "put", key: bytes("a"), value: bytes("1"), lease: 7 },
		]);
	});

	it("takes keys and values as hexadecimal digits, but not numbers", () => {
		const { comparisons, thens } = parseTransaction(Buffer.from("mod(00ff) = 12\n\nput 00ff 12"), true);
		assert.deepEqual(comparisons[0], { key: bytes("\0\xff"), target: "modRevision", relation: "=", than: 12 });
		assert.deepEqual(thens[0], { kind: "put", key: bytes("\0\xff"), value: bytes("\x12"), lease: 0 });
	});

	const CLEAN = 'version("owner") = "0"\n\nput owner "-5"\n\ndel --prefix a\n';
	for (const [how, typed] of Object.entries({
		"spaces in a comparison": CLEAN.replace('("owner")', " ( owner )"),
		"spaces around a quoted key": CLEAN.replace('"owner"', ' "owner"\t'),
		"a negative number": CLEAN.replace('"-5"', "-5"),
		capitals: CLEAN.replace("version", "Version").replace("put", "PUT"),
		"comments on their own lines": `# heading\n\n${CLEAN.replace("put", "  # don't\nput")}# end`,
		"comments behind lines": CLEAN.replace(/(?<=.)\n/g, " # it's so\n"),
		"CR CR LF": CLEAN.replaceAll("\n", "\r\r\n"),
		"a byte order mark": `\ufeff${CLEAN}`,
	}))
		it(`is the same with ${how}`, () => assert.deepEqual(parseTransaction(Buffer.from(typed), false), parse(CLEAN)));

	it("keeps as data what only looks like a comment, an option, a quote or a line end", () => {
		for (const [line, quoted] of [
			["put colour #ff0000", 'put colour "#ff0000"'],
			["del a # b", "del a"],
			["del a #it's", "del a"],
			["del --prefix a #b", "del --prefix a"],
			["put # #", 'put "#" "#"'],
			["del #a #z", 'del "#a" "#z"'],
			["put --lease 7 -- --prefix -inf", 'put --lease=7 "--prefix" "-inf"'],
			["put Chris’ 5”", 'put "Chris’" "5”"'],
			['put modem "AT\r"\n', 'put modem "AT\\r"'],
		])
			assert.deepEqual([...parseWrites(Buffer.from(line), false)], [...parseWrites(Buffer.from(quoted), false)]);
	});

	for (const [line, quoted, doubt] of [
		["\nput k «bonjour»", '\nput k "«bonjour»"', /^line 2: typographic quotes/],
		["\nput k `date`", '\nput k "`date`"', /typographic quotes/],
		["\nput k ”off”", '\nput k "”off”"', /typographic quotes/],
		['\nput k “off"', "\nput k '“off\"'", /typographic quotes/],
		["\nput k {“a”:1}", '\nput k "{“a”:1}"', /typographic quotes/],
		["\ndel “a b”", '\ndel "“a" "b”"', /typographic quotes/],
		["version(“owner”) = 0", 'version("“owner”") = 0', /^line 1: typographic quotes/],
		["\nput k \u200fa", '\nput k "\u200fa"', /invisible character U\+200F/],
		["\nput k a\x1a", '\nput k "a\x1a"', /invisible character U\+001A/],
		["version(ow\u00adner) = 0", 'version("ow\u00adner") = 0', /invisible character U\+00AD/],
		["\ndel a #b", '\ndel a "#b"', /a comment or a bound of a range/],
		["\ndel # old", '\ndel "#" old', /a comment or a bound of a range/],
		["\nget a # --limit=2", '\nget a "#" --limit=2', /a comment or a bound of a range/],
		["\nput k —limit", '\nput k "—limit"', /options begin with two hyphens/],
		["value(a)==x", 'value(a) = "=x"', /== is no relation/],
		["version( a ) = 0", 'version(" a ") = 0', /spaces around it/],
		["\ndel a\rb", '\ndel "a\rb"', /CR stands without LF.*a\\rb$/],
		["\nput a 1\n\nput b 2", "\nput a 1\nput b 2", /^line 4: without a comparison, the third part never runs/],
	] as const)
		it(`refuses the doubtful ${JSON.stringify(line)} with its cause, and takes it as that advises`, () => {
			assert.throws(() => parse(line), { exitCode: 2, message: doubt });
			const { comparisons, thens } = parse(quoted);
			assert.ok(comparisons.length + thens.length > 0);
		});

	it("has no doubt about what stands in a comment", () => {
		assert.equal([...parseWrites(Buffer.from("del a # the «old» one"), false)].length, 1);
	});

	it("is refused in another encoding than UTF-8", () => {
		for (const [text, encoding] of [
			["put a ü", "latin1"],
			["put a 1", "utf16le"],
			["\ufeffput a 1", "utf16le"],
		] as const)
			assert.throws(() => [...parseWrites(Buffer.from(text, encoding), false)], /not UTF-8/);
	});

	it("is decoded in parts that may end anywhere, and line by line", () => {
		const text = Buffer.from("put kk €€€\r\n".repeat(12_000));
		const lines = [...parseWrites(text, false)];
		assert.equal(lines.at(-1)?.number, 12_000);
		assert.ok(lines.every(({ write }) => write.kind === "put" && Buffer.from(write.value).toString() === "€€€"));
		assert.throws(() => [...parseWrites(Buffer.alloc(200_000, "x"), false)], /REQUEST_TOO_LARGE: line 1 is longer/);
	});

	for (const [text, message] of [
		["mod(a) = x", /^line 1: It must be a whole number .*: mod\(a\) = x$/],
		["mode(a) = 1", /^line 1: not a comparison, such as/],
		["mod(a) ~ 1", /^line 1: not a comparison/],
		['val("") = x', /^line 1: a key has at least one byte/],
		["\nfetch a", /^line 2: not a request/],
		["\nput a", /^line 2: put takes a key and a value/],
		["\nput a b c", /^line 2: put takes a key and a value/],
		['\nput a "b', /^line 2: a quote is not closed/],
		['\nput a "\\q"', /^line 2: \\q is no escape/],
		["\nput --prefix a b", /^line 2: put has no option --prefix/],
		["\ndel --limit=1 a", /^line 2: del has no option --limit/],
		["\nget --count a", /^line 2: Unknown option '--count'/],
		["\nget --prefix --from-key a", /^line 2: give a key; or/],
		["\nget", /^line 2: give a key; or/],
		["\n\n\nput a b", /^line 4: a transaction has three parts/],
		["constructor(a) = 1", /^line 1: not a comparison/],
		["\nconstructor a", /^line 2: not a request/],
		["\n__proto__ a", /^line 2: not a request/],
		["value(a) >= x", /^line 1: not a comparison/],
		["value(a) = ‘x y’", /^line 1: typographic quotes/],
		["\nput a „x y“", /^line 2: typographic quotes/],
		["\ndel room/ —prefix", /^line 2: Unknown option '—prefix'/],
		["\ndel -prefix room/", /^line 2: Unknown option '-prefix'/],
		["\ndel -r room/", /^line 2: Unknown option '-r'/],
		["\ndel --prefix=false a", /^line 2: Unknown option/],
		["\nput a 1 --lease=694d", /^line 2: It must be a whole number/],
		["\nput a 1 --lease", /^line 2: It must be a whole number/],
		["\n# note\rput a 1\n", /^line 2: a CR stands without LF/],
	] as const)
		it(`refuses ${JSON.stringify(text)} and names the line`, () => {
			assert.throws(() => parse(text), { name: "CommandFailure", exitCode: 2, message });
		});
});
