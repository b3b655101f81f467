/** The pump through outages of its router, with 5 % loss. */
import assert from "node:assert/strict";
import { LEADER } from "../../../core/raft/data/role.ts";
import type { Board } from "../../../host/testing/board.ts";
import type { Boards } from "../../../host/testing/boards.ts";
import { SIMULATED_BOARDS } from "../../../scripts/verify/source-hash.ts";
import { cases, firstSeed } from "../../cases.ts";
import { haveJoined, outage, powerCut, randomFault, Site } from "./outages.ts";

const THREE = { seed: 1, boards: 3 };

const leaderOf = ({ all }: Boards) => all.find(({ member }) => member?.raft.role === LEADER) as Board;
const scansOf = ({ chip }: Board) => chip.radio.association.scans;

/** @returns a site whose boards have all noticed that the router is off */
async function withoutRouter(): Promise<Site> {
	const site = await Site.start(THREE);
	site.boards.setWifi(false);
	await site.pass(10_000);
	return site;
}

describe("an outage of the router", () => {
	it("stops the pump of boards without the spare path, which join within 9 s of its end", async () => {
		const { joinMs, stoppedMs } = await outage({ ...THREE, hasSpare: false });
		assert.ok(stoppedMs > 55_000 && joinMs < 9000, `${stoppedMs}, ${joinMs}`);
	});

	it("does not stop the pump with the spare path, whatever channel the router has before and after", async () => {
		for (const [boards, before, after] of [
			[5, 6, 6],
			[3, 6, 13],
			[3, 11, 1],
		])
			assert.equal((await outage({ seed: 1, boards, channel: before }, after, 20_000)).stoppedMs, 0);
	});

	it("does not stop the pump of five boards that each write once a second", async () => {
		for (const seed of [3, 4])
			assert.equal((await outage({ seed, boards: 5, writeMs: 1000 }, undefined, 10_000)).stoppedMs, 0);
	});

	it("stops the pump at most until a late board has come to the meeting channel, and a lease has passed", async () => {
		const stops = [];
		for (const seed of [1, 2, 3])
			stops.push((await outage({ seed, boards: 3, channel: 11, lateMs: 6000 }, undefined, 20_000)).stoppedMs);
		assert.ok(Math.max(...stops) > 0 && Math.max(...stops) < 6000, `${stops}`);
	});

	it("lets the pump start after a power cut, and move from a dead holder", async () => {
		const { startMs, takeoverMs } = await powerCut(THREE);
		assert.ok(startMs < 12_200 && takeoverMs < 12_200, `${startMs}, ${takeoverMs}`);
	});

	it("never gives two pumps, also if only some boards have the spare path", async () => {
		const first = firstSeed([...SIMULATED_BOARDS, "test/firmware/board"]);
		for (let seed = first; seed < first + cases(10); seed++)
			await assert.doesNotReject(randomFault({ seed, boards: 3 }), `seed ${seed}`);
	});
});

describe("a board with the spare path and no router", () => {
	it("makes one more scan a second at most for forged hints, which neither stop the pump nor hide the router", async () => {
		const site = await withoutRouter();
		const { all, network } = site.boards;
		const forgeUntil = (isDone: (boards: Boards) => boolean) =>
			site.time((boards) => {
				for (const { chip } of all)
					chip.hearFrame("020000000099", Uint8Array.of(0xb3, 1 + (boards.nowMs % 3), 0x4c, 0x36));
				return isDone(boards);
			});
		const [before, endMs] = [scansOf(all[0]).short, network.nowMs + 20_000];
		await forgeUntil(({ nowMs }) => nowMs >= endMs);
		const scans = scansOf(all[0]).short - before;
		assert.ok(scans > 30 && scans <= 40, `${scans} scans`);
		assert.equal(site.stoppedMs, 0);
		// Without true hints, each scan that is lost would cost a board another round of all channels, or half a minute.
		for (const board of all) board.setLink({ loss: 0 });
		site.boards.setWifi(true, 9);
		await forgeUntil(haveJoined);
	});

	for (const [name, fault] of Object.entries({ "refuses it": { password: "new" }, "has no DHCP": { hasDhcp: false } }))
		it(`keeps the pump on the new channel of a router that ${name}, and joins later`, async () => {
			const site = await withoutRouter();
			const { all, network } = site.boards;
			Object.assign(network, fault, { bssid: "f09fc2000002" });
			site.boards.setWifi(true, 11);
			await site.pass(80_000);
			assert.ok(all.every(({ chip }) => chip.address === ""));
			await site.time(() => all.every(({ chip }) => chip.channel === 11), 1000);
			Object.assign(network, { password: "", hasDhcp: true });
			await site.time(haveJoined);
			assert.deepEqual([site.stoppedMs, ...all.map((board) => scansOf(board).full)], [0, 1, 1, 1]);
		});

	it("returns to the meeting channel when a router that has refused it goes", async () => {
		const site = await withoutRouter();
		const areOn = (channel: number) => () => site.boards.all.every(({ chip }) => chip.channel === channel);
		site.boards.network.password = "new";
		site.boards.setWifi(true, 11);
		await site.time(areOn(11));
		site.boards.setWifi(false);
		await site.time(areOn(6), 15_000);
	});

	it("searches all channels at once for a network that the console names", async () => {
		const site = await withoutRouter();
		site.boards.network.setRouter("other", 2);
		for (const board of site.boards.all) board.type("wifi other");
		await site.time(haveJoined, 5500);
	});

	it("falls back to the SDK's search if its short scans never end", async () => {
		const site = await withoutRouter();
		const { network } = site.boards;
		network.timing = { ...network.timing, retuneMs: Infinity };
		assert.ok((await site.restore(11)) < 20_000);
	});

	it("hands the leadership for good to a board that has the router, so that a client can write", async () => {
		const site = await Site.start(THREE);
		await site.pass(10_000);
		const { boards } = site;
		const joined = boards.all.find((board) => board !== leaderOf(boards)) as Board;
		const othersBySlot = 0b111 ^ (1 << (joined.id - 1));
		for (const { chip } of boards.all) if (chip !== joined.chip) boards.network.outOfRange.add(chip.mac);
		await site.time(() => leaderOf(boards) === joined, 25_000);
		const term = joined.member?.raft.term;
		await site.write();
		await site.pass(30_000);
		assert.deepEqual([site.stoppedMs, joined.member?.raft.term], [0, term]);
		assert.equal(joined.member?.raft.transfer.offline, othersBySlot);
	});

	it("joins an access point again that has forgotten it, without a stop of the pump", async () => {
		const site = await Site.start({ ...THREE, channel: 11 });
		const { all } = site.boards;
		for (const { chip } of all) chip.forget();
		await site.time((boards) => haveJoined(boards) && all.every(({ chip }) => !chip.radio.isForgotten), 250_000);
		await site.write();
		assert.deepEqual([site.stoppedMs, ...all.map((board) => scansOf(board).full)], [0, 1, 1, 1]);
	});
});
