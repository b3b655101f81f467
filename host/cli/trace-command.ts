/** The command trace: the way of a write through the members. */
import type { Command } from "commander";
import { UNREACHABLE } from "../../core/reasons.ts";
import { WRITE_ROWS } from "../../core/wire/records.ts";
import type { BalsaClient } from "../../platform/node/client/client.ts";
import { Traces, type WriteTrace } from "../admin/traces.ts";
import { addConnectionOptions, type JsonOptions, withClient } from "../connect/connection.ts";
import { failureOf, refused, usage } from "../terminal/exit.ts";
import { example } from "../terminal/help.ts";
import { check } from "../terminal/key-output.ts";
import type { Output } from "../terminal/output.ts";
import { integer } from "../terminal/parse.ts";

interface TraceOptions extends JsonOptions {
	id?: number;
	next?: boolean;
}

const TIMEOUT_MS = 10_000;
/** A member that is off must not keep the command waiting. */
const ANSWER_MS = 1500;

function headOf({ beginMs, endMs, id, index, revision }: WriteTrace): string {
	return `request ${id}: entry ${index}, ${revision > 0 ? `revision ${revision}, ` : ""}${(endMs - beginMs).toFixed(1)} ms`;
}

function wayOf(write: WriteTrace): string {
	const hops: [timeMs: number, node: number, text: string][] = [
		[write.beginMs, write.node, "leads, and gets the request"],
	];
	for (const { beginMs, endMs, node } of write.copies) {
		if (node !== write.node) hops.push([beginMs, node, "gets the entry"]);
		hops.push([endMs, node, "has it on flash"]);
	}
	hops.push([write.endMs, write.node, "answers the client"]);
	const lines = hops
		.sort(([one], [other]) => one - other)
		.map(([timeMs, node, text]) => `${(timeMs - write.beginMs).toFixed(1).padStart(7)} ms  member ${node} ${text}`);
	return [headOf(write), ...lines, `The followers' clocks were read to within ${write.errorMs.toFixed(1)} ms.`].join(
		"\n",
	);
}

/** @returns the revision of the key's last write, or of its next one */
async function revisionOf(client: BalsaClient, key: string, isNext?: boolean): Promise<number> {
	if (isNext)
		for await (const { events, revision } of client.watch(key))
			if (events.some(({ version }) => version > 0)) return revision;
	const answer = await client.get(key);
	check(answer);
	return answer.modRevision;
}

async function trace(key: string | undefined, options: TraceOptions, output: Output): Promise<void> {
	const { id, json, next } = options;
	if (key !== undefined && id !== undefined) throw usage("give a key or --id, not both");
	if (key === undefined && next) throw usage("--next needs a key");
	await withClient(options, async (client, { members }) => {
		const ids = members.map((member) => member.id);
		const revision = key === undefined ? undefined : await revisionOf(client, key, next);
		const writes = await new Traces(client).next(ids, Math.min(ANSWER_MS, options.timeout));
		if (writes === undefined) throw failureOf(UNREACHABLE);
		if (key === undefined && id === undefined) {
			for (const write of writes) output.out(`${json ? JSON.stringify(write) : headOf(write)}\n`);
			return;
		}
		const found = writes.find((write) => write.id === id || write.revision === revision);
		if (found === undefined)
			throw refused(
				`NOT_RECORDED: a leader remembers its last ${WRITE_ROWS} writes since its boot, and this is none of them; \`balsa trace KEY --next\` waits for the next one`,
			);
		output.out(`${json ? JSON.stringify(found) : wayOf(found)}\n`);
	});
}

export function addTraceCommand(balsa: Command, output: Output): void {
	addConnectionOptions(balsa.command("trace"), TIMEOUT_MS)
		.description("Show when a recent write reached each member. Without a key or --id, list the recent writes.")
		.argument("[key]", "show the last write that set this key")
		.option("--id <n>", "show the write with this request id", integer(1, Number.MAX_SAFE_INTEGER))
		.option("--next", "wait for the next write that sets the key")
		.option("--json", "print a line of JSON for each write")
		.addHelpText("after", example("trace colour", "trace colour --next"))
		.action((key: string | undefined, options: TraceOptions) => trace(key, options, output));
}
