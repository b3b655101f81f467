/** The command watch. */
import type { Command } from "commander";
import { COMPACTED, DONE, KEY_NOT_FOUND } from "../../../core/reasons.ts";
import { type WatchEvent, WatchFailure } from "../../../platform/node/client/client.ts";
import { NO_END } from "../../../platform/node/client/data.ts";
import { NO_PLACE } from "../../../platform/node/client/watch.ts";
import { withClient } from "../../connect/connection.ts";
import { type CommandFailure, failureOf } from "../../terminal/exit.ts";
import { example } from "../../terminal/help.ts";
import { check, escaped, field, line } from "../../terminal/key-output.ts";
import type { Output } from "../../terminal/output.ts";
import { hexOf } from "../../terminal/parse.ts";
import {
	addBoundsOptions,
	addKeyOptions,
	type BoundsOptions,
	boundsOf,
	type KeyOptions,
	key,
	positive,
} from "./key-input.ts";

/** A board's history is short, so the command keeps this much for a reader that pauses. */
const UNREAD_BYTES_MAX = 8 * 1024 * 1024;

interface WatchOptions extends KeyOptions, BoundsOptions {
	rev?: number;
	prevValue?: boolean;
}

/** Runs `work` with a signal for Ctrl-C, `kill`, or a reader that has closed the pipe. */
export async function untilEnded(work: (signal: AbortSignal) => Promise<void>): Promise<void> {
	const controller = new AbortController();
	const stop = (): void => controller.abort();
	process.once("SIGINT", stop).once("SIGTERM", stop);
	process.stdout.once("error", stop);
	await work(controller.signal).finally(() => {
		process.off("SIGINT", stop).off("SIGTERM", stop);
		process.stdout.off("error", stop);
	});
}

/** Waits for a reader that is far behind, because lines would pile up in memory. The signal ends the wait. */
export function untilRead(output: Output, signal: AbortSignal): Promise<void> {
	return new Promise((resolve) => {
		const end = () => {
			signal.removeEventListener("abort", end);
			resolve();
		};
		signal.addEventListener("abort", end);
		if (signal.aborted || output.drained === undefined) end();
		else void output.drained(UNREAD_BYTES_MAX).then(end);
	});
}

function printEvent(output: Output, options: WatchOptions, event: WatchEvent): void {
	const { before, createRevision, isDeletion, key, lease, modRevision, value, version } = event;
	const isHex = options.hex === true;
	const text = (bytes: Uint8Array) => (isHex ? hexOf(bytes) : escaped(bytes));
	const type = isDeletion ? "delete" : "put";
	if (options.json) {
		const now = isDeletion ? {} : { ...field("value", value, isHex), createRevision, version, lease };
		const old =
			before === undefined ? {} : { ...field("prevValue", before.value, isHex), prevRevision: before.modRevision };
		return line(output, { revision: modRevision, type, ...field("key", key, isHex), ...now, ...old });
	}
	const columns = [String(modRevision), type, text(key), isDeletion ? "" : text(value)];
	if (options.prevValue) columns.push(before === undefined ? "" : text(before.value));
	output.out(`${columns.join("\t")}\n`);
}

async function watch(output: Output, options: WatchOptions, name: string): Promise<void> {
	const [from, to] = options.prefix || options.fromKey ? boundsOf(name, options) : [key(name, options)];
	await withClient(options, async (client) => {
		// This read says whether the cluster serves, and from which revision on "now" is.
		const present = await client.get(from.length === 0 ? NO_END : from);
		if (present.reason !== DONE && present.reason !== KEY_NOT_FOUND) check(present);
		const revision = options.rev ?? present.revision + 1;
		const ahead = revision > present.revision + 1 ? ` (the store is at ${present.revision})` : "";
		// Ctrl-C may follow the line at once.
		await untilEnded(async (signal) => {
			if (!options.json) output.error(`watching from revision ${revision} on${ahead}; Ctrl-C ends`);
			const onPlace = (hasPlace: boolean) =>
				output.error(hasPlace ? "the watch has a place again" : `balsa: warning: ${NO_PLACE}`);
			const wanted = { withBefore: options.prevValue === true, revision, signal, onPlace };
			for await (const { events } of client.watch(from, to, wanted)) {
				for (const event of events) printEvent(output, options, event);
				await untilRead(output, signal);
			}
		}).catch((error) => {
			throw error instanceof WatchFailure ? failureOfWatch(error) : error;
		});
	});
}

function failureOfWatch({ oldest, reason }: WatchFailure): CommandFailure {
	if (reason !== COMPACTED) return failureOf(reason);
	return failureOf(reason, `the history begins at revision ${oldest}: read the keys, or watch with --rev ${oldest}`);
}

export function addWatchCommand(balsa: Command, output: Output): void {
	addBoundsOptions(addKeyOptions(balsa.command("watch <key>")))
		.description("Print each change of a key as it happens, until Ctrl-C: revision, put or delete, key, value.")
		.option("--rev <revision>", "begin at this revision, which may be past; without it, now", positive)
		.option("--prev-value", "also print the value before the change")
		.addHelpText(
			"after",
			`
Columns are separated by tabs, with the same escapes as in \`balsa range\`. No change is left out or printed twice, also
when members fail. It keeps 8 MiB of lines for a reader that pauses, and then waits. If the watch has waited or was away
for longer than the history lasts, it ends as COMPACTED.
${example("watch colour", "watch devices/ --prefix --prev-value", "watch '' --prefix --rev 1 --json")}`,
		)
		.action(async (name: string, options: WatchOptions) => watch(output, options, name));
}
