/** Each command of the store can be sent by a board's client, by `BalsaClient` and by `balsa`, and the manual knows it. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { mock } from "node:test";
import { Client } from "../../../core/client/client.ts";
import * as storeCalls from "../../../core/client/store-calls.ts";
import { COMMANDS, COMPARE_AND_PUT, DELETE, PUT, PUT_LEASED } from "../../../core/command.ts";
import { BASE_LEVEL, HIGHEST_LEVEL } from "../../../core/level.ts";
import { LEVEL_NOT_SPOKEN } from "../../../core/reasons.ts";
import { checkSparesUsers } from "../../../host/cli/keys/reserved.ts";
import { ROOT } from "../../../host/paths.ts";
import { check } from "../../../host/terminal/key-output.ts";
import { refusal } from "../../../platform/node/client/answers.ts";
import { CALLED, nameOf, SAMPLES_FILE, sampleOf } from "../../core/store/command-samples.ts";
import { useQuickTime } from "../../quick-time.ts";
import { HostCluster } from "./host-cluster.ts";
import { runCommand } from "./in-process.ts";

/** `Client` has a method for each of these, so they need no function in core/client/store-calls.ts. */
const OF_CLIENT = [PUT, DELETE, COMPARE_AND_PUT, PUT_LEASED];
const NEEDS_LEVEL = /needs a higher cluster level.*member set --level/;

function partOf<Part extends "boardCall" | "method" | "typed">(operation: number, part: Part) {
	return sampleOf(operation)[part] ?? assert.fail(`give ${nameOf(operation)} its \`${part}\` in ${SAMPLES_FILE}`);
}

/** Calls a function of `owner` by its name. */
function call(owner: object, name: string, file: string, values: readonly unknown[]): unknown {
	return Reflect.apply(Reflect.get(owner, name) ?? assert.fail(`add \`${name}\` to ${file}`), owner, values);
}

/** Fails unless a client in this process sends the command while `action` runs. */
async function assertSends(operation: number, action: () => Promise<void>): Promise<void> {
	const write = mock.method(Client.prototype, "write");
	try {
		await action();
		const isSent = write.mock.calls.some(({ arguments: [, sent] }) => sent === operation);
		assert.ok(isSent, `${nameOf(operation)} was not sent`);
	} finally {
		write.mock.restore();
	}
}

/** Clusters of one member that no test has used. They start together, so that the tests wait for only one election. */
const unused: HostCluster[] = [];

/** @returns a test that gets an empty cluster, and must send the command to it */
function withCluster(
	operation: number,
	test: (cluster: HostCluster) => Promise<void>,
	start = async () => unused.pop(),
) {
	return async () => {
		using cluster = (await start()) ?? assert.fail("no cluster is left");
		await assertSends(operation, () => test(cluster));
	};
}

function describeCommand(operation: number): void {
	describe(`the command ${nameOf(operation)}`, () => {
		const { level } = COMMANDS[operation];

		if (!OF_CLIENT.includes(operation))
			it("has a call for boards", () => {
				const [name, values] = partOf(operation, "boardCall");
				const client = { datagram: new Uint8Array(0), write: (_: number, sent: number) => sent };
				assert.equal(
					call(storeCalls, name, "core/client/store-calls.ts", [client, 1, ...Object.values(values)]),
					operation,
				);
			});

		it(
			"has a method of BalsaClient",
			withCluster(operation, async (cluster) => {
				const [name, values] = partOf(operation, "method");
				const client = await cluster.client();
				const answer = (await call(client, name, "platform/node/client/client.ts", Object.values(values))) as object;
				assert.deepEqual(answer, { ...answer, ...sampleOf(operation).gives });
			}),
		);

		it(
			"has a subcommand of balsa",
			withCluster(operation, async (cluster) => {
				for (const [line, expected] of partOf(operation, "typed")) assert.match(await type(cluster, line), expected);
			}),
		);

		if (level <= BASE_LEVEL) return;
		it(
			"says what to do below its level",
			withCluster(
				operation,
				async (cluster) => assert.match(await type(cluster, partOf(operation, "typed")[0][0]), NEEDS_LEVEL),
				() => HostCluster.start(1, 0, undefined, [], BASE_LEVEL),
			),
		);

		it("is in the changelog", () => {
			const [name] = partOf(operation, "method");
			assert.ok(
				page("CHANGELOG.md").includes(`\`BalsaClient.${name}\``),
				`name \`BalsaClient.${name}\` in CHANGELOG.md`,
			);
		});
	});
}

/** @returns what `balsa` prints for a line, with an empty pipe as its input */
async function type(cluster: HostCluster, line: string): Promise<string> {
	const words = [...line.split(" "), ...cluster.flags()];
	const { error, out } = await runCommand(words, "utf8", { isTerminal: false, read: () => new Uint8Array(0) });
	return `${out}${error}`.trim();
}

function page(path: string): string {
	return readFileSync(join(ROOT, path), "utf8");
}

describe("the clients of the store", () => {
	useQuickTime();
	before(async () => {
		while (unused.length < 2 * CALLED.length) unused.push(await HostCluster.start(1));
	});
	after(() => {
		for (const cluster of unused.splice(0)) cluster.stop();
	});

	for (const operation of CALLED) describeCommand(operation);
});

describe("the cluster level of a command", () => {
	useQuickTime();
	it("is blamed for a refusal, and only a deletion of a range mentions the users", () => {
		const refused = refusal(LEVEL_NOT_SPOKEN);
		assert.throws(
			() => check(refused),
			({ message }: Error) => NEEDS_LEVEL.test(message) && !message.includes("users"),
		);
		assert.throws(() => checkSparesUsers(refused), /would also delete the users/);
	});

	it("is explained in docs/internals/protocol.md", () => {
		const text = page("docs/internals/protocol.md");
		for (let level = 1; level <= HIGHEST_LEVEL; level++)
			assert.ok(text.includes(`\n| ${level} | `), `add level ${level} to the table in docs/internals/protocol.md`);
	});
});
