/** Boards that are alive, but cannot do their job. */
import type * as Recipes from "../../../../host/exports/application-recipes";
import { type Kit, PIN, type Stories } from "../site";

const boards = { program: new URL("../fitness.program.js", import.meta.url) };

export const FITNESS: Stories = {
	"a fault at a job, and a watchdog": {
		since: "0.8.0",
		boards,
		async tell(site) {
			const ended = new Set<number>();
			const begin = ({ cluster, delay }: Kit) => {
				const job = cluster.lead("pump", { seconds: 20 });
				const output = job.output(PIN, { watchdogMs: 3000 });
				void (async () => {
					for (; ; await delay(1000)) if (!ended.has(cluster.id)) output.write(1);
				})();
				return { job, output };
			};
			const [first, second] = [await site.run(1, begin), await site.run(2, begin)];
			await site.settle("at first");
			await site.call(1, { "a fault": () => first.job.setFault("no flow"), "its output": () => first.output.isOn });
			await site.settle("the holder has a fault");
			await site.call(1, { "the fault's end": () => first.job.setFault(undefined) });
			await site.settle("it has recovered");
			await site.call(2, { "the holder's output": () => second.output.isOn });
			ended.add(2);
			await site.settle("the holder's loop has ended");
			await site.run(1, () => first.job.setFault("no flow"));
			await site.settle("no board is fit");
			ended.delete(2);
			await site.settle("the loop runs again");
		},
	},

	"an on-delay and an off-delay": {
		since: "0.8.0",
		boards,
		async tell(site) {
			const results = await site.run(1, async (kit) => {
				const { cluster, delay, onDelay } = kit as Kit & { onDelay: typeof Recipes.delay };
				const follow = onDelay(cluster, { onMs: 1500, offMs: 2500 });
				let outputs = "";
				for (const input of "1011110010000") outputs += await delay(1000).then(() => Number(follow(input === "1")));
				return outputs;
			});
			site.note("the outputs", results);
		},
	},
};
