/** Writes golden files with the code of this checkout: `node test/stored/make-well.ts COMMIT` (README.md). */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { POSTED } from "../../application/alerts/records.ts";
import { outputReading } from "../../application/record/value.ts";
import { readSecrets } from "../../core/journal/secret.ts";
import { checkedLine } from "../../firmware/board/serial/checked-line.ts";
import { sealOrder } from "../../host/admin/wifi-orders.ts";
import { hexOf } from "../../host/terminal/parse.ts";
import { askPage, tokensFor } from "../../host/testing/page.ts";
import { Site } from "../release/site.ts";
import { Golden } from "./golden.ts";
import { putUrl, startOwner } from "./owner.ts";
import { keepBoards } from "./program.ts";
import { WITH_SPARE_PATH } from "./spare-frames.ts";
import { askCable, eventsOf, OWN_RADIO, PHASES, passOn, REMIND_MS, SECOND_NETWORK, serveWell } from "./well.ts";

const DAY_MS = 86_400_000;
const golden = new Golden(`commit-${process.argv[2]}`);
const keep = (name: string, content: object) =>
	writeFileSync(golden.path(name), `${JSON.stringify(content, null, "\t")}\n`, { flag: "wx" });
const { boards, posts, site } = await startOwner(WITH_SPARE_PATH);
const board = site.board(2);
const put = (key: string, value: string) => site.run(2, ({ cluster }) => cluster.put(key, value));
const [secret] = readSecrets(board.chip.flash);

const channel = checkedLine(["1", "", "channel"]);
const order = checkedLine(["2", "", "offer", hexOf(sealOrder(secret, ...Object.values(SECOND_NETWORK)))]);
keep("wifi.json", { channel: [channel, await askCable(boards, channel)], ...(await passOn(order)) });

keepBoards(golden, "radio", await Site.start(OWN_RADIO));

/** Raises an alarm of the site until its post has this mark. After a boot, only the store knows of it. */
async function raise(name: string, mark: string, waitMs = 0): Promise<void> {
	await put(`site/${name}`, "41 °C");
	await boards.advance(waitMs);
	await boards.until(() => board.cluster.get(POSTED)?.includes(`${mark}0 ALARM ${name}`), 2 * REMIND_MS);
	await site.run(2, ({ cluster }) => cluster.delete(`site/${name}`));
}

await putUrl(site, "problems");
for (const { chip, id } of boards.all) {
	chip.type(Buffer.from(`${order}\r`));
	site.mains.set(id, serveWell);
	await site.run(id, serveWell);
}
const tokens = await tokensFor(boards, board);
const look = async () => JSON.parse((await askPage(boards, board, "GET /state", { token: tokens[0] })).text);
await raise("seen", "+");
const seen = `${(await look()).uptimeMs}`;
assert.equal((await askPage(boards, board, "POST /seen", { token: tokens[1], seen })).status, 200);
await raise("twice", "*");
// The second reminder comes after a day, which would take long to simulate.
for (const each of boards.all) {
	each.chip.nvs.set("alertsClock", `${Number(each.chip.nvs.get("alertsClock")) + DAY_MS}`);
	each.powerOn();
}
await boards.advance(15_000);
await raise("twice", "#");
await raise("once", "*");
await boards.usePage(board, { "pump/reset": "PRESS", "pump/prime": "PRESS" });

// The holder dies with an alarm of its own, which stays as last known.
await site.run(1, ({ alarm, cluster }) => alarm(cluster, "own", "wet"));
await boards.advance(10_000);
site.board(1).cutPower();
await boards.advance(40_000);
const state = await look();
site.board(1).powerOn();
await boards.advance(120_000);

await put("fuse/total/L2", "24");
await site.run(3, ({ cluster, fairShare }) =>
	fairShare(cluster, "fuse", { ...PHASES, uses: ["L1", "L2"], onAmount() {} }),
);
await raise("küche", "+", REMIND_MS - 50_000);
keepBoards(golden, "well", site);
keep("well.json", {
	tokens,
	state,
	posts,
	events: eventsOf(board),
	record: outputReading(board.cluster.get("pump/record")),
});

await put("alarms", "11");
await boards.advance(150_000);
assert.ok(board.cluster.get(`${POSTED}/5`));
keepBoards(golden, "crowded", site);

// The power fails in the program's last try, in which it has noted its calls.
await site.run(2, ({ cluster }) => cluster.delete("alarms"));
for (let crash = 0; crash < 4; crash++) {
	for (const { chip } of boards.all) chip.crash();
	await boards.advance(10_000);
}
assert.ok(board.chip.nvs.get("page1"));
keepBoards(golden, "crashing", site);
