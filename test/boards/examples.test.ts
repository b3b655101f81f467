/** The examples that are a whole firmware, each on three emulated boards. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Limits, PROFILE_S } from "../../core/limits.ts";
import { DONE } from "../../core/reasons.ts";
import { COMMAND_BYTES } from "../../examples/counter.ts";
import { type BuildOptions, buildBoard } from "../../host/build/emulated/build.ts";
import { CLIENT_MEMORY } from "../../host/build/toolchain/memory.ts";
import type { Cluster } from "../../host/emulator/cluster.ts";
import { waitFor } from "../../host/emulator/expect.ts";
import { startLocalCluster } from "../../host/emulator/local-cluster.ts";
import { BalsaClient } from "../../platform/node/client/client.ts";
import { PATIENCE_MS } from "./launcher.ts";

const MEMBERS = [1, 2, 3];

describe("three boards", () => {
	let folder: string;
	let cluster: Cluster;
	let client: BalsaClient | undefined;
	/** Each line begins with its board. */
	let output: string;

	async function start(build: BuildOptions, limits?: Limits): Promise<void> {
		[folder, output] = [mkdtempSync(join(tmpdir(), "bs-")), ""];
		const say = (id: number, text: string) => (output += `${id} ${text}\n`);
		cluster = await startLocalCluster((await buildBoard(build)).path, { folder, members: MEMBERS, say }, limits);
	}

	const until = (what: string, holds: () => boolean) => waitFor(what, PATIENCE_MS, () => output, holds);

	afterEach(async () => {
		client?.destroy();
		await cluster?.stop();
		rmSync(folder, { recursive: true });
	});

	it("with a state machine of one's own show the same LEDs, also after one of them has lost its power", async () => {
		await start({ entry: "examples/counter.board.ts", name: "counter" });
		const { clusterHigh, clusterLow, members } = cluster.state();
		client = await BalsaClient.open({ clusterHigh, clusterLow, members, timeoutMs: PATIENCE_MS });
		let sum = 0;
		const ledsOf = (id: number) => [...output.matchAll(new RegExp(`^${id} .*LEDs (\\S+)`, "gm"))].at(-1)?.[1];
		const allShowSum = (ids: readonly number[]) => {
			const leds = Array.from({ length: 8 }, (_, led) => ((sum >> led) & 1 ? "*" : ".")).join("");
			return until(`boards ${ids} to show ${leds}`, () => ids.every((id) => ledsOf(id) === leds));
		};
		const press = async (board: number, times: number) => {
			for (let count = 1; count <= times; count++) {
				const command = new Uint8Array(COMMAND_BYTES);
				command.set([board, count]);
				const answer = await client?.propose(command);
				assert.deepEqual([answer?.reason, answer?.revision], [DONE, ++sum]);
			}
		};

		await press(1, 5);
		await allShowSum(MEMBERS);
		await cluster.member(2).switchOff();
		await press(3, 6);
		await allShowSum([1, 3]);
		await cluster.member(2).switchOn();
		await allShowSum(MEMBERS);
		await press(2, 8);
		await allShowSum(MEMBERS);
	});

	it("with one LED drive it one after the other when boards die, each with a larger token", async () => {
		await start({ entry: "examples/boards/led.ts", name: "led", memory: CLIENT_MEMORY }, PROFILE_S);
		const blinks = () =>
			Array.from(output.matchAll(/^(\d) LED \w+, token (\d+)$/gm), ([, id, token]) => ({ id: +id, token: +token }));
		const last = () => blinks().at(-1) ?? { id: 0, token: 0 };
		await until("the LED to blink", () => last().token > 0);
		for (let death = 0; death < 2; death++) {
			const { id, token } = last();
			await cluster.member(id).switchOff();
			await until(`a token above ${token}`, () => last().token > token);
			assert.notEqual(last().id, id);
			await cluster.member(id).switchOn();
		}
		const tokens = blinks().map(({ token }) => token);
		assert.ok(
			tokens.every((token, at) => token >= (tokens[at - 1] ?? 0)),
			"a board with an older token drove the LED",
		);
		assert.doesNotMatch(output, /memory/);
	});
});
