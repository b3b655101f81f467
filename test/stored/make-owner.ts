/** Writes golden files with the code of this checkout: `node test/stored/make-owner.ts COMMIT` (README.md). */
import { writeFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { TRIAL } from "../../application/alerts/records.ts";
import { PUT, REGISTER } from "../../core/command.ts";
import { HIGHEST_LEVEL } from "../../core/level.ts";
import { PROFILE_A } from "../../core/limits.ts";
import { askPage, tokensFor } from "../../host/testing/page.ts";
import { ImageFlash } from "../../platform/node/member/image.ts";
import { SMALL_PARTITION_BYTES } from "../../platform/node/member/profile.ts";
import { BenchNode, formatted } from "../../sim/bench/node.ts";
import { Golden } from "./golden.ts";
import { checkpointOf, FUSE, putUrl, serveOwner, startOwner } from "./owner.ts";
import { keepBoards } from "./program.ts";

const golden = new Golden(`commit-${process.argv[2]}`);
const keep = (name: string, content: Uint8Array | string) => writeFileSync(golden.path(name), content, { flag: "wx" });
const { boards, posts, site } = await startOwner();
const put = (key: string, value: string) => site.run(2, ({ cluster }) => cluster.put(key, value));
const posted = (state: string) => boards.until(() => posts.at(-1)?.state === state, 400_000);

await putUrl(site, "problems");
await putUrl(site, "alive");
for (const id of [1, 2, 3]) await site.run(id, serveOwner);
const tokens = await tokensFor(boards, site.board(2));
await posted("alive");
await put(TRIAL, "problems");
await posted("trial");
await put("alarm", "41 °C");
await posted("begun");
await site.run(2, ({ cluster }) => cluster.delete("alarm"));
await posted("ended");
await put("alarm", "41 °C");
await posted("begun");
await put("pump/mode", "auto");
const state = JSON.parse((await askPage(boards, site.board(2), "GET /state", { token: tokens[0] })).text);
keep("owner.json", `${JSON.stringify({ tokens, state, posts }, null, "\t")}\n`);

await put("fuse/total", "24");
await site.run(1, ({ cluster, fairShare }) => fairShare(cluster, "fuse", { ...FUSE, onAmount() {} }));
// Of three takes, only the last one is a failure.
await site.run(2, async ({ cluster, delay, Queue }) => {
	const queue = new Queue(cluster, "jobs");
	await queue.push("failed once");
	for (let take = 0; take < 2; take++) {
		const item = await queue.take();
		await delay(5000);
		await item.release();
	}
	const worker = queue.work(() => Promise.reject(new Error("on purpose")));
	await delay(700);
	worker.close();
});
await site.run(2, ({ cluster }) => cluster.put("cellar", "12.5", { ttlSeconds: 60 }));
await boards.until(() => boards.all.every((board) => checkpointOf(board) % 2 === 1), 120_000);
// After a snapshot, only its odd checkpoint tells that the lease has values.
for (const board of boards.all) board.inside(() => board.member?.snapshots.take());
await boards.advance(3000);
keepBoards(golden, "owner", site);

const flash = formatted(new ImageFlash(undefined, SMALL_PARTITION_BYTES), PROFILE_A, { level: HIGHEST_LEVEL });
const node = new BenchNode(flash, PROFILE_A);
node.start().lead();
node.propose(REGISTER);
node.settle();
// So many writes wrap the log.
for (let count = 1; count <= 1500; count++) {
	node.propose(PUT, Buffer.from(`${count % 10}`), Buffer.from(`${count}`.padStart(256)));
	node.settle();
}
keep("small.flash.gz", gzipSync(flash.bytes, { level: 9 }));
