/** A state machine of one's own near the size of a snapshot, on a real member of profile A. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import * as core from "../../../host/exports/core.ts";
import { BalsaMember } from "../../../platform/node/member/member.ts";
import { profileNamed } from "../../../platform/node/member/profile.ts";
import { blocksOf } from "../../docs/references.ts";
import { HostCluster } from "../../host/cli/host-cluster.ts";
import { Tape } from "../../host/conformance/tape.ts";
import { useQuickTime } from "../../quick-time.ts";

const LIMIT = 23_881;

describe("a large state machine", () => {
	useQuickTime();
	let cluster: HostCluster;
	let warnings: string[];
	let failure: unknown;
	afterEach(() => cluster.stop());

	async function boot(machine: Tape): Promise<BalsaMember> {
		cluster.crash(1);
		[warnings, failure] = [[], undefined];
		const member = await BalsaMember.open({
			id: 1,
			peers: [{ id: 1, address: "127.0.0.1", port: cluster.port(1) }],
			data: cluster.folder,
			machine,
			warn: (text) => warnings.push(text),
			failed: (error) => (failure = error),
		});
		cluster.members.set(1, member);
		return member;
	}

	async function start(machine: Tape, profile = "A"): Promise<BalsaMember> {
		cluster = await HostCluster.start(1, 0, [profileNamed(profile)]);
		return boot(machine);
	}

	async function propose(bytes: Uint8Array): Promise<void> {
		const client = await cluster.client();
		for (let at = 0; at < bytes.length; at += 256)
			assert.equal((await client.propose(bytes.subarray(at, at + 256))).reason, core.DONE);
	}

	async function takeSnapshot(member: BalsaMember): Promise<void> {
		member.running.snapshots.take();
		member.wake();
		while (member.running.snapshots.taken === 0 && failure === undefined) await setImmediate();
	}

	const pattern = (length: number) => Uint8Array.from({ length }, (_, at) => at % 251);

	it("gets a warning at the start if its bound is too high, and keeps running while it fits", async () => {
		const member = await start(Object.assign(new Tape(LIMIT), { stateBytesMax: () => 65_536 }));
		assert.match(warnings.join(), /^member 1 has a state of up to 65536 bytes, above the limit of 23881/);
		await propose(pattern(LIMIT));
		await takeSnapshot(member);
		assert.deepEqual([failure, warnings.length], [undefined, 1]);
		const tape = new Tape(LIMIT);
		await boot(tape);
		assert.deepEqual(tape.bytes, pattern(LIMIT));
		assert.match(warnings.join(), /23881 bytes, near the limit/);
	});

	it("gets warnings as it grows, and the manual's steps save its state after the stop", async () => {
		const bytes = pattern(24 * 1024);
		const member = await start(new Tape(bytes.length));
		await propose(bytes.subarray(0, 17_000));
		assert.equal(warnings.length, 0);
		await propose(bytes.subarray(17_000, 23_000));
		assert.match(warnings.join(), /near the limit/);
		await propose(bytes.subarray(23_000));
		await takeSnapshot(member);
		assert.match(warnings[1], /above the limit/);
		assert.match(String(failure), /larger than its slot; docs\/state-machine\.md/);

		const code = blocksOf("docs/state-machine.md", /readSurvivor/)[0].replace(/^import .*/gm, "");
		const scope = {
			...core,
			readFileSync: (path: string) => readFileSync(join(cluster.folder, path.replace("data/", ""))),
			MyMachine: Tape.bind(null, bytes.length),
			console: { log() {} },
		};
		const saved: Tape = new Function(...Object.keys(scope), `${code} return machine;`)(...Object.values(scope));
		cluster.stop();
		const moved = new Tape(bytes.length);
		const larger = await start(moved, "M");
		await propose(saved.bytes);
		await takeSnapshot(larger);
		assert.deepEqual([failure, warnings, moved.bytes], [undefined, [], bytes]);
	});
});
