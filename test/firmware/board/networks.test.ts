/** A member's second Wi-Fi network. */
import assert from "node:assert/strict";
import { LEADER } from "../../../core/raft/data/role.ts";
import { DONE, FORBIDDEN } from "../../../core/reasons.ts";
import { parseKey } from "../../../firmware/board/key.ts";
import { Settings } from "../../../firmware/board/settings.ts";
import { sealOrder } from "../../../host/admin/wifi-orders.ts";
import type { Board } from "../../../host/testing/board.ts";
import { haveJoined, Site } from "./outages.ts";
import {
	addRouter,
	areTogether,
	give,
	giveByCable,
	NEW,
	oneCable,
	prepared,
	replaceRouter,
	wrongPassword,
} from "./replacement.ts";

const THREE = { seed: 1, boards: 3 };
const [OLD, ADDED] = [["test", ""], Object.values(NEW)];
const OFFER = 0xb4;

function networksOf({ chip: { nvs } }: Board): string[] {
	return new Settings({ read: (key) => nvs.get(key) ?? "", write: () => assert.fail() }).networks;
}

async function withSecond(setup = {}, words: readonly string[] = ADDED): Promise<Site> {
	const site = await Site.start({ ...THREE, ...setup });
	for (const board of site.boards.all) assert.equal(give(board, words), DONE);
	return site;
}

describe("boards with a second network", () => {
	for (const [what, ssid] of Object.entries({ router: NEW.ssid, password: OLD[0] }))
		it(`take a new ${what} without a stop, if they were told before, or later through one cable`, async () => {
			assert.equal((await prepared(THREE, ssid)).stoppedMs, 0);
			assert.equal((await oneCable(THREE, ssid)).stoppedMs, 0);
			assert.ok((await prepared({ ...THREE, hasSpare: false }, ssid)).joinMs < 30_000);
		});

	it("stay together on the channel of a router that refuses them, although a scan misses it", async () => {
		assert.equal((await wrongPassword({ seed: 10, boards: 5 })).stoppedMs, 0);
	});

	it("return to the router that works if the other password is wrong", async () => {
		for (const ssid of [OLD[0], NEW.ssid]) {
			const site = await withSecond({}, [ssid, "mistyped!"]);
			addRouter(site.boards, 11);
			site.boards.setWifi(false);
			await site.pass(45_000);
			await site.restore();
			await site.pass(5000);
			assert.equal(site.stoppedMs, 0);
			for (const board of site.boards.all) assert.deepEqual(networksOf(board), [...OLD, ssid, "mistyped!"]);
		}
	});

	for (const [hasSpare, channel] of [
		[false, 11],
		[true, 11],
		[true, 6],
	] as const)
		it(`find the others on channel ${channel} while both routers run, ${hasSpare ? "with" : "without"} the spare path`, async () => {
			const site = await withSecond({ hasSpare });
			const { boards } = site;
			const late = boards.all.find(({ member }) => member?.raft.role !== LEADER) as Board;
			addRouter(boards, channel);
			late.cutPower();
			boards.setWifi(false);
			await site.time(haveJoined, 90_000);
			boards.setWifi(true);
			await site.pass(5000);
			late.powerOn();
			await site.time(() => late.chip.address.startsWith("192.168.1."));
			await site.time(areTogether, 40_000);
			late.powerOn();
			await site.time(areTogether, 6000);
		});

	it("keep both networks through a power cut in any write of the change", async () => {
		const site = await withSecond({ hasSpare: false });
		const { all } = site.boards;
		for (const [at, { chip }] of all.entries()) {
			const set = chip.nvs.set.bind(chip.nvs);
			chip.nvs.set = (key, value) => {
				if (key === ["ssid", "password", "networks"][at]) chip.cutPower();
				return set(key, value);
			};
		}
		replaceRouter(site.boards, 11);
		let cuts = 0;
		await site.time(() => {
			for (const board of all.filter(({ chip }) => !chip.isOn)) {
				cuts++;
				board.powerOn();
			}
			return areTogether(site.boards) && all.every((board) => networksOf(board)[0] === NEW.ssid);
		});
		assert.deepEqual([cuts, ...all.map(networksOf)], [3, ...all.map(() => [...ADDED, ...OLD])]);
	});

	it("show the password in no frame, line or journal, and take no replayed offer", async () => {
		const site = await Site.start(THREE);
		const [cabled, other] = site.boards.all;
		const frames: Uint8Array[] = [];
		const hear = other.chip.hearFrame.bind(other.chip);
		other.chip.hearFrame = (mac, bytes) => frames.push(bytes) && hear(mac, bytes);
		await giveByCable(site, cabled);
		other.type("show");
		await site.pass(8000);
		assert.match(other.lines.join(), /network +test or the new café,/);
		for (const seen of [...frames, other.chip.flash.bytes, Buffer.from([cabled.lines, other.lines].join())])
			assert.ok(!Buffer.from(seen).includes("another"));
		give(other, [NEW.ssid]);
		const offers = frames.filter(([kind]) => kind === OFFER);
		for (const offer of offers) hear(cabled.chip.mac, offer);
		await site.pass(1000);
		assert.deepEqual([offers.length > 0, networksOf(other)], [true, OLD]);
	});

	it("need the cluster's key, keep the network in use, and write nothing for a repeated order", async () => {
		const [board] = (await withSecond()).boards.all;
		const foreign = sealOrder(parseKey("cd".repeat(32)), NEW.ssid);
		board.chip.writesLeft = 0;
		assert.equal(
			board.inside(() => board.member?.requests.wifi?.followOrder(foreign)),
			FORBIDDEN,
		);
		for (const words of [ADDED, OLD, [OLD[0]], ["unknown"]]) assert.equal(give(board, words), DONE);
		assert.deepEqual(networksOf(board), [...OLD, ...ADDED]);
	});

	it("lose both networks to `wifi` on the console", async () => {
		const site = await withSecond({ hasSpare: false });
		const [board] = site.boards.all;
		replaceRouter(site.boards, 11);
		await site.time(areTogether);
		assert.equal(board.chip.nvs.get("networks"), "the%20new%20caf%C3%A9 100%25%20another%20one test ");
		board.type("wifi third");
		await site.pass(500);
		assert.deepEqual([networksOf(board), board.chip.nvs.get("networks")], [["third", ""], ""]);
	});

	it("ignore a stored list that lacks the network which was set last", async () => {
		const [board] = (await withSecond({ hasSpare: false })).boards.all;
		board.chip.nvs.set("ssid", "third");
		assert.deepEqual(networksOf(board), ["third", ""]);
	});
});
