/** Debian's etcdctl against any server of etcd's API. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { findProgram } from "../../../scripts/harness/etcd-program.ts";

const ETCDCTL = findProgram("etcdctl");
export const ETCD = findProgram("etcd");

if (ETCDCTL === undefined || ETCD === undefined)
	console.log("  Tests with etcdctl are skipped: `npm run setup` unpacks Debian's etcd-client and etcd-server.");

export const describeEtcdctl = ETCDCTL === undefined || ETCD === undefined ? describe.skip : describe;

/** A new cluster first elects a leader, which takes longer than etcdctl's own 5 seconds on a loaded machine. */
const PATIENT = ["--command-timeout", "60s", "--dial-timeout", "30s"];

/** @returns an etcdctl that runs, with its environment and not that of the user; `words` may have other timeouts */
export function spawnEtcdctl(address: string, words: readonly string[]): ChildProcess {
	const env = { PATH: process.env["PATH"], ETCDCTL_API: "3" };
	return spawn(ETCDCTL as string, ["--endpoints", address, ...PATIENT, ...words], { env });
}

/** @returns what it printed on stdout and then on stderr, without the client's log */
export async function etcdctl(address: string, words: readonly string[], input = ""): Promise<string> {
	const child = spawnEtcdctl(address, words);
	const [out, error]: [Buffer[], Buffer[]] = [[], []];
	child.stdout?.on("data", (data) => out.push(data));
	child.stderr?.on("data", (data) => error.push(data));
	// A command without input may end before it is written.
	child.stdin?.on("error", () => undefined).end(input);
	await once(child, "close");
	const errors = Buffer.concat(error)
		.toString()
		.replace(/^\{"level":.*\n/gm, "");
	return Buffer.concat(out).toString() + errors;
}
