/** Balsa for the benchmark: on emulated boards, and as processes on loopback that write synchronously. Neither has a key. */
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ROOT } from "../../../host/paths.ts";
import { must } from "../../../host/system/process.ts";
import { spawnTied } from "../../../host/system/tied.ts";
import { check } from "../../../host/terminal/key-output.ts";
import { type Answer, BalsaClient } from "../../../platform/node/client/client.ts";
import { Boards } from "../../harness/boards/boards.ts";
import { balsa } from "../../harness/boards/command.ts";
import { freePorts } from "../../harness/ports.ts";
import type { Caller, Subject } from "./subject.ts";

const COMMAND = join(ROOT, "host/cli/balsa.mjs");
const USE_LEASES = ["member", "set", "--lease", "1000"];
const CLUSTER = { clusterHigh: 1, clusterLow: 2 };
const CLUSTER_ID = ["--cluster-id", "0000000100000002"];
const START_MS = 60_000;

async function done(call: Promise<Answer>): Promise<void> {
	check(await call);
}

async function open(client: BalsaClient): Promise<Caller> {
	check(await client.register(START_MS));
	return {
		put: (key, value) => done(client.put(key, value)),
		get: (key) => done(client.get(key)),
		close: () => done(client.closeSession()).finally(() => client.destroy()),
	};
}

export async function startBoards(): Promise<Subject> {
	const boards = await Boards.start("bench");
	return {
		name: "5 boards",
		open: () => boards.open().then(open),
		useLeases: async () => void (await balsa(boards, ...USE_LEASES)),
		stop: () => boards.remove(),
	};
}

/** Starts members of profile L. */
export async function startProcesses(count: number): Promise<Subject> {
	const folder = mkdtempSync(join(tmpdir(), "balsa-bench-"));
	const ports = await freePorts(count);
	const members = ports.map((port, at) => ({ id: at + 1, address: "127.0.0.1", port }));
	const peers = members.map(({ address, id, port }) => `${id}=${address}:${port}`).join();
	const wordsOf = (id: number) => ["--id", `${id}`, "--peers", peers, "--data", folder, ...CLUSTER_ID];
	for (const { id } of members)
		await must(process.execPath, [COMMAND, "format", "--no-key", "--profile", "L", ...wordsOf(id)]);
	// The kernel ends them when this process dies.
	const serve = [COMMAND, "serve"];
	const children = members.map(({ id }) =>
		spawnTied(process.execPath, [...serve, ...wordsOf(id)], { stdio: ["ignore", "ignore", "inherit"] }),
	);
	const ended = Promise.all(children.map((child) => once(child, "exit")));
	return {
		name: `${count} of Node.js`,
		open: () => BalsaClient.open({ ...CLUSTER, members }).then(open),
		useLeases: async () =>
			void (await must(process.execPath, [COMMAND, ...USE_LEASES, "--cluster", peers, ...CLUSTER_ID])),
		stop: async () => {
			for (const child of children) child.kill("SIGKILL");
			await ended;
			rmSync(folder, { recursive: true });
		},
	};
}
