/** Writes golden files with the code of this checkout: `node test/stored/make-unattended.ts COMMIT` (README.md). */
import { writeFileSync } from "node:fs";
import { Site } from "../release/site.ts";
import { Golden } from "./golden.ts";
import { EXACT, FAILING, keepBoards, UNATTENDED } from "./program.ts";
import { spareFrames, startSpare } from "./spare-frames.ts";

const golden = new Golden(`commit-${process.argv[2]}`);
const site = await Site.start(UNATTENDED);
const { boards } = site;

for (const board of boards.all) board.type("spare 6");
site.board(2).type("ip 192.168.1.12 255.255.255.0 192.168.1.1 192.168.1.53");
await boards.until(() => site.board(FAILING).isAsleep);
site.board(FAILING).cutPower();
await boards.advance(1000);
site.board(2).powerOn();
await boards.advance(15_000);

// A client with a slow link loses against a member, and loses its power while its receipt holds a ticket.
let isCounting = true;
site.board(102).setLink({ delayMs: 100 });
for (const id of [2, 102])
	await site.run(id, ({ add, cluster }) => {
		const count = async () => {
			while (isCounting) await add(cluster, "sensors/pulses");
		};
		void count();
	});
await boards.until(() => boards.all.every(({ cluster }) => cluster.get("sensors/receipt/c102")?.startsWith("?")));
site.board(102).cutPower();
isCounting = false;
await boards.advance(5000);

await site.run(2, async ({ cluster, delay, Queue }) => {
	const [failing, jobs] = ["failing", "jobs"].map((name) => new Queue(cluster, name));
	const worker = failing.work(() => Promise.reject(new Error("on purpose")), { tries: 1 });
	await failing.push("set aside");
	await delay(5000);
	worker.close();
	await jobs.push("taken twice");
	for (let take = 0; take < 2; take++) await (await jobs.take()).release();
});
await site.run(1, (kit) => kit.cluster.lead("pump", { ...site.job(kit), ...EXACT }));
await site.run(101, ({ cluster }) => cluster.put("sensors/cellar", "12.5", { ttlSeconds: 100 }));
await site.run(2, ({ cluster, Queue }) => new Queue(cluster, "door").push("open", { ttlSeconds: 3600 }));
// `lastKnown` takes a snapshot, so member 2 has all this in its snapshot, and the others in their logs.
await site.run(2, ({ cluster, lastKnown }) => lastKnown(cluster, "settings/"));
await site.run(2, ({ cluster }) => cluster.put("settings/heat", "on"));
await boards.advance(25_000);

// The power fails between a crash and the boot that reads its error.
const { chip } = site.board(3);
chip.crash = () => chip.cutPower();
void site.order(3, () => {
	// The real stack would put paths of this computer into the golden file.
	throw Object.assign(new Error("on purpose"), { stack: "Error: on purpose\n at main (main.js:12)" });
});
await boards.until(() => !chip.isOn);
keepBoards(golden, "unattended", site);

const frames = await spareFrames(await startSpare());
writeFileSync(golden.path("spare-frames.json"), `${JSON.stringify(frames, null, "\t")}\n`, { flag: "wx" });
