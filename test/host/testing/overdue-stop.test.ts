/** A job or a worker that switches a plain pin, on a board that hangs. */
import assert from "node:assert/strict";
import { Boards } from "../../../host/testing/boards.ts";
import { projects } from "./project.ts";

/** An input at pin 1 makes the program hang for nine seconds, one at pin 2 ends the work, and one at pin 3 pushes an item. */
const programWith = (job: string) => `
	import { fairShare, Queue, share } from "balsa/recipes";
	export default function main() {
		const cluster = new Cluster();
		const [hangs, closes, pushes] = [1, 2, 3].map((pin) => new Digital(pin, Digital.Input));
		const pump = new Digital(4, Digital.Output);
		const plain = { onStart: () => pump.write(1), onStop: () => pump.write(0) };
		const polled = (job) => (Timer.repeat(() => pump.write(job.token > 0 ? 1 : 0), 100), job);
		const queue = new Queue(cluster, "work");
		const use = (item) => new Promise((resolve) => {
			pump.write(1);
			const timer = Timer.repeat(() => {
				if (item.isHeld && !closes.read()) return;
				Timer.clear(timer);
				resolve(pump.write(0));
			}, 100);
		});
		const job = ${job};
		let isPushed = false;
		Timer.repeat(() => {
			if (closes.read()) job.close();
			if (pushes.read() && !isPushed) isPushed = queue.push("item");
			if (hangs.read()) Timer.delay(9000);
		}, 100);
	}`;

const WORKER = "queue.work(use)";

let project: ReturnType<typeof projects>;

async function site(job: string, pin = 4, strict = false) {
	const rule = (all: Boards) => all.high(pin).length <= 1;
	const boards = await Boards.start({ program: project(programWith(job)), key: false, rule, strict });
	if (job.includes("queue.")) boards.all[0].setPin(3, 1);
	await boards.until(() => boards.high(pin).length === 1);
	boards.all[0].setPin(3, 0);
	await boards.advance(3000);
	const [holder] = boards.high(pin);
	const hang = async () => {
		holder.setPin(1, 1);
		await boards.advance(200);
		holder.setPin(1, 0);
	};
	const moved = () => boards.until(() => boards.high(pin).some((board) => board !== holder), 12_200);
	return { boards, holder, hang, moved };
}

describe("a holder that hangs with a plain pin on", () => {
	project = projects();

	for (const [kind, job] of Object.entries({
		job: `cluster.lead("pump", plain)`,
		"polled job": `polled(cluster.lead("pump"))`,
		"polled share": `polled(share(cluster, "fuse", { total: 1 }))`,
		item: WORKER,
		"item with counted tries": `queue.work(use, { tries: 3 })`,
		"taken item": `void queue.take().then(use)`,
		share: `share(cluster, "fuse", { total: 1, ...plain })`,
		"fair share": `fairShare(cluster, "fuse", { total: 10, least: 6, most: 10, followSeconds: 1, onAmount: (amount) => pump.write(amount > 0 ? 1 : 0) })`,
		"job beside a longer one": `[cluster.lead("pump", plain), cluster.lead("log", { seconds: 30, onStart() {}, onStop() {} })]`,
	}))
		it(`restarts before another board gets its ${kind}`, async () => {
			const { boards, hang, holder, moved } = await site(job);
			await hang();
			await moved();
			assert.equal(holder.boots, 2);
			await boards.advance(15_000);
			assert.equal(holder.boots, 2);
		});

	it("fails a strict test, although no rule breaks", async () => {
		const { hang, moved } = await site(`cluster.lead("pump", plain)`, 4, true);
		await assert.rejects(hang().then(moved), /Timer.delay has outlasted a lease/);
	});

	it("restarts if it hangs in the middle of a slow handover", async () => {
		const slow = "onStop: () => new Promise((resolve) => Timer.set(() => resolve(pump.write(0)), 3000))";
		const { boards, hang, holder, moved } = await site(`cluster.lead("pump", { ...plain, ${slow} })`);
		holder.setPin(2, 1);
		await boards.advance(1000);
		await hang();
		await moved();
		assert.equal(holder.boots, 2);
	});

	it("does not restart in an outage, although its onStop never settles", async () => {
		const never = "onStop: () => new Promise(() => pump.write(0))";
		const { boards, holder } = await site(`cluster.lead("pump", { ...plain, ${never} })`);
		for (const board of boards.all) if (board !== holder) board.cutPower();
		await boards.advance(30_000);
		assert.deepEqual([holder.pin(4), holder.boots], [0, 1]);
	});

	for (const job of [`polled(cluster.lead("pump"))`, WORKER])
		it(`does not restart in an outage with ${job}`, async () => {
			const { boards, holder } = await site(job);
			boards.setWifi(false);
			await boards.advance(30_000);
			assert.deepEqual([holder.pin(4), holder.boots], [0, 1]);
		});

	it("does not restart once it has given the job up or finished its item, or if the job has only outputs", async () => {
		const closed = await site(`cluster.lead("pump", plain)`, 4, true);
		closed.holder.setPin(2, 1);
		await closed.moved();
		const bare = await site(`cluster.lead("pump").output(5).write(1)`, 5, true);
		const done = await site(WORKER, 4, true);
		done.holder.setPin(2, 1);
		await done.boards.advance(1000);
		for (const { boards, hang, holder } of [closed, done, bare]) {
			await hang();
			await boards.advance(10_000);
			assert.equal(holder.boots, 1);
		}
	});
});
