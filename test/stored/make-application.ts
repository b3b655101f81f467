/** Writes golden files with the code of this checkout: `node test/stored/make-application.ts COMMIT` (README.md). */
import { PROGRAM, Site } from "../release/site.ts";
import { Golden } from "./golden.ts";
import { keepBoards } from "./program.ts";

/** The longest lease, so that a test can tell whether a lease was revoked or has expired. */
const seconds = 300;

const site = await Site.start({ boards: { clients: { program: PROGRAM, prefix: "sensors/" } } });
await site.run(101, ({ add, cluster }) => add(cluster, "sensors/pulses", 5));
await site.run(1, async (kit) => {
	const { add, cluster, lastKnown, Queue, share } = kit;
	const queue = new Queue(cluster, "jobs", { seconds });
	for (const value of ["finished", "held", "grün"]) await queue.push(value);
	await (await queue.take()).finish({ add: { done: 1 } });
	await queue.take();
	await add(cluster, "stock", -3);
	cluster.lead("pump", { ...site.job(kit), seconds });
	share(cluster, "fuse", { ...site.job(kit), total: 32, amount: 20, seconds });
	lastKnown(cluster, "settings/");
	await cluster.put("settings/heat", "on");
});
// `lastKnown` takes a snapshot, so the last item is only in the log.
await site.boards.advance(30_000);
await site.run(2, ({ cluster, Queue }) => new Queue(cluster, "jobs").push(Uint8Array.of(0, 255)));
await site.run(101, ({ cluster }) => cluster.sleep(60_000));

keepBoards(new Golden(`commit-${process.argv[2]}`), "application", site);
