/** A value that is left out comes from stdin, but only if there is one. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { CLUSTER_ID, UdpCluster } from "../../platform/node/udp-cluster.ts";
import { runCommand } from "./in-process.ts";
import { COMMAND } from "./processes.ts";

describe("a command without its value", () => {
	let udp: UdpCluster;
	beforeEach(async () => {
		udp = await UdpCluster.start(1);
		udp.cluster.put("key", Buffer.from("kept"));
	});
	afterEach(() => udp.stop());

	/** @param line for a shell, in which `balsa` is the command @returns its exit code, its errors, and then the value */
	async function run(line: string): Promise<[number | string, string, string]> {
		const to = ["--cluster", udp.addresses, "--cluster-id", CLUSTER_ID];
		const script = `node=$0 command=$1; balsa() { "$node" "$command" "$@" ${to.join(" ")}; }; ${line}`;
		const [code, error] = await new Promise<[number | string, string]>((resolve) =>
			execFile("sh", ["-c", script, process.execPath, COMMAND], (failure, _, text) =>
				resolve([failure?.code ?? 0, text]),
			),
		);
		return [code, error, (await runCommand(["get", "key", ...to])).out.trim()];
	}

	for (const line of ["balsa put key < /dev/null", "balsa put key <&-", "balsa cas key 1 < /dev/null"])
		it(`changes nothing: ${line}`, async () => {
			const [code, error, value] = await run(line);
			assert.deepEqual([code, value], [2, "kept"]);
			assert.match(error, /^balsa: no value, and stdin is \/dev\/null or closed/);
		});

	for (const line of [": | balsa put key", "balsa put key - < /dev/null"])
		it(`stores an empty value: ${line}`, async () => assert.deepEqual(await run(line), [0, "", ""]));
});
