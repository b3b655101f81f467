/** The output of all commands that read and write keys. */
import {
	COMPACTED,
	CONFLICT,
	DONE,
	FLASH_WORN,
	KEY_NOT_FOUND,
	LEVEL_NOT_SPOKEN,
	OUTCOME_UNKNOWN,
	reasonName,
} from "../../core/reasons.ts";
import { AGE_UNKNOWN } from "../../core/wire/client-messages.ts";
import type { Answer, CountAnswer, Pair, RangeAnswer } from "../../platform/node/client/client.ts";
import type { Operation, TransactionAnswer } from "../../platform/node/client/transaction/command.ts";
import { CommandFailure, EXIT_UNKNOWN, failureOf } from "./exit.ts";
import type { Output } from "./output.ts";
import { hexOf, textOf } from "./parse.ts";
import { escaped } from "./terminal-text.ts";

export { escaped };

export interface PrintOptions {
	hex?: boolean;
	json?: boolean;
}

interface RangePrintOptions extends PrintOptions {
	keysOnly?: boolean;
}

/** For a write whose datagram seems to be too long for the path. */
const TOO_LONG =
	"no answer in time, although a member answers shorter datagrams: the path to it may lose what is longer than its MTU (docs/network.md); read the key to find out";

const LEVEL_TOO_LOW =
	"this command needs a higher cluster level, so nothing was changed. Update all members, then raise the level with `balsa member set --level` (docs/reference/commands.md)";

/** @throws CommandFailure for a call whose reason is not DONE */
export function check(answer: Answer): void {
	if (answer.reason === CONFLICT && answer.modRevision > 0)
		throw failureOf(
			answer.reason,
			`the key is at revision ${answer.modRevision}; read it again, then compare with that`,
		);
	if (answer.reason === CONFLICT) throw failureOf(answer.reason, "there is no such key; revision 0 creates it");
	if (answer.reason === COMPACTED)
		throw failureOf(COMPACTED, `the oldest revision that the store still has is ${answer.revision}`);
	if (answer.reason === OUTCOME_UNKNOWN && answer.isTooLong) throw failureOf(answer.reason, TOO_LONG);
	if (answer.reason === OUTCOME_UNKNOWN && answer.lastRefusal === FLASH_WORN)
		throw failureOf(answer.reason, `the last attempt met ${failureOf(FLASH_WORN).message}`);
	if (answer.reason === LEVEL_NOT_SPOKEN) throw failureOf(answer.reason, LEVEL_TOO_LOW);
	if (answer.reason !== DONE) throw failureOf(answer.reason);
}

export function line(output: Output, value: object): void {
	output.out(`${JSON.stringify(value)}\n`);
}

/** @returns the bytes under their name, or as hexadecimal digits under `nameHex` if they are not UTF-8 text */
export function field(name: string, value: Uint8Array, isHex: boolean): { [name: string]: string } {
	const text = isHex ? hexOf(value) : textOf(value);
	return text === undefined ? { [`${name}Hex`]: hexOf(value) } : { [name]: text };
}

export function printWrite(output: Output, options: PrintOptions, answer: Answer): void {
	check(answer);
	const { revision, createRevision, modRevision, version } = answer;
	if (options.json) line(output, { revision, createRevision, modRevision, version });
	else output.out(`revision ${revision}\n`);
}

/** The age of a member's local answer. It is also printed for a missing key, where an old answer misleads most. */
function ageOf({ ageMs, index, member, revision }: Answer): string {
	const age = ageMs === AGE_UNKNOWN ? "of unknown age" : `leader heard ${ageMs} ms ago`;
	return `member ${member}: revision ${revision}, index ${index}, ${age}`;
}

