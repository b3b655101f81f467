/** `npm run bench -- --etcd-raft`: the loop of five nodes in memory, in turns with the same loop over etcd/raft. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { BUILD, ROOT } from "../../host/paths";
import { must } from "../../host/system/process";
import { type Meter, measure, PAYLOAD_BYTES, SHAPES } from "../../sim/bench/run";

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

/** Prints a table in Markdown, with the best entries a second of so many rounds. */
export async function compareWithEtcdRaft(
	meter: Meter,
	warmUp: number,
	entries: number,
	rounds: number,
): Promise<void> {
	const program = await compileLoop();
	const unit = (microseconds: number) => ({ perSecond: Math.round((1e6 * entries) / microseconds) });
	console.log("| shape | Balsa on Node.js | etcd/raft | ratio |\n|---|---|---|---|");
	for (const shape of SHAPES) {
		const words = [shape.depth, warmUp, entries, PAYLOAD_BYTES].map(String);
		let [ours, theirs] = [0, 0];
		for (let round = 0; round < rounds; round++) {
			ours = Math.max(ours, JSON.parse(measure(meter, shape, warmUp, entries, unit)).perSecond);
			theirs = Math.max(theirs, Number(await must(program, words)));
		}
		console.log(`| ${shape.name} | ${ours} | ${theirs} | ${(ours / theirs).toFixed(2)} |`);
	}
}
