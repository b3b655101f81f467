import assert from "node:assert/strict";
import type { MachineDescription } from "../../../core/define-machine.ts";
import { stateLimitBytes } from "../../../core/replica/described-machine.ts";
import { PROFILE_A, PROFILE_F, PROFILE_L, PROFILE_M, PROFILE_S } from "../../../host/exports/core.ts";
import { checkStateMachine, type StateMachineOptions } from "../../../host/exports/testing.ts";
import { ImageFlash } from "../../../platform/node/member/image.ts";
import { blocksOf, page } from "../../docs/references.ts";
import { ticketsOf } from "../../docs/tickets.ts";
import { Tape } from "./tape.ts";

const TAPE: StateMachineOptions = {
	limits: PROFILE_A,
	create: () => new Tape(3000),
	command: (random) => new Uint8Array(1 + random(8)).fill(random(256)),
};

describe("checkStateMachine", () => {
	it("passes a state machine with the longest items, and tells its size", () =>
		assert.deepEqual(checkStateMachine(TAPE), { stateBytes: 3000, limitBytes: 23_881 }));

	it("passes the example of the manual", () => {
		const code = blocksOf("docs/state-machine.md", /checkStateMachine/)[0].replace(/^import .*\n+/gm, "");
		const example = new Function("checkStateMachine", "tickets", `return ${code}`);
		assert.deepEqual(example(checkStateMachine, ticketsOf("docs/state-machine.md")), {
			stateBytes: 64,
			limitBytes: 23_881,
		});
	});

	const described: [RegExp, MachineDescription["apply"]][] = [
		[/never with an exception.*outside the bounds/, (state, command) => state.setUint8(command.getUint8(0), 1)],
		[
			/write a result into `answer`/,
			(state, command) => {
				state.setUint8(0, command.getUint8(0));
				return command.getUint8(0);
			},
		],
		[/hashes differ/, (state) => state.setFloat64(0, Math.random())],
	];
	for (const [message, apply] of described)
		it(`names a mistake of a described machine: ${message.source}`, () => {
			const machine = { kind: 1, stateBytes: 8, commandBytes: 1, apply };
			assert.throws(() => checkStateMachine({ machine, command: (random) => Uint8Array.of(random(8)) }), message);
		});

	it("has the limits that the manual states", () => {
		const limits = [PROFILE_S, PROFILE_A, PROFILE_M, PROFILE_L].map((each) =>
			stateLimitBytes(new ImageFlash(), each).toLocaleString("en"),
		);
		assert.ok(page("state-machine.md").includes(`| ${limits.join(" | ")} |`), limits.join(" | "));
	});

	it("fails a state that outgrows its profile", () =>
		assert.throws(() => checkStateMachine({ ...TAPE, create: () => new Tape(24 * 1024) }), /allows 23881/));

	let calls = 0;
	const mistakes: [RegExp, object & ThisType<Tape>][] = [
		[/readItems is missing/, { readItems: undefined }],
		[/hashes differ/, { stateHash: () => calls++ }],
		[/no command changes stateHash/, { stateHash: () => 1 }],
		[/longer than stateBytesMax/, { stateBytesMax: () => 10 }],
		[/never with an exception.*too short/, { query: () => assert.fail("too short") }],
		[
			/changes nothing in query/,
			{
				query(bytes: Uint8Array, at: number, length: number) {
					if (length === 2 && bytes[at] === 1 && bytes[at + 1] === 3) this.clear();
					return 0;
				},
			},
		],
		[/clear leaves/, { clear() {} }],
		[/while it writes one/, { admits: () => true }],
	];
	for (const [message, members] of mistakes)
		it(`names a mistake: ${message.source}`, () =>
			assert.throws(
				() => checkStateMachine({ ...TAPE, create: () => Object.assign(new Tape(3000), members) }),
				message,
			));

	it("refuses wrong options", () => {
		const tape = new Tape(1);
		for (const options of [
			undefined,
			tape,
			{ ...TAPE, limits: "A" },
			{ ...TAPE, limits: PROFILE_F },
			{ ...TAPE, create: () => tape },
			{ ...TAPE, command: () => Uint8Array.of(calls++) },
		])
			assert.throws(
				() => checkStateMachine(options as StateMachineOptions),
				/TypeError: (checkStateMachine|the option)/,
			);
	});
});
