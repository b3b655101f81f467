/** The commands get and range. */
import { type Command, Option } from "commander";
import { LINEARIZABLE, LOCAL } from "../../../core/client/node-calls.ts";
import { NO_LEADER, NOT_LEADER } from "../../../core/reasons.ts";
import type { Answer, BalsaClient } from "../../../platform/node/client/client.ts";
import { withClient } from "../../connect/connection.ts";
import type { Target } from "../../connect/target.ts";
import { failureOf, usage } from "../../terminal/exit.ts";
import { example } from "../../terminal/help.ts";
import { printCount, printRange, printValue } from "../../terminal/key-output.ts";
import type { Output } from "../../terminal/output.ts";
import { integer, memberId } from "../../terminal/parse.ts";
import {
	addBoundsOptions,
	addKeyOptions,
	type BoundsOptions,
	boundsOf,
	bytes,
	type KeyOptions,
	key,
	positive,
	revision,
} from "./key-input.ts";
import { checkReserved, hidesValues, RESERVED } from "./reserved.ts";

/** What to read of a range, and of which revision. */
interface ReadOptions extends KeyOptions {
	rev?: number;
	limit?: number;
	keysOnly?: boolean;
	countOnly?: boolean;
}

interface GetOptions extends ReadOptions, BoundsOptions {
	local?: boolean;
	follower?: boolean;
	from?: number;
	notBefore?: number;
}

const NO_FOLLOWER =
	"the member does not follow a leader, so it does not know whether its state is current: it may be removed or isolated. Read from another member, or without --follower; `balsa member list` shows the members";

const NOT_ALONE =
	"the member has no leader, so it cannot know that this client's key is still valid. Use the cluster's key, or a key with the right local (docs/security.md)";

const RANGE_HELP = `
Each pair is one line: in keys and values a backslash is \\\\, a tab \\t, a line end \\n, a carriage return \\r, and
each byte of another control character, or that is no UTF-8, \\xHH. --hex and --json have their own forms.
When a limit leaves some out, a line on stderr says so, and with --json a last line: {"more":true,"nextHex":…}.`;

function addReadOptions(command: Command): Command {
	return command
		.option("--rev <revision>", "read the state of this revision", positive)
		.option("--limit <pairs>", "most pairs", integer(1, 1_000_000))
		.addOption(new Option("--keys-only", "print no values").conflicts("countOnly"))
		.option("--count-only", "print only how many keys there are");
}

async function readRange(output: Output, from: Uint8Array, to: Uint8Array, options: ReadOptions): Promise<void> {
	const { countOnly, keysOnly, limit, rev } = options;
	if (countOnly && limit !== undefined) throw usage("--count-only counts all keys: leave out --limit");
	await withClient(options, async (client, target) => {
		const wanted = { keysOnly: keysOnly === true, limit: limit ?? 0, revision: rev ?? 0 };
		if (countOnly) printCount(output, options, await client.count(from, to, rev));
		else printRange(output, options, await client.range(from, to, wanted));
		if (target.key !== undefined && (await hidesValues(client, from, to)))
			output.error(`balsa: warning: values are left out: ${RESERVED}`);
	});
}

/** Reads one key. @throws CommandFailure if it is reserved */
function readKey(
	options: GetOptions,
	where: Uint8Array,
	read: (client: BalsaClient, target: Target) => Promise<Answer>,
): Promise<Answer> {
	return withClient(options, async (client, target) => {
		const answer = await read(client, target);
		if (target.key !== undefined) checkReserved(where, answer);
		return answer;
	});
}

/** Reads a key from one member. */
async function getFromMember(output: Output, name: string, options: GetOptions): Promise<void> {
	const where = key(name, options);
	const how = options.local ? LOCAL : LINEARIZABLE;
	const { from, notBefore = 0 } = options;
	const answer = await readKey(options, where, (client, { members }) =>
		client.getFrom(from ?? members[0].id, how, where, notBefore),
	);
	const isLost = answer.reason === NO_LEADER || answer.reason === NOT_LEADER;
	if (isLost && options.follower) throw failureOf(answer.reason, NO_FOLLOWER);
	if (isLost) throw failureOf(answer.reason, NOT_ALONE);
	printValue(output, options, name, answer, options.local === true);
}

async function get(output: Output, name: string, options: GetOptions): Promise<void> {
	const { countOnly, follower, from, fromKey, keysOnly, limit, local, notBefore, prefix, rev } = options;
	const isRange = prefix || fromKey || keysOnly || countOnly || limit !== undefined;
	if (local && follower) throw usage("a read is either --local or --follower");
	if (local || follower) {
		if (isRange || rev !== undefined)
			throw usage("one member serves only the present value of one key: leave out --local and --follower");
		return getFromMember(output, name, options);
	}
	if (from !== undefined || notBefore !== undefined)
		throw usage("--from and --not-before go with --local or --follower");
	if (isRange) return readRange(output, ...boundsOf(name, options), options);
	const where = key(name, options);
	printValue(output, options, name, await readKey(options, where, (client) => client.getAt(where, rev ?? 0)), false);
}

export function addReadCommands(balsa: Command, output: Output): void {
	addReadOptions(addBoundsOptions(addKeyOptions(balsa.command("get <key>"))))
		.description(
			"Print the value of a key, and a line end; or the keys and values of many keys, as `balsa range` does. A pipe or a file gets the exact bytes of a value, and a terminal gets escapes for its control characters.",
		)
		.option("--follower", "let one member serve the read itself, linearizably")
		.option(
			"--local",
			"read the state of one member, however old it is; stderr shows its age, even if the key is missing",
		)
		.option("--from <member>", "id of that member (default: the first one)", memberId)
		.option("--not-before <revision>", "wait until that member has reached this revision", revision)
		.addHelpText(
			"after",
			example(
				"get colour",
				"get colour --json",
				"get colour --rev 7",
				"get --prefix room/3/",
				'get --prefix "" --count-only',
				"get colour --local --from 2",
			),
		)
		.action((name: string, options: GetOptions) => get(output, name, options));
	addReadOptions(addKeyOptions(balsa.command("range [from] [to]")))
		.description("Print the keys from FROM up to, not including, TO: key, tab, value; without TO, up to the last key.")
		.addHelpText("after", `${RANGE_HELP}\n${example("range", "range a m --limit 10")}`)
		.action((from = "", to = "", options: ReadOptions) =>
			readRange(output, bytes(from, options, "key"), bytes(to, options, "key"), options),
		);
}
