/** What the commands of a release have left on a computer and at a broker means the same to today's. */
import assert from "node:assert/strict";
import { statSync, writeFileSync } from "node:fs";
import { mock } from "node:test";
import { readBackup } from "../../host/admin/backup/file.ts";
import { profileNamed } from "../../platform/node/member/profile.ts";
import { freePort } from "../../scripts/harness/ports.ts";
import type { Program } from "../boards/program.ts";
import { HostCluster } from "../host/cli/host-cluster.ts";
import { runCommand } from "../host/cli/in-process.ts";
import { HAS_MOSQUITTO, Mosquitto } from "../host/mqtt/mosquitto.ts";
import { Golden, Scratch } from "./golden.ts";
import { bridge, CLUSTER_ID, PEERS, servePump } from "./samples.ts";

/** Ends the program after its first such words. @returns them */
async function firstWords(program: Program, pattern: RegExp): Promise<string | undefined> {
	await program.until(pattern).finally(() => program.child.kill("SIGKILL"));
	await program.ended();
	return pattern.exec(program.output)?.[0];
}

for (const golden of Golden.having("expiring.balsa"))
	describe(`what the commands of ${golden.name} have left`, () => {
		const scratch = new Scratch();

		it("restores a value only for the seconds that it had left", async () => {
			const { taken } = readBackup(golden.bytes("expiring.balsa"), "");
			const isLeftOut = async (seconds: number) => {
				const words = [
					"--peers",
					PEERS,
					"--data",
					scratch.path(`${seconds}`),
					"--secret-file",
					golden.path("second.key"),
				];
				using _ = { [Symbol.dispose]: () => mock.restoreAll() };
				mock.method(Date, "now", () => Date.parse(taken) + 1000 * seconds);
				const { code, error, out } = await runCommand(["restore", golden.path("expiring.balsa"), ...words]);
				assert.equal(code, 0, error);
				return /left out.*fresh/s.test(out + error);
			};
			// It had 57 of its 60 seconds left.
			assert.deepEqual([await isLeftOut(50), await isLeftOut(59)], [false, true]);
		});

		it("keeps simulated pins from a job that real boards have held", async () => {
			const hosts = await HostCluster.start(1, 0, [profileNamed("A")]);
			using _ = { [Symbol.dispose]: () => hosts.stop() };
			hosts.crash(1);
			// The note counts only beside the very file whose inode and time of birth it names.
			const { birthtimeMs, ino } = statSync(`${hosts.folder}/1.flash`);
			const note = `${golden.bytes("1.flash.jobs")}`.replace(/^\d+-[\d.]+ /, `${ino}-${birthtimeMs} `);
			writeFileSync(`${hosts.folder}/1.flash.jobs`, note);
			const said = await firstWords(servePump(hosts.folder, hosts.address(1)), /leaves the job "pump"|pin 4 is 1/);
			assert.equal(said, 'leaves the job "pump"');
		});

		(HAS_MOSQUITTO ? it : it.skip)("keeps its topics for the bridge of the same cluster", async () => {
			const broker = await Mosquitto.start(scratch.folder);
			await using _ = { [Symbol.asyncDispose]: () => broker.kill() };
			for (const [topic, payload] of Object.entries(golden.json<Record<string, string>>("retained.json")))
				await broker.publish(topic, payload, true);
			const outcome = async (id: string) =>
				firstWords(bridge(broker.url, id, await freePort()), /^connected|TOPIC_TAKEN/m);
			assert.deepEqual([await outcome("0ba15a00000000ba"), await outcome(CLUSTER_ID)], ["TOPIC_TAKEN", "connected"]);
		});
	});
