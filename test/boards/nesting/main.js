// Each of Balsa's callbacks goes through eight nested async functions, and puts a small JSON.
import Cluster from "balsa";
import { alarm, fairShare, lastKnown, problems, Queue, share, update } from "balsa/recipes";
import Timer from "timer";

const pause = () => new Promise((resolve) => Timer.set(resolve, 4000));

export default async function main() {
	const cluster = new Cluster();
	async function nest(name, levels) {
		if (levels > 1) return nest(name, levels - 1);
		await cluster.put("report", JSON.stringify({ name, valve: { litres: 1 / 3 } }));
		trace(`nested in ${name}\n`);
	}
	const deep =
		(name, levels = 8) =>
		async () =>
			nest(name, levels);
	async function run(begun, act) {
		await act?.();
		await pause();
		begun.close();
	}

	await cluster.ready();
	const queue = new Queue(cluster, "orders");
	await run(queue.work(deep("five", 5)), () => queue.push("1"));
	await run(queue.work(deep("work")), () => queue.push("2"));
	await run(cluster.watch("key", deep("watch")), () => cluster.put("key", "1"));
	await run(cluster.lead("job", { onStart: deep("onStart"), onStop: deep("onStop") }));
	await run(share(cluster, "share", { total: 1, onStart: deep("share"), onStop() {} }));
	await run(fairShare(cluster, "fuse", { total: 16, onAmount: deep("fairShare") }));
	await run(lastKnown(cluster, "key", { onChange: deep("lastKnown") }), () => cluster.put("key", "2"));
	await run(problems(cluster, deep("problems")), () => alarm(cluster, "dry", "no water"));
	for (const value of ["3", "4"]) await update(cluster, "key", () => deep("update")() && value);
}
