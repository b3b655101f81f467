/** The parts of the hardware check that need no board. test/boards/hardware.test.ts runs all of it. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { type AddressInfo, connect } from "node:net";
import { createInterface } from "node:readline";
import { ROOT } from "../../../host/paths.ts";
import { Clock } from "../../../scripts/verify/hardware/chips/clock.ts";
import { patiently } from "../../../scripts/verify/hardware/patience.ts";
import { type Site, STEPS } from "../../../scripts/verify/hardware/steps.ts";
import type { State } from "../../../scripts/verify/hardware/terminal.ts";

/** Runs the step `crash`. The next holder is seen 20 s after the crash, and has then had the job for `heldMs`. */
function crashWith(heldMs: number): Promise<string> | undefined {
	let nowMs = 0;
	const before = { boot: 1, level: 1 };
	const restarted = { boot: 2, level: -1, levelAtBoot: -1, reason: "software" };
	const holder = { read() {}, state: async () => (nowMs === 0 ? before : restarted) };
	const next = {
		async state() {
			nowMs = 20_000;
			return { level: 1, heldMs };
		},
	};
	const site = { bench: { nowMs: () => nowMs }, boards: [holder, next] } as unknown as Site;
	return STEPS.find(({ name }) => name === "crash")?.run(site, [before as State]);
}

describe("the hardware check", () => {
	it("allows a takeover only the lease and 7.2 s, however late this computer sees it", async () => {
		assert.match(`${await crashWith(7800)}`, /takeover after 12\.2 s/);
		await assert.rejects(async () => crashWith(7700), /a takeover within 12\.2 s; seen: one after 12\.3 s/);
	});

	it("waits longer for slow boards, but gives them no more of their own time", async () => {
		let nowMs = 0;
		const taking = (tookMs: number) =>
			patiently({ nowMs: () => nowMs, slowness: 30 }, async (timeoutMs) => {
				nowMs += tookMs;
				return timeoutMs;
			});
		assert.equal(await taking(60_000), 1_800_000);
		await assert.rejects(taking(60_001), /an end within 60000 ms/);
	});
});

describe("npm run check -- chips", () => {
	it("names all programs that are missing", () => {
		const options = { cwd: ROOT, encoding: "utf8", env: { PATH: "/nonexistent" } } as const;
		const { status, stderr } = spawnSync(process.execPath, ["scripts/verify/hardware/chips/main.ts"], options);
		assert.equal(status, 1);
		assert.deepEqual(stderr.match(/\S+(?= is not in \$PATH)/g), ["esp32sim-c6", "socat", "ip", "unshare"]);
	});

	it("keeps a chip within 50 ms of the others that have power", async () => {
		const clock = new Clock();
		await using server = clock.server.listen(0, "127.0.0.1");
		await once(server, "listening");
		const chips = [1, 2].map(() => connect((server.address() as AddressInfo).port, "127.0.0.1"));
		const [fast, slow] = chips.map((chip) => {
			const lines = createInterface(chip)[Symbol.asyncIterator]();
			return async (type: string) => {
				chip.write(`${JSON.stringify({ type })}\n`);
				return JSON.parse(`${(await lines.next()).value}`).quiet_until / 1e6;
			};
		});
		try {
			assert.deepEqual([await fast("hello"), await slow("hello")], [10, 10]);
			for (const untilMs of [20, 30, 40, 50]) assert.equal(await fast("sync"), untilMs);
			const ahead = fast("sync").then((untilMs) => [untilMs, clock.nowMs]);
			// An exchange with the other chip, so that an early answer would have come.
			await slow("hello");
			await slow("hello");
			await slow("sync");
			assert.deepEqual(await ahead, [60, 10]);
			const alone = fast("sync");
			chips[1].destroy();
			assert.equal(await alone, 70);
		} finally {
			for (const chip of chips) chip.destroy();
		}
	});
});
