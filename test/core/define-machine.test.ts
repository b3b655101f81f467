import assert from "node:assert/strict";
import { defineMachine, type MachineDescription } from "../../core/define-machine.ts";
import { ENTRY_COMMAND } from "../../core/entry.ts";
import { PROFILE_A } from "../../core/limits.ts";
import { BAD_REQUEST, DONE, REQUEST_TOO_LARGE } from "../../core/reasons.ts";
import { machineOf } from "../../core/replica/described-machine.ts";
import { ImageFlash } from "../../platform/node/member/image.ts";

/** Answers with the bytes of its command that are not zero. */
function echo(_state: DataView, command: DataView, answer: DataView): void {
	for (let at = 0; at < 3; at++) if (command.getUint8(at) > 0) answer.setUint8(at, command.getUint8(at));
}

const ECHO = { kind: 1, stateBytes: 4, commandBytes: 3, answerBytes: 3, apply: echo, query: echo };
const flash = new ImageFlash();
const made = (changes: object = {}) => machineOf({ ...ECHO, ...changes }, PROFILE_A, flash);

describe("defineMachine", () => {
	it("names a wrong field", () => {
		for (const [changes, message] of [
			[{ kind: 0 }, /kind of defineMachine must be a whole number from 1/],
			[{ stateBytes: "64" }, /stateBytes of defineMachine/],
			[{ commandBytes: undefined }, /commandBytes of defineMachine/],
			[{ answerBytes: 257 }, /answerBytes .* from 0 to 256/],
			[{ anserBytes: 4 }, /has no field anserBytes/],
			[{ apply: undefined }, /needs apply/],
			[{ apply: {} }, /needs apply/],
			[{ apply: { draw: echo } }, /has draw, but takes only functions under numbers/],
			[{ apply: { 256: echo } }, /has 256/],
			[{ apply: { 1: 1 } }, /has 1/],
			[{ query: 1 }, /query .* a function/],
		] as const)
			assert.throws(() => defineMachine({ ...ECHO, ...changes } as unknown as MachineDescription), message);
	});

	it("is refused at the start if its state or its command cannot fit", () => {
		assert.throws(() => made({ stateBytes: 23_882 }), /stateBytes is 23882, and this profile allows 23881/);
		assert.throws(() => made({ commandBytes: 513 }), /commandBytes is 513, and this profile allows 512/);
	});

	it("has another kind for another `kind` or `stateBytes`, and the same for longer commands and answers", () => {
		const kinds = [{}, { commandBytes: 9, answerBytes: 9 }, { kind: 2 }, { stateBytes: 5 }].map(
			(each) => made(each).kind,
		);
		assert.deepEqual([kinds[0], new Set(kinds).size], [kinds[1], 3]);
	});

	it("pads a short command with zeros, and begins each answer with zeros", () => {
		const machine = made();
		const bytes = Uint8Array.of(9, 1, 2, 3);
		assert.deepEqual(machine.apply(1, ENTRY_COMMAND, bytes, 1, 3).answer, Uint8Array.of(1, 2, 3));
		assert.deepEqual(machine.apply(2, ENTRY_COMMAND, bytes, 0, 1).answer, Uint8Array.of(9, 0, 0));
	});

	it("stops at a logged command that a program with longer commands has accepted", () =>
		assert.throws(() => made().apply(1, ENTRY_COMMAND, new Uint8Array(4), 0, 4), /a committed command has 4 bytes/));

	it("refuses a command without a function before the log, and stops at one that a later program has logged", () => {
		const machine = made({ apply: { 0: echo, 2: echo } });
		const bytes = Uint8Array.of(3, 2, 7);
		const checked = [machine.check(bytes, 0, 3), machine.check(bytes, 1, 2), machine.check(bytes, 0, 0)];
		assert.deepEqual(checked, [BAD_REQUEST, DONE, DONE]);
		assert.deepEqual(machine.apply(1, ENTRY_COMMAND, bytes, 1, 2).answer, Uint8Array.of(2, 7, 0));
		assert.throws(() => machine.apply(2, ENTRY_COMMAND, bytes, 0, 3), /a committed command begins with 3/);
	});

	it("refuses a question that is too long, that makes `query` throw, or that no `query` answers", () => {
		const ask = (length: number, changes?: object) =>
			made(changes).query?.(new Uint8Array(length), 0, length, new Uint8Array(8), 8);
		assert.deepEqual(
			[ask(0), ask(4), ask(1, { answerBytes: 0, query: () => assert.fail() }), ask(1, { query: undefined })],
			[3, -REQUEST_TOO_LARGE, -BAD_REQUEST, -BAD_REQUEST],
		);
	});
});
