/** Keys, values and ranges on the command line, and the options of all commands that take them. */

import { type Command, Option } from "commander";
import { TIMEOUT_MS } from "../../../core/client/timing.ts";
import { VALUE_TOO_LARGE } from "../../../core/reasons.ts";
import { nextKey, withPrefix } from "../../../platform/node/client/data.ts";
import { STDIN } from "../../../platform/node/files/limited-file.ts";
import { addConnectionOptions, type ConnectionOptions } from "../../connect/connection.ts";
import { failureOf, usage } from "../../terminal/exit.ts";
import type { Input } from "../../terminal/input.ts";
import type { PrintOptions } from "../../terminal/key-output.ts";
import { bytesOf, integer } from "../../terminal/parse.ts";

export interface KeyOptions extends ConnectionOptions, PrintOptions {}

/** Which keys a command means besides the one that it names. */
export interface BoundsOptions {
	prefix?: boolean;
	fromKey?: boolean;
}

const NUMBER_MAX = 2 ** 48 - 1;
export const revision = integer(0, NUMBER_MAX);
/** A revision or the id of a lease. */
export const positive = integer(1, NUMBER_MAX);

/** Limit for what is on stdin: the longest value that any cluster accepts. */
const INPUT_BYTES_MAX = 65_535;

export function addKeyOptions(command: Command): Command {
	return addConnectionOptions(command, TIMEOUT_MS)
		.option("--hex", "read and print keys and values as hexadecimal digits, not as UTF-8 text")
		.option("--json", "print the fields as JSON");
}

export function addBoundsOptions(command: Command): Command {
	return command
		.addOption(new Option("--prefix", "all keys that begin with KEY").conflicts("fromKey"))
		.option("--from-key", "all keys from KEY on");
}

/** @throws CommandFailure that names `what` if the text has no valid bytes */
export function bytes(text: string, options: PrintOptions, what: string): Uint8Array {
	try {
		return bytesOf(text, options.hex === true, what);
	} catch (error) {
		throw usage((error as Error).message);
	}
}

export function key(text: string, options: PrintOptions): Uint8Array {
	const result = bytes(text, options, "key");
	if (result.length === 0) throw usage("a key has at least one byte");
	return result;
}

/** @returns where the keys that a command means begin, and the key before which they end; that is empty for no end */
export function boundsOf(text: string, options: PrintOptions & BoundsOptions): [from: Uint8Array, to: Uint8Array] {
	if (options.prefix) return withPrefix(bytes(text, options, "prefix"));
	if (options.fromKey) return [bytes(text, options, "key"), new Uint8Array(0)];
	const name = key(text, options);
	return [name, nextKey(name)];
}

/** @param text undefined or "-": the value is the content of stdin, unchanged; with --hex, its hexadecimal digits */
export function valueFrom(text: string | undefined, options: KeyOptions, input: Input): Uint8Array {
	if (text !== undefined && text !== STDIN) return bytes(text, options, "value");
	if (text === undefined && input.isTerminal)
		throw usage("no value: give one, pipe one in, or type one after `-`, ended by Ctrl-D");
	if (text === undefined && input.isAbsent)
		throw usage('no value, and stdin is /dev/null or closed: give one, pipe one in, or give "" for an empty value');
	// Two digits for each byte; line ends between them are ignored.
	const most = options.hex ? 4 * INPUT_BYTES_MAX : INPUT_BYTES_MAX;
	const found = input.read(STDIN, most);
	if (found === undefined)
		throw failureOf(VALUE_TOO_LARGE, `stdin has more than ${most} bytes, which no cluster takes`);
	return options.hex ? bytes(Buffer.from(found).toString("latin1").replace(/\s/g, ""), options, "value") : found;
}
