import assert from "node:assert/strict";
import { readSecrets } from "../../../core/journal/secret.ts";
import { PROFILE_S } from "../../../core/limits.ts";
import { keysLine, parseKey, writeKey } from "../../../firmware/board/key.ts";
import { NODE_CIPHER } from "../../../platform/node/drivers/cipher.ts";
import { SimulatedFlash } from "../../../sim/flash/simulated-flash.ts";
import { CALM } from "../../../sim/options/links.ts";
import { World } from "../../../sim/world/world.ts";

const DIGITS = "0123456789abcdef".repeat(4);

describe("the key of an ESP32", () => {
	it("is the one with which the nodes then speak", () => {
		const world = new World({
			seed: 1,
			nodes: 3,
			limits: PROFILE_S,
			flashBytes: 128 * 1024,
			network: CALM,
			cipher: NODE_CIPHER,
		});
		const keys = [DIGITS, DIGITS.toUpperCase(), DIGITS.replace("0", "1")];
		for (const [at, node] of world.nodes.entries()) {
			writeKey(node.flash, parseKey(`7 ${keys[at]}`));
			world.boot(node);
		}
		world.run(20_000);
		assert.deepEqual(
			world.nodes.map(({ replica }) => replica?.member?.raft.commitIndex !== 0),
			[true, true, false],
		);
		assert.deepEqual(readSecrets(world.nodes[0].flash), [
			{ id: 7, bytes: Uint8Array.from(Buffer.from(DIGITS, "hex")) },
		]);
		const [one, two, three] = world.nodes.map(({ flash }) => keysLine(flash));
		assert.match(one, /^key 7, check [0-9a-f]{4}$/);
		assert.ok(one === two && one !== three);
	});

	it("is refused by a blank board, which says that it has none", () => {
		const flash = new SimulatedFlash(128 * 1024, 4096);
		assert.throws(() => writeKey(flash, parseKey(DIGITS)), /`format` or `join` comes first/);
		assert.match(keysLine(flash), /^no key/);
	});

	it("is not repeated in a refusal", () => {
		for (const text of [DIGITS.slice(1), `0 ${DIGITS}`, `256 ${DIGITS}`, `1 user 7 ${DIGITS}`])
			assert.throws(
				() => parseKey(text),
				(error: Error) => !error.message.includes("abcdef"),
			);
	});
});
