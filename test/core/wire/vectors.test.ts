import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { appendFileSync, readFileSync } from "node:fs";
import { diagnose } from "cbor2";
import {
	COMMANDS,
	Command,
	CommandReader,
	KEY_LENGTH,
	KEY_OFFSET,
	NUMBER,
	SEQUENCE,
	SESSION,
	VALUE_LENGTH,
	VALUE_OFFSET,
} from "../../../core/command.ts";
import { Configuration, NOBODY, ROLE_VOTER, ROLE_WITNESS, ROLE_WITNESS_LEARNER } from "../../../core/configuration.ts";
import { isPeerMessage } from "../../../core/wire/client-messages.ts";
import { ConfigurationCodec } from "../../../core/wire/configuration.ts";
import { ACCEPTED } from "../../../core/wire/drops.ts";
import { CLIENT_ID, Frame } from "../../../core/wire/frame.ts";
import { LAYOUTS } from "../../../core/wire/schema.ts";
import { OPERATIONS, ruleOf } from "../store/command-samples.ts";
import { readBody } from "./reader.ts";
import { isRequest, SAMPLES, type Sample, writeBody } from "./samples.ts";

/**
 * The bytes that every version of Balsa must continue to write and read. The file only grows: a change of the wire is a
 * new kind with a new vector. `BALSA_REGENERATE=1` appends the vectors whose names the file lacks.
 */
const FILE = new URL("./vectors.txt", import.meta.url);

/** The file as each release had it: its length, and its SHA-256. */
const RELEASED = {
	"0.1.0 to 0.9.0": [6778, "a5c7f2440c20101a540b53f8eae8b86bea2584e87cded37a44e9f28f80367092"],
} as const;

const HIGH = 0x01234567;
const LOW = 0x89abcdef;

/** The vectors never change, whatever level a new cluster has. */
const atFirstLevel = (slots: number) => Object.assign(new Configuration(slots), { level: 1 });

function members(): Configuration {
	const configuration = atFirstLevel(5);
	for (let id = 1; id <= 5; id++) configuration.add(id, 1, ROLE_VOTER, 0x0a4d0000 + id, 4000);
	return configuration;
}

function node(id: number): Frame {
	const frame = new Frame(HIGH, LOW, id, 1, 5);
	frame.setMembers(members());
	return frame;
}

const CLIENT = new Frame(HIGH, LOW, CLIENT_ID, 0, 0);

/**
 * The datagram of a message as it travels: from member 1 to member 2, from a client to member 2, or from member 2 to a
 * client.
 */
function datagramOf(sample: Sample): Uint8Array {
	const target = new Uint8Array(1472);
	const kind = sample.integers[0];
	const sender = isPeerMessage(kind) ? node(1) : isRequest(kind) ? CLIENT : node(2);
	if (isPeerMessage(kind)) sender.begin(target, 1);
	else if (isRequest(kind)) sender.beginTo(target, 2, 0);
	else sender.begin(target, NOBODY);
	return target.slice(0, sender.seal(target, writeBody(target, sample)));
}

function commands(): [string, Uint8Array][] {
	const key = new TextEncoder().encode("key");
	const value = new TextEncoder().encode("value");
	const command = new Command();
	Object.assign(command, { nonceHigh: HIGH, nonceLow: LOW, session: 42, sequence: 7, number: 1000 });
	Object.assign(command, { keyLength: key.length, valueLength: value.length });
	return OPERATIONS.map((operation) => {
		const target = new Uint8Array(64);
		command.operation = operation;
		return [ruleOf(operation), target.slice(0, command.write(target, 0, 64, key, value))];
	});
}

/** Joint, with a priority. */
function preferred(): Configuration {
	const joint = atFirstLevel(2);
	joint.add(1, 1, ROLE_VOTER, 0x0a4d0001, 4000, ROLE_VOTER, 3);
	joint.add(2, 1, ROLE_VOTER, 0x0a4d0002, 4000);
	joint.index = 9;
	return joint;
}

function encoded(configuration: Configuration): Uint8Array {
	const target = new Uint8Array(200);
	return target.slice(0, new ConfigurationCodec().write(target, 0, 200, configuration));
}

/** Two boards, a witness, and a witness that is still a learner. */
function witnesses(): Configuration {
	const configuration = atFirstLevel(4);
	const roles = [ROLE_VOTER, ROLE_VOTER, ROLE_WITNESS, ROLE_WITNESS_LEARNER];
	for (let id = 1; id <= 4; id++) configuration.add(id, 1, roles[id - 1], 0x0a4d0000 + id, 4000);
	configuration.index = 1000;
	return configuration;
}

function configurations(): [string, Uint8Array][] {
	return [
		["configuration", encoded(members())],
		["configuration with witnesses", encoded(witnesses())],
		["configuration, joint with priorities", encoded(preferred())],
	];
}

