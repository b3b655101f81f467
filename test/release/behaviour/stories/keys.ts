/** Watches, ephemeral keys and last known values, over time. */
import type { Act, Stories } from "../site";

const put =
	(key: string, value: string, options = {}): Act =>
	({ cluster }) =>
		cluster.put(key, value, options);
const remove =
	(key: string): Act =>
	({ cluster }) =>
		cluster.delete(key);
const EPHEMERAL = { ephemeral: true };

export const KEYS: Stories = {
	"a watch": {
		since: "0.2.0",
		async tell(site) {
			await site.run(2, ({ cluster }) => cluster.transaction({ put: { "w/b": "1", "w/a": "1", w0: "outside" } }));
			const watch = await site.run(1, ({ cluster }) => {
				cluster.watch("w/a", site.callback("bytes"), { bytes: true });
				cluster.watch("w/b", (key, value) => {
					site.callback("throwing")(key, value, cluster.get("w/c"));
					throw new Error("on purpose");
				});
				return cluster.watch("w/", site.callback("text"));
			});
			await site.run(2, async ({ cluster }) => {
				for (const value of ["2", "2", ""]) await cluster.put("w/a", value);
				await cluster.transaction({ put: { "w/c": "1" }, delete: ["w/b"] });
			});
			await site.settle("another writer");
			await site.cutOff(1);
			await site.run(2, put("w/d", "1"));
			await site.run(2, remove("w/c"));
			await site.settle("in an outage", 0);
			site.boards.heal();
			await site.settle("after the outage");
			await site.run(1, () => watch.close());
			await site.run(2, put("w/a", "3"));
			await site.settle("closed", 0);
		},
	},

	"keys that resemble those of Balsa": {
		since: "0.2.0",
		async tell(site) {
			await site.run(1, ({ cluster }) => cluster.watch("", site.callback("watch")));
			for (const key of ["shop/receipt/17", "shop/receipt/cash", "balsa/mine", "seat/taken", "log/202612291200"])
				await site.run(2, put(key, "17"));
			await site.settle("ordinary", 0);
			const seen: string[] = [];
			await site.run(1, ({ cluster }) => cluster.watch("meter/", (key) => seen.push(key)));
			await site.run(2, put("meter/r202612291200", "17"));
			site.note("spelled like a waiter", seen);
		},
	},

	"ephemeral keys": {
		since: "0.2.0",
		async tell(site) {
			for (const key of ["kept", "lasting", "removed", "replaced"]) await site.run(1, put(key, "mine", EPHEMERAL));
			await site.run(1, put("lasting", "plain"));
			await site.run(1, remove("removed"));
			await site.run(2, put("replaced", "theirs"));
			await site.settle("changed");
			await site.cutOff(1);
			await site.settle("in an outage");
			site.boards.heal();
			await site.settle("after the outage");
			site.board(1).cutPower();
			await site.settle("after a power cut", 25_000);
			site.board(1).powerOn();
			await site.run(2, put("other", "mine", EPHEMERAL));
			await site.run(2, ({ cluster }) => cluster.close());
			await site.settle("closed", 3000);
		},
	},

	"an ephemeral key that another board deletes": {
		since: "0.2.0",
		async tell(site) {
			await site.run(1, put("bell", "ring", EPHEMERAL));
			await site.run(2, remove("bell"));
			await site.settle("afterwards", 0);
		},
	},

	"an ephemeral put that fails": {
		since: "0.2.0",
		async tell(site) {
			await site.run(2, put("earlier", "theirs"));
			await site.cutOff(1);
			for (const key of ["earlier", "later"])
				await site.run(1, ({ cluster }) => cluster.put(key, "mine", EPHEMERAL).catch(() => {}));
			await site.run(2, put("later", "theirs"));
			site.boards.heal();
			await site.boards.advance(15_000);
			await site.call(2, {
				"a value from before the call": ({ cluster }) => cluster.read("earlier"),
				"a value from after the call": ({ cluster }) => cluster.read("later"),
			});
		},
	},

	"an ephemeral put at a boot without a network": {
		since: "0.3.0",
		async tell(site) {
			await site.run(1, put("state", "offline"));
			site.mains.set(1, put("state", "online", EPHEMERAL));
			site.board(1).powerOn();
			await site.cutOff(1);
			site.boards.heal();
			await site.settle("afterwards");
		},
	},

	"last known values": {
		since: "0.3.0",
		async tell(site) {
			let state = (): unknown => undefined;
			const follow: Act = ({ cluster, lastKnown, output }) => {
				const onChange = () => output.write(settings.get("set/heat") === "on" ? 1 : 0);
				const settings = lastKnown(cluster, "set/", { onChange });
				state = () => [settings.get("set/heat"), settings.isCurrent, settings.ageMs < Infinity];
			};
			const look = async (label: string) => {
				await site.settle(label, 25_000);
				await site.call(1, { [label]: () => state() });
			};
			site.mains.set(1, follow);
			await site.run(1, follow);
			await site.run(2, put("set/heat", "on"));
			await site.fill();
			await look("with a full store");
			await site.cutOff(1);
			await site.run(2, put("set/heat", "off"));
			await look("in an outage");
			site.board(1).powerOn();
			await look("after a boot without a network");
			site.boards.heal();
			await look("after the outage");
			await site.run(3, ({ cluster, lastKnown }) =>
				lastKnown(cluster, "set/", { onChange: site.callback("onChange") }),
			);
			await site.settle("a new follower");
			for (const value of ["on", "on"]) await site.run(2, put("set/heat", value));
			await site.settle("the same value twice", 0);
		},
	},

	"counters of three boards": {
		since: "0.3.0",
		async tell(site) {
			const sums: number[] = [];
			const count: Act = async ({ add, cluster, update }) => {
				for (let round = 0; round < 20; round++) {
					sums.push(await add(cluster, "sum"));
					await update(cluster, "text", (text = "") => `${text}x`);
				}
			};
			for (const id of [1, 2, 3]) await site.run(id, (kit) => void count(kit));
			await site.cutOff(3);
			site.boards.heal();
			await site.settle("afterwards", 40_000);
			site.note("different sums", new Set(sums).size);
			await site.call(1, {
				"list of receipts": ({ cluster }) => Array.from(cluster.list("balsa/"), ([key]) => key),
				"get of a receipt": ({ cluster }) => typeof cluster.get("balsa/receipt/2"),
			});
			await site.fill();
			await site.call(1, { "with a full store": ({ add, cluster }) => add(cluster, "sum") });
		},
	},
};
