/** examples/boards/led.ts on three emulated boards. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PROFILE_S } from "../../core/limits.ts";
import { buildBoard } from "../../host/build/emulated/build.ts";
import { CLIENT_MEMORY } from "../../host/build/toolchain/memory.ts";
import type { Cluster } from "../../host/emulator/cluster.ts";
import { waitFor } from "../../host/emulator/expect.ts";
import { startLocalCluster } from "../../host/emulator/local-cluster.ts";

const LIMIT_MS = 180_000;

interface Blink {
	readonly id: number;
	readonly token: number;
}

describe("three boards with one LED", () => {
	const folder = mkdtempSync(join(tmpdir(), "bs-"));
	const blinks: Blink[] = [];
	const others: string[] = [];
	let cluster: Cluster;

	before(async () => {
		const { path } = await buildBoard({ entry: "examples/boards/led.ts", name: "led", memory: CLIENT_MEMORY });
		const say = (id: number, text: string) => {
			const token = /^LED (?:on|off), token (\d+)$/.exec(text)?.[1];
			if (token === undefined) others.push(`${id}: ${text}`);
			else blinks.push({ id, token: Number(token) });
		};
		cluster = await startLocalCluster(path, { folder, members: [1, 2, 3], say }, PROFILE_S);
	});
	after(async () => {
		await cluster.stop();
		rmSync(folder, { recursive: true, force: true });
	});

	/** Waits until the LED blinks with a larger token. */
	async function next(token: number): Promise<Blink> {
		const seen = () => blinks.at(-1);
		const isNext = (blink: Blink | undefined) => blink !== undefined && blink.token > token;
		const lastWords = () => others.slice(-5).join("; ");
		return (await waitFor(`the LED to blink with a token above ${token}`, LIMIT_MS, seen, isNext, lastWords)) as Blink;
	}

	it("drive it one after the other when boards die, each with a larger token", async () => {
		let driving = await next(0);
		for (let death = 0; death < 2; death++) {
			await cluster.request({ command: "node", action: "kill", id: driving.id });
			const successor = await next(driving.token);
			assert.notEqual(successor.id, driving.id);
			await cluster.request({ command: "node", action: "start", id: driving.id });
			driving = successor;
		}
		for (let at = 1; at < blinks.length; at++)
			assert.ok(blinks[at].token >= blinks[at - 1].token, "a board with an older token drove the LED");
		assert.equal(others.filter((line) => line.includes("memory")).length, 0, others.join("\n"));
	});
});
