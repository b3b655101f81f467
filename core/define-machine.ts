/** The module `balsa/machine`. A description is plain data, from which each node makes a replica/described-machine.ts. */
export { BAD_REQUEST, CONFLICT, FORBIDDEN, KEY_NOT_FOUND, NO_SPACE } from "./reasons.ts";

/** A member keeps the last answer of each client in RAM. */
const ANSWER_BYTES_MAX = 256;
const U32_MAX = 0xffffffff;
const FIELDS = Object.freeze(["kind", "stateBytes", "commandBytes", "answerBytes", "apply", "query"]);

/**
 * Serves a command or a question.
 * @param answer all zeros at first. The caller of `submit` or `query` gets these bytes
 * @returns nothing; or, to refuse before changing anything, a reason of this module. Any other result counts as
 * BAD_REQUEST
 */
// biome-ignore lint/suspicious/noConfusingVoidType: a function without `return` must fit
export type MachineFunction = (state: DataView, command: DataView, answer: DataView) => number | void;

/** A state machine whose state is one buffer. Its functions get that buffer, and must keep nothing anywhere else. */
export interface MachineDescription {
	/**
	 * Identifies the state machine: a number of your choice from 1 to 4,294,967,295. A member does not start on a flash that
	 * was written with another `kind` or another `stateBytes`.
	 */
	readonly kind: number;
	/** The size of the state, which is all zeros at first. docs/state-machine.md has the limit of each profile. */
	readonly stateBytes: number;
	/**
	 * The size of a command and of a question. A shorter one is padded with zeros, and a longer one is refused with
	 * REQUEST_TOO_LARGE.
	 */
	readonly commandBytes: number;
	/** The size of an answer, up to 256. By default 0. */
	readonly answerBytes?: number | undefined;
	/**
	 * Changes the state by one command: a function, or an object with a function for each first byte that a command may
	 * have. Another first byte is then refused with BAD_REQUEST before it reaches the log.
	 *
	 * Every member calls it with the same commands in the same order, and again after a restart. So it must use no clock,
	 * no random numbers and no pins. An exception stops every member.
	 */
	readonly apply: MachineFunction | Readonly<Record<number, MachineFunction>>;
	/** Answers a question, and must not change the state. An exception refuses the question with BAD_REQUEST. */
	readonly query?: MachineFunction | undefined;
}

function checkNumber(value: unknown, name: string, least: number, most: number): void {
	if (!(typeof value === "number" && Number.isInteger(value) && value >= least && value <= most))
		throw new RangeError(`${name} of defineMachine must be a whole number from ${least} to ${most}`);
}

function checkOperations(operations: MachineDescription["apply"] | undefined): void {
	const entries = typeof operations === "object" && operations !== null ? Object.entries(operations) : [];
	if (entries.length === 0) throw new TypeError("defineMachine needs apply: a function, or one for each command");
	for (const [byte, operation] of entries)
		if (String(Number(byte) & 0xff) !== byte || typeof operation !== "function")
			throw new TypeError(`apply of defineMachine has ${byte}, but takes only functions under numbers from 0 to 255`);
}

/**
 * Describes a state machine of your own, which replaces the key-value store. Give the result to `Cluster` as the option
 * `machine`. Each member gets its own state, and Balsa takes care of snapshots and of comparing the members' states.
 * @throws TypeError or RangeError that names a wrong field
 * @example
 * import Cluster from "balsa";
 * import { defineMachine, NO_SPACE } from "balsa/machine";
 *
 * const parking = defineMachine({
 * 	kind: 1,
 * 	stateBytes: 1,
 * 	commandBytes: 1,
 * 	answerBytes: 1,
 * 	apply(state, command, answer) {
 * 		const cars = state.getUint8(0) + command.getUint8(0);
 * 		if (cars > 40) return NO_SPACE;
 * 		state.setUint8(0, cars);
 * 		answer.setUint8(0, 40 - cars);
 * 	},
 * });
 * const cluster = new Cluster({ machine: parking });
 * const [free] = await cluster.submit(Uint8Array.of(2));
 * trace(free, " places are free\n"); // 38 places are free
 */
export function defineMachine(description: MachineDescription): MachineDescription {
	if (typeof description?.apply !== "function") checkOperations(description?.apply);
	for (const name of Object.keys(description))
		if (!FIELDS.includes(name)) throw new TypeError(`defineMachine has no field ${name}; it has ${FIELDS.join(", ")}`);
	if (description.query !== undefined && typeof description.query !== "function")
		throw new TypeError("query of defineMachine must be a function");
	checkNumber(description.kind, "kind", 1, U32_MAX);
	checkNumber(description.stateBytes, "stateBytes", 1, U32_MAX);
	checkNumber(description.commandBytes, "commandBytes", 1, U32_MAX);
	checkNumber(description.answerBytes ?? 0, "answerBytes", 0, ANSWER_BYTES_MAX);
	if (typeof description.apply !== "function") Object.freeze(description.apply);
	return Object.freeze(description);
}
