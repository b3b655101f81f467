/** `npm run bench -- --etcd-raft`: five nodes in memory, whole and as consensus alone, in turns with etcd/raft. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { PROFILE_M } from "../../core/limits.ts";
import { BUILD, ROOT } from "../../host/paths.ts";
import { must } from "../../host/system/process.ts";
import { BenchCluster } from "../../sim/bench/cluster.ts";
import { ConsensusCluster } from "../../sim/bench/consensus.ts";
import { FLASH_BYTES, PAYLOAD_BYTES, SHAPES } from "../../sim/bench/run.ts";

const GO = join(BUILD, "go");

/** Fetches Debian's Go and its sources of etcd, if they are not in build/ yet. @returns the path of the compiled loop */
async function compileLoop(): Promise<string> {
	const onOutput = (text: string) => process.stderr.write(text);
	await must(process.execPath, [join(ROOT, "host/build/setup/programs.mjs"), "go"], { onOutput });
	if (!existsSync(GO)) throw new Error("Go could not be fetched, so etcd/raft cannot be compiled");
	const GOROOT = join(GO, "usr/lib/go-1.19");
	const GOPATH = join(GO, "usr/share/gocode");
	const environment = { GOROOT, GOPATH, GOCACHE: join(GO, "cache"), GO111MODULE: "off", CGO_ENABLED: "0" };
	const program = join(GO, "etcd-raft");
	await must(join(GOROOT, "bin/go"), ["build", "-o", program, join(ROOT, "scripts/measure/etcd-raft.go")], {
		environment,
	});
	return program;
}

/** What the entries after the warm-up cost all five nodes. */
interface Cost {
	readonly microseconds: number;
	readonly messages: number;
}

/** Counts all threads, so V8's compiler and collector are not free. */
function processMicroseconds(): number {
	const { system, user } = process.cpuUsage();
	return system + user;
}

function costOf(cluster: BenchCluster | ConsensusCluster, depth: number, warmUp: number, entries: number): Cost {
	cluster.run(warmUp, depth);
	const [before, start] = [cluster.messages(), processMicroseconds()];
	cluster.run(entries, depth);
	const cost = { microseconds: processMicroseconds() - start, messages: cluster.messages() - before };
	if (cluster instanceof BenchCluster) cluster.checkEqual();
	return cost;
}

/** Prints a table in Markdown, with the entries for a second of processor time in the best of so many rounds. */
export async function compareWithEtcdRaft(warmUp: number, entries: number, rounds: number): Promise<void> {
	const program = await compileLoop();
	const subjects: Record<string, (depth: number) => Cost | Promise<Cost>> = {
		"etcd/raft": async (depth) => {
			const output = await must(program, [depth, warmUp, entries, PAYLOAD_BYTES].map(String));
			const [microseconds, messages] = output.split(" ").map(Number);
			return { microseconds, messages };
		},
		"Balsa, consensus alone": (depth) => costOf(new ConsensusCluster(PAYLOAD_BYTES), depth, warmUp, entries),
		"Balsa, whole node": (depth) =>
			costOf(new BenchCluster(PROFILE_M, FLASH_BYTES, PAYLOAD_BYTES), depth, warmUp, entries),
	};
	console.log("| shape | subject | entries a second | ratio | messages an entry |\n|---|---|---:|---:|---:|");
	for (const { depth, name } of SHAPES) {
		const best: Record<string, Cost> = {};
		for (let round = 0; round < rounds; round++)
			for (const [subject, measure] of Object.entries(subjects)) {
				const cost = await measure(depth);
				if (round === 0 || cost.microseconds < best[subject].microseconds) best[subject] = cost;
			}
		for (const [subject, { messages, microseconds }] of Object.entries(best)) {
			const perSecond = Math.round((1e6 * entries) / microseconds);
			const ratio = (best["etcd/raft"].microseconds / microseconds).toFixed(2);
			console.log(`| ${name} | ${subject} | ${perSecond} | ${ratio} | ${(messages / entries).toFixed(2)} |`);
		}
	}
}