/** @param isLocal the answer is one member's local state, however old */
export function printValue(
	output: Output,
	options: PrintOptions,
	name: string,
	answer: Answer,
	isLocal: boolean,
): void {
	const { ageMs, createRevision, index, lease, modRevision, reason, revision, version } = answer;
	const isFound = reason === DONE;
	const isHex = options.hex === true;
	if (!isFound && reason !== KEY_NOT_FOUND) return check(answer);
	const numbers = { revision, createRevision, modRevision, version, ...(lease > 0 ? { lease } : {}) };
	const found = { ...field("value", answer.value, isHex), ...numbers };
	const age = { index, leaderAgeMs: ageMs === AGE_UNKNOWN ? null : ageMs };
	if (options.json)
		line(output, {
			key: name,
			...(isFound ? found : { found: false, revision }),
			...(isLocal || index > 0 ? age : {}),
		});
	else if (isFound)
		output.out(Buffer.concat([isHex ? Buffer.from(hexOf(answer.value)) : answer.value, Buffer.from("\n")]));
	if (isLocal && !options.json) output.error(ageOf(answer));
	check(answer);
}

/** @returns the fields of a pair for JSON. @param hasValue false if only keys were read */
function fieldsOf(pair: Pair, isHex: boolean, hasValue: boolean): object {
	const { createRevision, lease, modRevision, version } = pair;
	return {
		...field("key", pair.key, isHex),
		...(hasValue ? field("value", pair.value, isHex) : {}),
		createRevision,
		modRevision,
		version,
		...(lease > 0 ? { lease } : {}),
	};
}

function printPair(output: Output, options: RangePrintOptions, pair: Pair): void {
	const isHex = options.hex === true;
	const hasValue = options.keysOnly !== true;
	const text = isHex ? hexOf : escaped;
	if (options.json) line(output, fieldsOf(pair, isHex, hasValue));
	else output.out(hasValue ? `${text(pair.key)}\t${text(pair.value)}\n` : `${text(pair.key)}\n`);
}

export function printRange(output: Output, options: RangePrintOptions, answer: RangeAnswer): void {
	check(answer);
	for (const pair of answer.pairs) printPair(output, options, pair);
	printMore(output, options, answer);
	if (!answer.isOneState)
		output.error("others wrote so much meanwhile that the keys are of different revisions; read fewer at once");
}

export function printCount(output: Output, options: PrintOptions, answer: CountAnswer): void {
	check(answer);
	if (options.json) line(output, { count: answer.count, revision: answer.revision });
	else output.out(`${answer.count}\n`);
}

/** @param operations the list that was applied */
export function printTransaction(
	output: Output,
	options: PrintOptions,
	answer: TransactionAnswer,
	operations: readonly Operation[],
): void {
	check(answer);
	const { holds, reads, revision } = answer;
	const gets = operations.filter((operation) => operation.kind === "get");
	const failed = reads.find(({ reason }) => reason !== DONE);
	if (options.json) {
		const isHex = options.hex === true;
		const found = reads.map(({ more, pairs, reason }, at) =>
			reason === DONE
				? { pairs: pairs.map((pair) => fieldsOf(pair, isHex, gets[at].keysOnly !== true)), more }
				: { error: reasonName(reason) },
		);
		line(output, { succeeded: holds, revision, reads: found });
	} else {
		output.out(`${holds ? "SUCCESS" : "FAILURE"}\nrevision ${revision}\n`);
		for (const [at, read] of reads.entries()) {
			output.out("\n");
			if (read.reason === DONE) printRange(output, { ...options, keysOnly: gets[at].keysOnly === true }, read);
		}
	}
	// Otherwise a script would take the empty output for a key that does not exist.
	if (failed !== undefined)
		throw new CommandFailure(
			EXIT_UNKNOWN,
			`READ_LOST: the transaction is done, but one of its gets failed (${reasonName(failed.reason)}). Do not repeat it; \`balsa get\` reads the present state`,
		);
}

/** Prints how many keys a deletion, or the end of a lease, has deleted. */
export function printDeleted(output: Output, options: PrintOptions, answer: CountAnswer): void {
	check(answer);
	const { count, revision } = answer;
	if (options.json) line(output, { deleted: count, revision });
	else output.out(`${count} ${count === 1 ? "key" : "keys"} deleted, revision ${revision}\n`);
}

/** Reports that a limit left out some pairs, and where they begin. */
function printMore(output: Output, options: PrintOptions, { more, pairs }: RangeAnswer): void {
	const last = pairs.at(-1);
	if (!more || last === undefined) return;
	const next = `${hexOf(last.key)}00`;
	if (options.json) line(output, { more: true, nextHex: next });
	else output.error(`there is more: \`balsa range --hex ${next}\` goes on from there`);
}
