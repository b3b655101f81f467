/** Writes golden files with the code of this checkout: `node test/stored/make-sump.ts COMMIT` (README.md). */
import { writeFileSync } from "node:fs";
import { NO_STATUS } from "../../application/alerts/post.ts";
import { fill } from "../release/site.ts";
import { Golden } from "./golden.ts";
import { memoOf, putUrl } from "./owner.ts";
import { keepBoards } from "./program.ts";
import { keysOf, startSump } from "./sump.ts";
import { eventsOf } from "./well.ts";

const golden = new Golden(`commit-${process.argv[2]}`);
const { boards, jobs, posts, site } = await startSump();
const board = site.board(2);
const name = `sump-level-${board.member?.raft.configuration.level}`;

await putUrl(site, "problems");
for (const each of boards.all) each.powerOn();
await boards.advance(20_000);
await site.run(1, () => jobs.get(1)?.setFault("no flow at 41 °C"));
for (let cut = 0; cut < 5; cut++) {
	site.board(3).powerOn();
	await boards.advance(20_000);
}
await site.run(2, async ({ add, cluster }) => {
	await add(cluster, "litres", 1200);
	await cluster.put("küche/mode", Uint8Array.of(0, 255));
	await cluster.put("depth", "12.5", { ttlSeconds: 3600 });
	await cluster.put("alarm/pit", "full");
	await cluster.put("site/cellar", "wet");
});
await boards.advance(120_000);
keepBoards(golden, name, site);
const told = { keys: keysOf(board), posts, events: eventsOf(board) };
writeFileSync(golden.path(`${name}.json`), `${JSON.stringify(told, null, "\t")}\n`, { flag: "wx" });

// The store has no room for an alarm of the site, and the power fails while its post has no answer.
await site.run(2, ({ cluster }) => fill(cluster));
for (const { chip } of boards.all) chip.server.answer = () => NO_STATUS;
await site.run(2, ({ alarm, cluster }) => alarm(cluster, "flood", "3 cm", { site: true }));
await boards.until(() => memoOf(board).unanswered && memoOf(board).unstored?.length);
keepBoards(golden, "full", site);
