/** `npm run bench -- --cluster` with real boards, processes and etcd, too briefly for its figures to mean anything. */
import assert from "node:assert/strict";
import { startBoards, startProcesses } from "../../scripts/measure/cluster/balsa-subjects.ts";
import { compareClusters } from "../../scripts/measure/cluster/compare.ts";
import { startEtcd } from "../../scripts/measure/cluster/etcd-subject.ts";

describe("the benchmark of clusters", () => {
	it("gets every call done, with and without windows", async () => {
		let text = "";
		const starts = [startBoards, () => startProcesses(3), () => startEtcd(3)];
		await compareClusters(starts, { rounds: 1, milliseconds: 50 }, (line) => (text += `${line}\n`));
		assert.match(text, /^\| 3 of Node\.js \| put \| 64 \| 4 \| \d+ \| \d+\.\d\d \|/m);
		assert.match(text, /^\| 5 boards \| get under a lease \| 8 \| 1 \| \d+ \|/m);
	});
});
