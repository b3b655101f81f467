import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { readEntities } from "../../../host/entities/entities-file.ts";
import { temporaryFolder } from "../../folders.ts";

const CLEAN = '{\n"a": { "type": "sensor", "name": "Küche €", "unit": "°C" }\n}';
const ENTITY = { key: "a", type: "sensor", name: "Küche €", unit: "°C" };

function read(content: string | Buffer, prefix = "a") {
	using folder = temporaryFolder();
	let warning = "";
	writeFileSync(join(folder.path, "file"), content);
	return { entities: readEntities(join(folder.path, "file"), prefix, (text) => (warning += text)), warning };
}

describe("an entities file", () => {
	it("reads the same with a byte order mark, with a comment, and with a last comma", () => {
		for (const content of [`\ufeff${CLEAN}`, `// a\r\n${CLEAN}`, CLEAN.replace("}", "},")])
			assert.deepEqual(read(content), { entities: [ENTITY], warning: "" });
	});

	it("is refused in another encoding than UTF-8", () => {
		for (const encoding of ["latin1", "utf16le"] as const)
			assert.throws(() => read(Buffer.from(CLEAN, encoding)), /is not text in UTF-8/);
	});

	it("warns of a key that is declared twice", () => {
		const { entities, warning } = read(CLEAN.replace("{", '{ "a": {},'));
		assert.deepEqual(entities, [ENTITY]);
		assert.match(warning, /line 2: "a" is declared again/);
	});

	it("may fill its limit, with a warning for each key, and is refused beyond it", () => {
		const keys = Array.from({ length: 18_000 }, (_, at) => `"a${at} ":{"type":"sensor"}`);
		const text = `{${keys.join(",\n")}}`.padStart(1024 * 1024, "\n");
		const { entities, warning } = read(text);
		assert.equal(entities.length, keys.length);
		assert.ok(warning.includes(`line ${text.split("\n").length}: "a17999␣" has a blank`));
		assert.throws(() => read(`${text}\n`), /more than the 1048576 bytes/);
		// It needs under a second, and minutes if the lines are counted from the start for each key.
	}).timeout(60_000);

	it("warns of a key with a character that nobody sees", () => {
		assert.match(read(CLEAN.replace('"a"', '"a\u00a0"')).warning, /line 2: "a\\u\{a0\}" has a blank/);
	});

	it('names the boards whatever the prefix, and beside an entity whose key is "boards"', () => {
		const names = '"boards": { "1": " Cellar " }';
		const cellar = { type: "board", key: "1", name: "Cellar" };
		assert.deepEqual(read(CLEAN.replace("{", `{ ${names},`)), { entities: [ENTITY, cellar], warning: "" });
		assert.deepEqual(read(`{ "boards": { "type": "sensor" }, ${names} }`, ""), {
			entities: [{ key: "boards", name: "boards", type: "sensor" }, cellar],
			warning: "",
		});
	});

	it("names the line of a mistake in the names of the boards", () => {
		const ids = ["0", "01", "board 1", "__proto__"].map((id) => `{ "${id}": "Cellar" }`);
		const names = ["1", '""', '"None"', '"a\\nb"', '{ "name": "Cellar" }'].map((name) => `{ "1": ${name} }`);
		for (const boards of [...ids, ...names, '["Cellar"]'])
			assert.throws(() => read(`{\n"boards": ${boards} }`), /line 2: .*("1": "Cellar"|name of board 1 must)/, boards);
	});

	it("names the line of a mistake", () => {
		const cases: [string, string, RegExp][] = [
			["sensor", '"name": "x" "unit": "y"', /not JSON: comma expected/],
			["sensor", "“name”: 1", /not JSON/],
			["sensor", '"device_class": "door"', /"device_class" must be one of .*temperature/],
			["binary_sensor", '"device_class": ""', /"device_class" must be one of .*door/],
			["sensor", '"device_class": "temperature", "unit": "C"', /must be one of °C, °F, K/],
			["sensor", '"device_class": "timestamp", "unit": "s"', /neither "unit"/],
			["sensor", '"state_class": "sum"', /must be one of measurement/],
			["sensor", '"state_class": "measurement_angle", "unit": "rad"', /must be one of °/],
			["switch", '"state_class": "total"', /has no "state_class"/],
			["switch", '"icon": "pump"', /like "mdi:pump"/],
			["switch", '"default": "auto"', /"default" must be one of on, off/],
			["switch", '"job": "pump"', /job is not under "a"/],
		];
		for (const [type, fields, why] of cases)
			assert.throws(
				() => read(`{\r\n"a": { "type": "${type}",\r\n${fields} }\r\n}`),
				RegExp(`line 3: .*${why.source}`),
			);
	});
});
