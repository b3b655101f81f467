/** The error reference. Its texts are those of the tables, messages and docstrings of the product. */

import { UNKNOWN_FORMAT } from "../../../core/journal/status.ts";
import { EXIT_CODES, explanationOf } from "../../../host/terminal/exit.ts";
import { adviceOf, NEWER_OR_OLD } from "../../../platform/node/member/status-words.ts";
import { page, prose, sentence, table } from "./markdown.ts";
import { membersOf } from "./members.ts";
import { type Message, messagesIn } from "./messages.ts";
import { exportsOf, sourceOf } from "./source.ts";

export interface Code {
	readonly name: string;
	readonly number: number;
	/** What happened, from the docstring of the constant. */
	readonly meaning: string;
	/** What the command prints about it. */
	readonly advice: string | undefined;
}

/** @returns the numbered constants of a source, except 0, which means success */
function codesOf(path: string, adviceFor: (number: number) => string | undefined): Code[] {
	return Array.from(exportsOf(sourceOf(path)), ([name, { docstring, nodes }]) => {
		const value = nodes[0].type === "VariableDeclarator" ? nodes[0].init : undefined;
		const number = value?.type === "NumericLiteral" ? value.value : 0;
		return { name, number, meaning: docstring, advice: adviceFor(number) };
	})
		.filter(({ number }) => number > 0)
		.sort((one, other) => one.number - other.number);
}

/** @returns the reasons for which a request can fail */
export function reasons(): Code[] {
	return codesOf("core/reasons.ts", explanationOf);
}

/** @returns the reasons for which a member cannot start from its flash */
export function flashStatuses(): Code[] {
	return codesOf("core/journal/status.ts", (status) =>
		status === UNKNOWN_FORMAT ? NEWER_OR_OLD : adviceOf(status) === adviceOf(-1) ? undefined : adviceOf(status),
	);
}

function codeTable(codes: readonly Code[]): string {
	const rows = codes.map(({ advice = "", meaning, name, number }) => [
		`\`${name}\` (${number})`,
		prose(meaning),
		prose(sentence(advice)),
	]);
	return table(["Name", "What happened", "What `balsa` prints, and what to do"], rows);
}

/** Errors whose messages are put together at run time, so that the source has no sentence to show. */
const EXPLAINED: { readonly [name: string]: string } = {
	BAD_ADDRESS:
		"The other members could not use this address, and the message says why. Give the IPv4 address and port at which they reach this member.",
	GATEWAY:
		"The gateway had an unexpected error, which the message quotes. A write may have been applied, so read the key before you try again.",
	INTERNAL:
		"The launcher of the local cluster had an unexpected error, which the message quotes. Look at the terminal in which you started the cluster.",
	NOT_IN_BALSA: "Balsa does not have this part of etcd's API. docs/gateway.md says what it has.",
	NO_BROKER:
		"`balsa mqtt` cannot connect to the broker, and the message says why. Check the broker's address, the user and the certificates (docs/mqtt.md).",
	NO_SPARE_PATH:
		"Some boards could not reach each other if the router failed, and the message says which and why. Give every board the spare path, on one channel and within range of the others (docs/network.md).",
	SMALL_STACK:
		"The manifest gives XS too small a stack. Raise `stack` under `creation` to the size that the message names (docs/esp32.md).",
	STOPPED:
		"The member of `balsa serve` has stopped because of the error that the message quotes, such as a failed disk. Fix the cause, and start the member again.",
};

/** Each message has a row of its own. */
function messageTable(messages: readonly Message[]): string {
	const names = [...new Set(messages.map(({ name }) => name))].sort();
	const rows = names.flatMap((name) => {
		const texts = new Set(messages.filter((message) => message.name === name).map(({ text }) => text));
		// A message that consists only of placeholders would explain nothing.
		const worded = [...texts].filter((text) => /\w+ \w+/.test(text.replace(/\{\w+\}/g, "")));
		if (name in EXPLAINED) worded.push(EXPLAINED[name]);
		if (worded.length === 0)
			throw new Error(`no message explains ${name}: add it to EXPLAINED in ${import.meta.filename}`);
		return worded.map((text) => [`\`${name}\``, prose(text)]);
	});
	return table(["Name", "Message"], rows);
}

/** @returns the list in the docstring of `ClusterError.code` */
function clusterErrorCodes(): string {
	const declaration = exportsOf(sourceOf("application/runtime/errors.ts")).get("ClusterError")!;
	const { docstring } = membersOf(declaration).find(({ name }) => name === "code")!;
	return prose(docstring.slice(docstring.indexOf("\n- ") + 1));
}

export function errorsPage(): string {
	const messages = messagesIn(["host", "platform/node"]);
	const isProblem = ({ path }: Message) => /^host\/admin\/(status-|.*-problems)/.test(path);
	const isFromGateway = ({ path }: Message) => path.startsWith("host/gateway/");
	return page(
		"Error reference",
		"Every error has a name in capitals, such as `NO_LEADER`. Search this page for that name. " +
			"A word in braces, such as {path}, stands for a part of a message that varies. " +
			"[Troubleshooting](../troubleshooting.md) has longer answers for the common cases.",
		"## Exit codes of the command",
		table(
			["Code", "Meaning"],
			EXIT_CODES.map(([number, meaning]) => [String(number), prose(sentence(meaning))]),
		),
		"`balsa lock` and `balsa elect` pass on the exit code of the command that they run, and exit with 75 if the lock was lost. Another program may hold it by then, so check what the command has left unfinished.",
		"## Errors in a program",
		"A call of [the module `balsa`](api.md#balsa) throws a `TypeError` or a `RangeError` for a wrong argument. " +
			"Every other failure is a [`ClusterError`](api.md#clustererror), whose field `code` says why. " +
			"These are the usual codes, and [the next section](#why-a-request-fails) has the rarer ones:",
		clusterErrorCodes(),
		"## Why a request fails",
		"These reasons are the same for the command, for programs and on the wire. The number shows whether to try again. " +
			"100 to 199: the request was not applied, and repeating it does not help until something changes. " +
			"200 to 299: the request was not applied, and it is safe to try again. " +
			"300: the request may or may not have been applied.",
		codeTable(reasons()),
		"## Problems that `balsa status` reports",
		"`balsa status` prints a line for each problem below its table, and `--json` lists the names in `problems`. " +
			"A member that refuses to serve, or whose path loses long datagrams, is reported with [its reason](#why-a-request-fails), " +
			"and a member that does not start with [the state of its flash](#why-a-member-does-not-start).",
		messageTable(messages.filter(isProblem)),
		"## Why a member does not start",
		"A member that cannot use its flash leaves the flash unchanged, and reports one of these states.",
		codeTable(flashStatuses()),
		"## Errors on the console of a board",
		"[When a node does not start](../esp32-console.md#when-a-node-does-not-start) explains what an ESP32 prints if it cannot run as a member. " +
			"`SELF_TEST_FAILED` concerns [the release of the SDK](../esp32.md#other-releases-of-the-sdk). " +
			"A board of profile F restarts with `TABLE_DAMAGED` if keys on its flash are corrupt. If that happens again, replace the board.",
		messageTable(messagesIn(["core/lsm"])),
		"## Other errors of the command and of Node.js programs",
		"In a Node.js program, the name is the `code` of a `Refusal`.",
		messageTable(messages.filter((message) => !isProblem(message) && !isFromGateway(message))),
		"## Errors of the gateway",
		"[The gateway](../gateway.md) uses etcd's own error where etcd has one. Its other errors are these.",
		messageTable(messages.filter(isFromGateway)),
	);
}
