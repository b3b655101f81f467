import assert from "node:assert/strict";
import { COMPARE_AND_PUT, DELETE, GRANT, PUT, PUT_LEASED, REGISTER, REVOKE } from "../../core/command.ts";
import { DescribedMachine } from "../../core/replica/described-machine.ts";
import { HEADER_BYTES_MAX } from "../../core/replica/snapshot/head.ts";
import { Store } from "../../core/store/store.ts";
import { COMMAND_BYTES, Counter } from "../../examples/counter.ts";
import { RULES } from "../../host/conformance/rules.ts";
import { Trial } from "../../host/conformance/trial.ts";
import { encode, SMALL } from "./store/machine.ts";

const SESSION = 1;
const OPERATIONS = [PUT, PUT, PUT, DELETE, COMPARE_AND_PUT, PUT_LEASED, GRANT, REVOKE];

function testStateMachine(name: string, options: ConstructorParameters<typeof Trial>[0]): void {
	describe(`${name} as a state machine`, () => {
		const trial = new Trial(options, HEADER_BYTES_MAX);
		for (const [title, rule] of Object.entries(RULES))
			it(title, () => assert.notEqual(rule(trial), 0, "no case was met"));
		it("has another hash after other commands", () =>
			assert.notEqual(trial.grown(1).stateHash(), trial.grown(2).stateHash()));
	});
}

testStateMachine("the store", {
	limits: SMALL,
	create: () => new Store(SMALL),
	command: (random, index) => {
		if (index === SESSION || random(40) === 0) return encode({ operation: REGISTER, nonceHigh: 1, nonceLow: index });
		const operation = OPERATIONS[random(OPERATIONS.length)];
		const number = operation === GRANT ? 1 + random(100) : random(index);
		const value = "v".repeat(random(SMALL.valueBytes));
		return encode({ operation, session: SESSION, sequence: index, number }, `key ${random(14)}`, value);
	},
});

testStateMachine("a described state that takes several slices", {
	limits: SMALL,
	create: () =>
		new DescribedMachine({
			kind: 1,
			stateBytes: 2048,
			commandBytes: 2,
			apply: (state, command) => state.setUint8(8 * command.getUint8(0), command.getUint8(1)),
		}),
	command: (random) => Uint8Array.of(random(256), random(256)),
});

testStateMachine("the counter of the examples", {
	limits: SMALL,
	create: () => new Counter(),
	command: (random) => {
		const bytes = new Uint8Array(COMMAND_BYTES);
		for (let at = 0; at < COMMAND_BYTES; at++) bytes[at] = random(at === 0 ? 16 : 256);
		return bytes;
	},
});