function hex(bytes: Uint8Array): string {
	return Buffer.from(bytes).toString("hex");
}

/** @returns the vectors that the code writes, each a name, a diagnosis and the bytes */
function written(): string[] {
	const datagrams = SAMPLES.map((sample) => {
		const bytes = datagramOf(sample);
		const parts = [bytes.slice(0, 10), bytes.slice(10, -4), bytes.slice(-4)];
		return `datagram ${sample.name}\n  ${diagnose(parts[1])}\n  ${parts.map(hex).join(" ")}`;
	});
	const payloads = [...commands(), ...configurations()];
	return [...datagrams, ...payloads.map(([name, bytes]) => `payload ${name}\n  ${diagnose(bytes)}\n  ${hex(bytes)}`)];
}

function inFile(): string[] {
	return readFileSync(FILE, "utf8").match(/^(datagram|payload) .*\n.*\n.*$/gm) ?? [];
}

function nameOf(vector: string): string {
	return vector.split("\n")[0];
}

function payloadInFile(name: string): Buffer {
	const vector = inFile().find((each) => nameOf(each) === `payload ${name}`)!;
	return Buffer.from(vector.split("\n")[2].trim(), "hex");
}

describe("core/wire golden vectors", () => {
	it("of a release are never rewritten", () => {
		for (const [release, [length, sum]] of Object.entries(RELEASED))
			assert.equal(createHash("sha256").update(readFileSync(FILE).subarray(0, length)).digest("hex"), sum, release);
	});

	it("match what the code writes", () => {
		const names = inFile().map(nameOf);
		if (process.env["BALSA_REGENERATE"] === "1")
			for (const vector of written()) if (!names.includes(nameOf(vector))) appendFileSync(FILE, `\n${vector}\n`);
		const missing = written()
			.map(nameOf)
			.filter((name) => !inFile().map(nameOf).includes(name));
		assert.deepEqual(
			missing,
			[],
			"append the new vectors: BALSA_REGENERATE=1 npx mocha test/core/wire/vectors.test.ts",
		);
		assert.deepEqual(written().sort(), inFile().sort());
	});

	it("have each kind of message and of command", () => {
		const kinds = new Set(SAMPLES.map(({ integers }) => `${integers[0]}`));
		assert.deepEqual(kinds, new Set(Object.keys(LAYOUTS)));
		assert.equal(new Set(commands().map(([, bytes]) => bytes[1])).size, COMMANDS.length - 1);
	});

	it("have commands and configurations that the code reads, and writes again the same", () => {
		const reader = new CommandReader();
		for (const [name] of commands()) {
			const bytes = payloadInFile(name);
			const command = new Command();
			command.operation = reader.read(bytes, 0, bytes.length);
			const { row } = reader;
			Object.assign(command, { nonceHigh: row[SESSION], nonceLow: row[SEQUENCE], number: row[NUMBER] });
			Object.assign(command, { session: row[SESSION], keyOffset: row[KEY_OFFSET], keyLength: row[KEY_LENGTH] });
			Object.assign(command, {
				sequence: row[SEQUENCE],
				valueOffset: row[VALUE_OFFSET],
				valueLength: row[VALUE_LENGTH],
			});
			const target = new Uint8Array(64);
			assert.equal(hex(target.slice(0, command.write(target, 0, 64, bytes, bytes))), hex(bytes), name);
		}
		for (const [name] of configurations()) {
			const [bytes, configuration] = [payloadInFile(name), new Configuration(5)];
			assert.ok(new ConfigurationCodec().read(bytes, 0, bytes.length, configuration), name);
			assert.equal(hex(encoded(configuration)), hex(bytes), name);
		}
	});

	it("can be read back from the file", () => {
		const vectors = readFileSync(FILE, "utf8").matchAll(/^datagram (.*)\n {2}.*\n {2}(\S+) (\S+) (\S+)$/gm);
		const byName = new Map([...vectors].map(([, name, header, body, tag]) => [name, { header, body, tag }]));
		assert.equal(byName.size, SAMPLES.length);
		for (const sample of SAMPLES) {
			const { header, body, tag } = byName.get(sample.name)!;
			const bytes = Uint8Array.from(Buffer.from(header + body + tag, "hex"));
			const kind = sample.integers[0];
			const receiver = isPeerMessage(kind) || isRequest(kind) ? node(2) : CLIENT;
			assert.equal(receiver.check(bytes, bytes.length), ACCEPTED, sample.name);
			const read = readBody(bytes.slice(10, receiver.bodyEnd));
			assert.ok(typeof read !== "number", sample.name);
			assert.deepEqual(read.integers, sample.integers);
			assert.deepEqual(read.strings, sample.strings);
		}
	});
});
