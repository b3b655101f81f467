/** Boards whose store is full tell each other what they have posted. */
import assert from "node:assert/strict";
import { NO_CONNECTION } from "../../../application/alerts/post.ts";
import { MINUTE_MS, start } from "./alert-site.ts";

async function startFull(boards = 3, remindMinutes = 2) {
	const site = await start({ boards }, { alerts: { remindMinutes }, entities: {}, ofSite: true });
	// A full store has no room for a further sender, and the others do not wait for one that is not listed.
	await site.sendersListed();
	await site.fill();
	/** Each post about the alarm "pit", as in "1 begun". */
	const told = () =>
		site.taken
			.filter(({ name }) => name === "pit")
			.map(({ from, reminder, state }) => `${from} ${reminder ? "reminder" : state}`);
	return { ...site, told };
}

describe("the posts of a site whose store is full", () => {
	it("come once for each begin, reminder and end of sixteen alarms on five boards", async () => {
		const { alarm, boards, taken } = await startFull(5);
		const rooms = Array.from({ length: 16 }, (_, at) => `room ${at}`);
		for (const room of rooms) alarm(2, room, "cold");
		await boards.advance(5 * MINUTE_MS);
		for (const room of rooms) alarm(2, room);
		await boards.advance(4 * MINUTE_MS);
		const messages = taken.filter(({ code }) => code === "ALARM").map(({ message }) => message);
		assert.deepEqual(messages, [...new Set(messages)]);
		for (const room of rooms) assert.ok(messages.includes(`${room}: cold`), room);
		assert.ok(messages.filter((message) => message.startsWith("Over")).length >= 10, `${messages}`);
	});

	it("go on from another board if the sender dies", async () => {
		const { alarm, boards, told } = await startFull();
		alarm(2, "pit", "full");
		await boards.advance(20_000);
		boards.all[0].cutPower();
		await boards.advance(3 * MINUTE_MS);
		alarm(2, "pit");
		await boards.advance(2 * MINUTE_MS);
		assert.deepEqual(told(), ["1 begun", "2 reminder", "2 ended"]);
	});

	it("come from the next board if the first has no internet, and are not repeated when it returns", async () => {
		const { alarm, boards, server, told } = await startFull();
		server.answer = (_, from) => (from === 1 ? NO_CONNECTION : 200);
		alarm(2, "pit", "full");
		await boards.advance(50_000);
		server.answer = () => 200;
		await boards.advance(MINUTE_MS);
		assert.deepEqual(told(), ["2 begun"]);
	});

	it("are repeated once by a board that was off when they were sent", async () => {
		const { alarm, boards, told } = await startFull(3, 15);
		boards.all[2].cutPower();
		alarm(2, "pit", "full");
		await boards.advance(30_000);
		boards.all[2].powerOn();
		await boards.advance(5 * MINUTE_MS);
		assert.deepEqual(told(), ["1 begun", "3 begun"]);
	});

	it('stop on all boards after "Seen", but only for that occurrence', async () => {
		const { alarm, ask, boards, page, told } = await startFull();
		const [, , last] = boards.all;
		alarm(2, "pit", "full");
		await boards.advance(20_000);
		await ask(last, "POST /seen", { seen: (await page(last)).uptimeMs });
		await boards.advance(4 * MINUTE_MS);
		assert.deepEqual(told(), ["1 begun"]);
		alarm(2, "pit");
		await boards.advance(1.5 * MINUTE_MS);
		alarm(2, "pit", "full again");
		await boards.advance(3.5 * MINUTE_MS);
		assert.deepEqual(told(), ["1 begun", "1 ended", "1 begun", "1 reminder"]);
	});
});
