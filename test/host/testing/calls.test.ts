/** The notes about calls that work on a good day, and may do harm in an outage. */
import assert from "node:assert/strict";
import { startOne } from "./one-board.ts";
import { projects } from "./project.ts";

const START = `import { pulseCounter, Queue, timeOfDay } from "balsa/recipes";
	const cluster = new Cluster(); const queue = new Queue(cluster, "q");`;
const often = (call: string) => `Timer.repeat(() => void ${call}.catch(() => {}), 200);`;
const whileHeld = (call: string) =>
	`queue.push("a").then(() => queue.take()).then((item) => { ${often(`(item.isHeld ? Promise.resolve() : ${call})`)} });`;

describe("the notes of a test with an outage", () => {
	const project = projects();

	async function notesOf(code: string): Promise<string> {
		const { boards, notes } = await startOne(project(START + code), { boards: 3, strict: false });
		await boards.advance(5000);
		boards.split(boards.all[0]);
		await boards.advance(7000);
		// Only a program that starts without a copy of the store has to wait in `ready`.
		boards.setInternet(false);
		boards.all[0].powerOn();
		await boards.advance(17_000);
		return notes.join("\n");
	}

	for (const [call, code] of [
		["take", often("queue.take()")],
		["ready", "Timer.repeat(() => void cluster.ready(), 20);"],
		["ready of timeOfDay", `const clock = timeOfDay(cluster); Timer.repeat(() => void clock.ready(), 20);`],
		[
			"flush",
			`const count = pulseCounter(cluster, "n"); Timer.repeat(() => count.add(), 4000); ${often("count.flush()")}`,
		],
		["finish", whileHeld("item.finish()")],
		["release", whileHeld("item.release()")],
	])
		it(`name the calls of ${call} that pile up`, async () => {
			assert.match(await notesOf(code), new RegExp(`^calls of ${call} keep piling up`));
		});

	it("name the gap that a long rest leaves in a job with many holders", async () => {
		const sump = (restMs: number) =>
			`cluster.lead("sump", { allowManyHoldersAfterMs: 0 }).output(4, { restMs: ${restMs} });`;
		assert.match(await notesOf(sump(300_000)), /the job sump .* may yield to a holder that rests/);
		assert.equal(await notesOf(sump(5000)), "");
	});

	it("are empty for calls that end in time or begin together", async () => {
		const code = `${often("queue.take({ timeoutMs: 300 })")}
			for (let at = 0; at < 6; at++) cluster.ready();`;
		assert.equal(await notesOf(code), "");
	});
});
