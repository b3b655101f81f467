/** What programs read from `balsa`: exit codes and JSON fields, of commands that really run with three members. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { mock } from "node:test";
import { COMMANDS } from "../../../core/command.ts";
import { OUTCOME_UNKNOWN } from "../../../core/reasons.ts";
import { eventName } from "../../../host/admin/events.ts";
import { main } from "../../../host/cli/main.ts";
import { failureOf } from "../../../host/terminal/exit.ts";
import { LATER, typedLines } from "../../core/store/command-samples.ts";
import { CLUSTER_ID, type HostCluster } from "../../host/cli/host-cluster.ts";

/** The files that the commands read. In a command, ./ is their folder. */
const FILES = {
	batch: "put b 1\ndel nothing\n",
	image: `\xe9${" ".repeat(31)}\x32\x54\xcd\xab${" ".repeat(200)}`,
	txn: 'mod("t") = "0"\n\nput t 1\nget t\n\nget t\n',
};

/** In their order. A released command stays as it is, because the release's lines name it. LEASE is the last lease. */
const WITH_CLUSTER = [
	"put a 1 --json",
	"put a 2",
	"delete a --json",
	"watch a --rev 2 --prev-value --json",
	"watch a --rev 3 --prev-value --json",
	"lease grant 600 --json",
	"put a 3 --lease LEASE",
	"put --hex ff ff",
	"trace a --json",
	"get a --json",
	"get a --local --from 2 --not-before 4 --json",
	"get a --rev 99",
	"get nothing --json",
	"range --json",
	"range --limit 1 --keys-only --json",
	"range --count-only --json",
	"cas c 0 1 --json",
	"cas c 0 2",
	"txn ./txn --json",
	"txn ./txn",
	"batch ./batch --json",
	"delete nothing",
	"delete --prefix c --json",
	"lease keep-alive LEASE --once --json",
	"lease ttl LEASE --json",
	"lease list --json",
	"lease revoke LEASE --json",
	"lease ttl LEASE",
	"compact 4 --json",
	"watch a --rev 1",
	"elect nobody",
	"user add door ./door.key --rights read --prefix door/",
	"user list --json",
	"update ./image --check --json",
	"status --json",
	"log --json",
	"member list --json",
	"backup ./backup",
	"put",
	"get a --no-such-option",
	"put balsa/alerts/events/0 1\t0\t7.tnq3c0\t9.tnq4k0\tpit\thigh",
	"events --json",
];

/** The store's commands of later levels, each after the raise that it needs. */
const AT_LATER_LEVELS = LATER.flatMap((operation) => [
	`member set --level ${COMMANDS[operation].level}`,
	...typedLines(operation),
]);

const WITHOUT_CLUSTER = [
	"--help",
	"no-such-command",
	"backup verify ./backup",
	"backup verify ./txn",
	"restore ./backup --data ./new --peers 1=127.0.0.1:7000 --profile F --secret-file ./key",
	`format --id 1 --data ./new --join --cluster-id ${CLUSTER_ID}`,
	"flash inspect ./new/1.flash --json",
	"flash inspect ./1.flash --json",
	"flash verify ./1.flash --json",
	"flash verify ./txn",
	"recover ./1.flash --json",
	`recover ./1.flash --force --cluster-id ${CLUSTER_ID} --address 127.0.0.1:7000 --json`,
];

/** @returns each field with its type. Whether a text is null depends on the run, so null counts as a string */
export function fieldsOf(value: unknown, path: string): string[] {
	if (Array.isArray(value)) return [`${path} array`, ...value.flatMap((each) => fieldsOf(each, `${path}[]`))];
	if (typeof value !== "object" || value === null) return [`${path} ${value === null ? "string" : typeof value}`];
	return Object.entries(value).flatMap(([name, each]) => fieldsOf(each, `${path}.${name}`));
}

/** Runs commands, and notes what they answer. */
class Transcript {
	readonly lines: string[] = [];
	readonly #folder: string;
	#lease = "";

	constructor(folder: string) {
		this.#folder = folder;
	}

	/** @param more options that the lines do not name */
	async run(command: string, more: readonly string[] = []): Promise<void> {
		const words = command
			.split(" ")
			.map((word) => word.replace("LEASE", this.#lease).replace("./", `${this.#folder}/`));
		const texts: string[] = [];
		const out = (data: string | Uint8Array) => {
			// A watch has no end, so it gets a signal at its first event.
			if (words[0] === "watch" && texts.length > 0) return;
			if (words[0] === "watch") process.emit("SIGTERM");
			texts.push(data.toString());
		};
		const code = await main([...words, ...more], { out, error: () => {} });
		this.lines.push(`exit ${command}: ${code}`);
		const values = words.includes("--json") ? texts.map((text) => JSON.parse(text)) : [];
		// In each release, a local read knows no age at a leader that has yet to apply a committed entry.
		if (words.includes("--local") && values[0]?.leaderAgeMs === null) values[0].leaderAgeMs = 0;
		for (const field of values.flatMap((value) => fieldsOf(value, "")))
			this.lines.push(`json ${command}: ${field.trim()}`);
		if (command.startsWith("lease grant")) this.#lease = `${values[0]?.lease}`;
	}
}

/**
 * @param cluster three members with the key in the file `key` of their folder. They have stopped afterwards
 * @param meanwhile runs when the members have keys and events
 */
export async function outputLines(cluster: HostCluster, meanwhile: () => Promise<string[]>): Promise<string[]> {
	const { folder } = cluster;
	for (const [name, text] of Object.entries(FILES)) writeFileSync(join(folder, name), text, "latin1");
	const members = [1, 2, 3].map((id) => `${id}=${cluster.address(id)}`).join();
	const at = ["--cluster", members, "--cluster-id", CLUSTER_ID, "--secret-file", join(folder, "key")];
	const transcript = new Transcript(folder);
	for (const command of WITH_CLUSTER) await transcript.run(command, at);
	const more = await meanwhile();
	for (const command of AT_LATER_LEVELS) await transcript.run(command, at);
	// Only boards serve the page, and the command asks one for its name.
	const page = mock.method(globalThis, "fetch", async () => Response.json({ name: "pump" }));
	await transcript.run("page --json", at).finally(() => page.mock.restore());
	// It may move the leadership, and some metrics are missing without a leader.
	await transcript.run("member set --priority 1=0 --json", at);
	for (const id of [1, 2, 3]) cluster.crash(id);
	for (const command of ["status --json --timeout 20", "put a 4 --timeout 20"]) await transcript.run(command, at);
	for (const command of WITHOUT_CLUSTER) await transcript.run(command);
	const events = Array.from({ length: 256 }, (_, event) => eventName(event)).filter((name) => !/\d/.test(name));
	return [
		...transcript.lines,
		...more,
		...events.map((name) => `event ${name}`),
		`exit if the outcome is unknown: ${failureOf(OUTCOME_UNKNOWN).exitCode}`,
	];
}
