/** The model that creates and checks histories gives the same answers as the store of the core. */
import assert from "node:assert/strict";
import { Call } from "../../../core/client/call.ts";
import { COMPARE_AND_PUT, DELETE, DELETE_RANGE, PUT, TRANSACTION } from "../../../core/command.ts";
import { PROFILE_S } from "../../../core/limits.ts";
import { DONE, KEY_NOT_FOUND, reasonName } from "../../../core/reasons.ts";
import { type Answer, History, type Question } from "../../../sim/history/history.ts";
import { ModelStore } from "../../../sim/history/model-store.ts";
import { Random } from "../../../sim/random.ts";
import { programOf } from "../../../sim/world/client.ts";
import { encode, Machine, writeRange } from "../../core/store/machine.ts";

const KEYS = ["61", "6162", "62", "ff"];
const CODES = {
	put: PUT,
	delete: DELETE,
	compareAndPut: COMPARE_AND_PUT,
	deleteRange: DELETE_RANGE,
	transaction: TRANSACTION,
};

function bytesOfHex(text: string): Uint8Array {
	return Uint8Array.from(text.match(/../g) ?? [], (digits) => Number.parseInt(digits, 16));
}

/** @returns the strings of a write's command */
function stringsOf(question: Question): [key: Uint8Array, value: Uint8Array] {
	const { key, operation, to, value } = question;
	if (operation === "transaction") {
		const program = programOf(question);
		program.finish();
		return [program.bytes.slice(program.offset, program.offset + program.length), new Uint8Array(0)];
	}
	if (operation === "deleteRange") return [bytesOfHex(key || "00"), bytesOfHex(to || "00")];
	return [bytesOfHex(key), bytesOfHex(operation === "delete" ? "" : (value ?? ""))];
}

/** Asks the real store as a replica does for a client, and returns the answer as the client's call would. */
class RealStore {
	private readonly machine = new Machine(PROFILE_S);
	private sequence = 0;
	private readonly page = new Uint8Array(1400);

	constructor() {
		this.machine.register(1, 2);
	}

	ask(question: Question): Call {
		const call = new Call(0);
		const { store } = this.machine;
		const key = bytesOfHex(question.key);
		const revision = question.expected ?? 0;
		if (question.operation === "get") {
			const isThere = store.view.get(key, 0, key.length, revision);
			call.reason = isThere ? DONE : KEY_NOT_FOUND;
			if (isThere) {
				Object.assign(call, store.view.found);
				call.answer = store.keys.bytes.slice();
				call.answerOffset = store.view.found.valueOffset;
				call.answerLength = store.view.found.valueLength;
			}
		} else if (question.operation === "range") {
			const to = bytesOfHex(question.to ?? "");
			const limit = question.limit ?? 0;
			call.answerLength = writeRange(store, key, to, limit, this.page, 0, this.page.length, revision);
			call.answer = this.page;
			call.reason = DONE;
			call.more = store.view.isMore;
		} else {
			call.command = CODES[question.operation];
			const fields = { operation: call.command, session: 1, sequence: ++this.sequence };
			Object.assign(call, this.machine.apply(encode({ ...fields, number: revision }, ...stringsOf(question))));
		}
		call.revision = store.revision;
		return call;
	}
}

function randomQuestion(random: Random, revision: number): Question {
	const key = KEYS[random.below(KEYS.length)];
	const value = random.chance(100) ? "" : (0x100 + random.below(0x100)).toString(16).slice(1);
	const expected = Math.max(0, revision - random.below(4));
	const to = KEYS[random.below(KEYS.length)];
	switch (random.below(8)) {
		case 0:
		case 1:
			return { operation: "put", key, value };
		case 2:
			return { operation: "delete", key };
		case 3:
			return { operation: "compareAndPut", key, value, expected };
		case 4:
			return { operation: "get", key, expected: random.chance(500) ? expected : 0 };
		case 5:
			return { operation: "deleteRange", key: random.chance(300) ? "" : key, to: random.chance(300) ? "" : to };
		case 6:
			if (to !== key) return { operation: "transaction", key, to, value, expected };
			return { operation: "get", key };
		default:
			return {
				operation: "range",
				key: random.chance(300) ? "" : key,
				to: random.chance(300) ? "" : to,
				limit: random.below(4),
				expected: random.chance(300) ? expected : 0,
			};
	}
}

describe("sim/model-store", () => {
	it("gives the same answers as the core's store through a client's call", () => {
		const reasons = new Map<string, number>();
		for (let seed = 1; seed <= 40; seed++) {
			const random = new Random(seed);
			const real = new RealStore();
			const model = new ModelStore();
			const history = new History();
			for (let i = 0; i < 100; i++) {
				const question = randomQuestion(random, model.revision);
				const id = history.begin(1, question, i);
				history.answered(id, real.ask(question), i);
				const operation = history.operations[id];
				const told = model.apply(operation);
				const expected: { reason: string; answer: Answer } = { reason: reasonName(told.reason), answer: told.answer };
				assert.deepEqual({ reason: operation.reason, answer: operation.answer }, expected, `seed ${seed}, step ${i}`);
				const kind = `${operation.operation} ${operation.reason}`;
				reasons.set(kind, (reasons.get(kind) ?? 0) + 1);
			}
		}
		// Every kind of answer was compared often.
		assert.equal(reasons.size, 10, [...reasons.keys()].join(", "));
		for (const [kind, count] of reasons) assert.ok(count > 50, `${kind}: ${count}`);
	});
});
