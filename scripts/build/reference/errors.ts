/** The error reference. Its texts are those of the tables, messages and docstrings of the product. */

import { EXIT_CODES, explanationOf } from "../../../host/terminal/exit";
import { adviceOf } from "../../../platform/node/member/status-words";
import { page, prose, sentence, table } from "./markdown";
import { membersOf } from "./members";
import { type Message, messagesIn } from "./messages";
import { exportsOf, sourceOf } from "./source";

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
		adviceOf(status) === adviceOf(-1) ? undefined : adviceOf(status),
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

function messageTable(messages: readonly Message[]): string {
	const names = [...new Set(messages.map(({ name }) => name))].sort();
	const rows = names.map((name) => {
		const texts = new Set(messages.filter((message) => message.name === name).map(({ text }) => text));
		// A message that consists only of placeholders would explain nothing.
		const worded = [...texts].filter((text) => /\w+ \w+/.test(text.replace(/\{\w+\}/g, "")));
		return [`\`${name}\``, worded.map(prose).join("<br>") || "The message describes the cause."];
	});
	return table(["Name", "Messages"], rows);
}

function clusterErrorCodes(): string {
	const declaration = exportsOf(sourceOf("core/application/errors.ts")).get("ClusterError")!;
	return prose(membersOf(declaration).find(({ name }) => name === "code")!.docstring);
}

export function errorsPage(): string {
	const messages = messagesIn(["host", "platform/node"]);
	const isProblem = ({ path }: Message) => /^host\/admin\/(status-|.*-problems)/.test(path);
	const isOfGateway = ({ path }: Message) => path.startsWith("host/gateway/");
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
		"`balsa lock` and `balsa elect` pass on the exit code of the command that they run, and exit with 75 if the lock was lost.",
		"## Errors in a program",
		"A call of [the module `balsa`](api.md#balsa) throws a `TypeError` or a `RangeError` for a wrong argument. " +
			"Every other failure is a [`ClusterError`](api.md#clustererror), which has the field `code`:",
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
		"## Other errors of the command and of Node.js programs",
		"In a Node.js program, the name is the `code` of a `Refusal`.",
		messageTable(messages.filter((message) => !isProblem(message) && !isOfGateway(message))),
		"## Errors of the gateway",
		"[The gateway](../gateway.md) uses etcd's own error where etcd has one. Its other errors are these.",
		messageTable(messages.filter(isOfGateway)),
	);
}
