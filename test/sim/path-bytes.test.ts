/**
 * How many bytes a path must carry is computed by hand in one place. This test compares it with the encoder and the
 * docs.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { encode } from "cbor2";
import { COMPARE_AND_PUT, Command } from "../../core/command.ts";
import { Configuration, ROLE_VOTER } from "../../core/configuration.ts";
import { ENTRY_HEADER_BYTES } from "../../core/entry.ts";
import { PROFILE_M } from "../../core/limits.ts";
import { APPEND_REQUEST, SNAPSHOT_REQUEST } from "../../core/raft/data/messages.ts";
import { CHUNK_BYTES_MIN } from "../../core/raft/data/paths.ts";
import { READ_RESPONSE, REQUEST, RESPONSE, STATUS_RESPONSE } from "../../core/wire/client-messages.ts";
import { ConfigurationCodec } from "../../core/wire/configuration.ts";
import { PAIR_OVERHEAD_BYTES } from "../../core/wire/page.ts";
import { LAYOUTS } from "../../core/wire/schema.ts";
import { PEER_COLUMNS } from "../../core/wire/status.ts";
import { STATUS_TABLE } from "../../platform/node/client/status-columns.ts";
import { pathBytesMin } from "../../sim/world/path-bytes.ts";
import { writeBody } from "../core/wire/samples.ts";

const HEADERS_OF_IPV4_AND_UDP = 28;
const TAG_BYTES = 4;
const U48_MAX = 0xffffffffffff;
const { keyBytes, members, valueBytes } = PROFILE_M;

/** Size of a datagram whose integers all have their largest width. */
function widest(kind: number, ...strings: number[]): number {
	const integers = LAYOUTS[kind].bits.map((bits) => 2 ** bits - 1);
	integers[0] = kind;
	const sample = { name: "", integers, strings: strings.map((length) => new Uint8Array(length)) };
	return writeBody(new Uint8Array(1472), sample) + TAG_BYTES;
}

function commandBytes(): number {
	const command = new Command();
	Object.assign(command, { operation: COMPARE_AND_PUT, session: U48_MAX, sequence: 2 ** 32 - 1, number: U48_MAX });
	Object.assign(command, { keyLength: keyBytes, valueLength: valueBytes });
	const bytes = new Uint8Array(1472);
	return command.write(bytes, 0, bytes.length, bytes, bytes);
}

function configurationBytes(): number {
	const configuration = new Configuration(members);
	for (let id = 1; id <= members; id++)
		configuration.add(200 + id, 0xffff, ROLE_VOTER, 0xffffffff, 0xffff, ROLE_VOTER, 3);
	configuration.index = U48_MAX;
	configuration.leaseMs = 0xffffffff;
	return new ConfigurationCodec().write(new Uint8Array(1472), 0, 1472, configuration);
}

describe("the smallest MTU of a path", () => {
	it("is enough for every datagram that cannot be divided", () => {
		const least = pathBytesMin(PROFILE_M);
		const all = [
			widest(APPEND_REQUEST, ENTRY_HEADER_BYTES + commandBytes()),
			widest(SNAPSHOT_REQUEST, CHUNK_BYTES_MIN),
			widest(REQUEST, commandBytes(), 0),
			widest(READ_RESPONSE, PAIR_OVERHEAD_BYTES + keyBytes + valueBytes),
		];
		for (const bytes of all) assert.ok(bytes <= least, `${bytes} bytes`);
		assert.ok(Math.max(...all) >= least - 12, `${Math.max(...all)} bytes of ${least}`);
	});

	it("is at most 548 bytes of payload for administration, which every IPv4 path carries", () => {
		const status = STATUS_TABLE.reduce((sum, { bits }) => sum + encode(2 ** bits - 1).length, 0);
		const rows = Math.max(status, members * PEER_COLUMNS * 5);
		const all = [
			widest(STATUS_RESPONSE, rows),
			widest(RESPONSE, configurationBytes() + (2 + members) * 9),
			widest(REQUEST, configurationBytes(), 0),
		];
		for (const bytes of all) assert.ok(bytes <= 548, `${bytes} bytes`);
	});

	it("is the number in the docs", () => {
		const least = pathBytesMin(PROFILE_M);
		const text = readFileSync(new URL("../../docs/network.md", import.meta.url), "utf8");
		assert.ok(text.includes(`MTU of ${least + HEADERS_OF_IPV4_AND_UDP} bytes`), `${least} bytes of payload`);
	});
});
