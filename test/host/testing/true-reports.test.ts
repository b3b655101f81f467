/** What the boards list, post and show is true, also if a board knows only a part. */
import assert from "node:assert/strict";
import { sealUrl, URLS } from "../../../application/alerts/records.ts";
import { EVENTS } from "../../../application/events/lines.ts";
import { LINKS_KEY, type LoneState } from "../../../application/page/protocol.ts";
import { decodeReport } from "../../../core/text/problem-report.ts";
import { eventsIn } from "../../../host/entities/events.ts";
import { NODE_CIPHER } from "../../../platform/node/drivers/cipher.ts";
import { MINUTE_MS, start } from "./alert-site.ts";
import { startBoards } from "./any-program.ts";
import { CONTACT } from "./problem-site.ts";

describe("a long report of alarms of the site", () => {
	it("ends none of them while it is cut off", async () => {
		const { alarm, boards, messages, site } = await start({}, { ofSite: true });
		const names = Array.from({ length: 14 }, (_, at) => `the sensor in the room ${10 + at}`);
		for (const name of names) for (const id of [1, 2, 3]) alarm(id, name, id === 3 ? "cold" : undefined);
		await boards.advance(MINUTE_MS);
		const revision = () => boards.all[0].inside(({ side }) => side.applied);
		const before = revision();
		await boards.advance(MINUTE_MS);
		assert.deepEqual([revision() - before, messages().filter((one) => one.startsWith("Over"))], [0, []]);
		for (const name of names) alarm(3, name);
		await site.shows("", boards.all, MINUTE_MS);
	});

	it("lets one end if only the texts are long", async () => {
		const { alarm, boards, site } = await start({ boards: 5 }, { ofSite: true });
		for (const name of "abcd") for (const { id } of boards.all) alarm(id, name, "x".repeat(120));
		await site.shows(/^(ALARM . at 0(, )?){4}$/);
		for (const { id } of boards.all) alarm(id, "a");
		await site.shows(/^(ALARM [b-d] at 0(, )?){3}$/);
	});
});

describe("a dead board", () => {
	it("keeps the contacts open when a lost majority returns", async () => {
		const { boards, site } = await start();
		const [first, second, third] = boards.all;
		third.cutPower();
		await site.shows("NO_ANSWER at 3", [first, second]);
		boards.split(first);
		await site.shows(/^NO_MAJORITY at .$/, [first, second]);
		boards.heal();
		assert.equal(await boards.pass(() => boards.high(CONTACT).length > 0, 30_000), false);
		third.powerOn();
		await site.shows("");
	});
});

describe("the meters of a fair share", () => {
	/** Board 3 has the load, and cannot post. */
	async function startLoad(terms: object) {
		const car = { isThere: true, isMeasured: true };
		const site = await start(
			{},
			{
				alerts: { boards: {} },
				mute: [3],
				more({ cluster, fairShare, keepEvents, Timer }, { id }) {
					keepEvents(cluster);
					if (id !== 3 || !car.isThere) return;
					const mine = fairShare(cluster, "fuse", { total: 16, least: 6, safe: { 3: 6 }, onAmount() {}, ...terms });
					mine.output(4).write(1);
					Timer.repeat(() => (car.isThere ? car.isMeasured && mine.confirm(0) : mine.close()), 500);
				},
			},
		);
		const shards = () => [0, 1, 2, 3].map((at) => site.boards.all[0].cluster.get(EVENTS + at)).join("\n");
		const events = () => eventsIn(shards()).flatMap(({ code, message }) => (code ? message : []));
		return { ...site, car, events };
	}
	const STALE = "fuse has no recent reading of its meter (board 3)";

	it("are stale through a power cut, until a fresh total comes", async () => {
		const { boards, events, messages, posted, put } = await startLoad({ maxAgeMs: MINUTE_MS });
		await posted(STALE, 2 * MINUTE_MS);
		await boards.advance(5000);
		for (const board of boards.all) board.powerOn();
		await boards.advance(80_000);
		assert.deepEqual([messages(), events()], [[STALE], [STALE]]);
		await put("fuse/total", "16");
		await posted(`Over: ${STALE}`, 50_000);
	});

	for (const isOff of [false, true])
		it(`are no longer watched when the car leaves${isOff ? " in a power cut" : ""}`, async () => {
			const { boards, car, events, messages, posted, site } = await startLoad({ maxAgeMs: 10_000 });
			await posted(STALE);
			await boards.advance(5000);
			car.isThere = false;
			if (isOff) for (const board of boards.all) board.powerOn();
			await site.shows("");
			await boards.advance(MINUTE_MS);
			assert.deepEqual(messages(), [STALE, "fuse: the meter is no longer watched (board 3)"]);
			assert.deepEqual(events(), messages());
		});

	it("include that of a load that is no longer confirmed", async () => {
		const { boards, car, site } = await startLoad({ tolerance: 1 });
		car.isMeasured = false;
		await boards.advance(40_000);
		await site.shows("STALE_LOAD fuse at 3", boards.all, 0);
		assert.equal(boards.all[2].pin(4), 1);
		car.isMeasured = true;
		await site.shows("");
	});

	/** Board 3 has two loads. The second asks for the budget `other`, gets nothing, and has a silent meter. */
	async function startLoads(other: string, terms: object) {
		const car = { isMeasured: true };
		const site = await start(
			{},
			{
				alerts: { boards: {} },
				mute: [3],
				more({ cluster, fairShare, Timer }, { id }) {
					if (id !== 3) return;
					const common = { total: 16, least: 10, onAmount() {}, ...terms };
					const mine = fairShare(cluster, "fuse", common);
					Timer.repeat(() => car.isMeasured && mine.confirm(0), 500);
					Timer.set(() => {
						const waiting = fairShare(cluster, other, { ...common, maxAgeMs: 10_000 });
						if (other === "fuse") waiting.confirm(0);
					}, 5000);
				},
			},
		);
		return { ...site, car };
	}

	for (const other of ["fuse", "night"])
		it(`tell of each failure of one load's meter, while another load waits for the budget ${other}`, async () => {
			const { boards, car, messages } = await startLoads(other, { tolerance: 1 });
			for (const isMeasured of [true, false, true, false]) {
				car.isMeasured = isMeasured;
				await boards.advance(MINUTE_MS);
			}
			const silent = "fuse has a load whose meter gives no readings (board 3)";
			const ofLoad = messages().filter((one) => one.includes("gives no readings"));
			assert.deepEqual(ofLoad, [silent, `Over: ${silent}`, silent]);
		});

	it("end for one budget, while the total of another stays stale", async () => {
		const { boards, messages, put } = await startLoads("night", { maxAgeMs: 20_000 });
		await boards.advance(MINUTE_MS);
		for (let reading = 0; reading < 12; reading++, await boards.advance(5000)) await put("fuse/total", "16");
		await boards.advance(MINUTE_MS);
		const ofFuse = messages().filter((one) => one.includes("fuse"));
		assert.deepEqual(ofFuse, [STALE, `Over: ${STALE}`, STALE]);
	});

	it("have words for a total below the safe amounts", async () => {
		const { boards, messages, put } = await startLoad({});
		await put("fuse/total", "3");
		await boards.advance(15_000);
		assert.deepEqual(messages(), ["fuse has too little left for its loads, and may be overloaded (board 3)"]);
	});
});

describe("a warning", () => {
	const RADIO = { key: true, spareChannel: 6 };
	type Site = Awaited<ReturnType<typeof start>>;

	function assertWarns({ boards, site }: Site, wanted: string): void {
		for (const board of boards.all) {
			assert.deepEqual([site.listOf(board), board.pin(CONTACT)], [wanted, 1]);
			assert.ok(
				site.lists
					.get(board)
					?.at(-1)
					?.every(({ isWarning }) => isWarning),
			);
		}
	}
	const NO_PATHS = "NO_SPARE_PATH at 1, NO_SPARE_PATH at 2, NO_SPARE_PATH at 3";

	it("of a lost spare path leaves the contacts and the signs of life to an alarm", async () => {
		const one = await start(RADIO);
		one.boards.all[2].chip.hearFrame = () => {};
		await one.boards.advance(330_000);
		assertWarns(one, NO_PATHS);
		assert.equal(one.taken.at(-1)?.state, "alive");
		one.alarm(1, "pit", "full");
		await one.site.shows(/^ALARM/);
	});

	it("is not reported to a computer until it has lasted", async () => {
		const { boards } = await start(RADIO);
		boards.all[2].chip.hearFrame = () => {};
		const codes = new Set<string>();
		await boards.until(() => {
			const report = boards.all[0].runtime?.problemReport() as Uint8Array;
			for (const { code } of decodeReport(report, 0, report.length)) codes.add(code);
			return codes.size > 0;
		}, 330_000);
		assert.deepEqual([...codes], ["NO_SPARE_PATH"]);
	});

	it("tells of another meeting channel, and of one board without Wi-Fi", async () => {
		const one = await start(RADIO);
		const [, second, third] = one.boards.all;
		one.boards.network.outOfRange.add(second.chip.mac);
		third.chip.nvs.set("spare", "11");
		third.powerOn();
		await one.boards.advance(220_000);
		assertWarns(one, `NO_WIFI at 2, ${NO_PATHS}`);
	});

	it("tells of a site without Wi-Fi, and opens the contacts only if the alerts have a URL", async () => {
		const one = await start(RADIO);
		const { boards, put, site } = one;
		boards.setWifi(false);
		await boards.advance(220_000);
		assertWarns(one, "NO_WIFI at 0");
		const secret = { id: 1, bytes: new Uint8Array(32).fill(0xab) };
		await put(`${URLS}problems`, sealUrl(NODE_CIPHER, secret, () => 7, "https://phone.invalid/") as Uint8Array);
		await site.shows("NO_WIFI at 0");
		boards.setWifi(true);
		await site.shows("");
		assert.ok([...site.lists.values()].flat(2).every(({ board }) => board === 0));
	});
});

describe("a program that a control crashes", () => {
	async function startCrashing(ids: number[]) {
		const site = await start(
			{},
			{
				entities: { speed: { type: "number", min: 0, max: 99 } },
				more({ cluster, Timer }, { id }) {
					Timer.repeat(() => {
						if (ids.includes(id) && Number(cluster.get("speed")) > 0) throw new Error("planted");
					}, 100);
				},
			},
		);
		const [board] = site.boards.all;
		const setOnPage = async (value: number) =>
			site.ask(board, "POST /control", { key: "speed", value, seen: (await site.page(board)).uptimeMs });
		await site.put("speed", "1");
		await site.boards.advance(MINUTE_MS);
		return { ...site, setOnPage };
	}

	it("is tried at once after the first change and after each on the page, and else with a backoff", async () => {
		const { boards, setOnPage } = await startCrashing([2, 3]);
		const [healthy, sick] = boards.all;
		const tried: number[] = [];
		for (let step = 0; step < 8; step++) {
			const { boots } = sick;
			await (step < 6 ? boards.wait(healthy.cluster.put("speed", `${2 + step}`)) : setOnPage(2 + step));
			await boards.advance(35_000);
			if (sick.boots > boots) tried.push(step);
		}
		assert.deepEqual(tried, [0, 2, 6, 7]);
	});

	it("gets no new post of a crash when the change is taken back, and a failed try closes no contact", async () => {
		const { boards, messages, setOnPage, site } = await startCrashing([1, 2, 3]);
		const { length } = messages();
		await setOnPage(2);
		assert.equal(await boards.pass(() => boards.high(CONTACT).length > 0, 30_000), false);
		await setOnPage(0);
		await boards.advance(100_000);
		assert.deepEqual(
			messages()
				.slice(length)
				.filter((one) => !one.startsWith("Over")),
			[],
		);
		await site.shows("", boards.all, 0);
	});
});

describe("boards that wait to be adopted", () => {
	it("post nothing about that time", async () => {
		const formats = new Map<number, string>();
		const boards = await startBoards(({ cluster, sendAlerts }) => sendAlerts(cluster), {
			wire({ chip, id }) {
				const { cluster, members, node, ...rest } = chip.config;
				if (cluster) formats.set(id, `format ${cluster} ${node} ${members} --no-key`);
				chip.config = rest;
			},
		});
		await boards.advance(20_000);
		for (const board of boards.all) board.type(`${formats.get(board.id)}`);
		await boards.advance(5000);
		for (const board of boards.all) board.type("restart");
		await boards.advance(MINUTE_MS);
		const messages = boards.all.flatMap(({ posts }) => posts.map(({ message }) => message.replace(/ \(.*/, "")));
		assert.deepEqual([...new Set(messages)], ["All is well"]);
	});
});

describe("the page of the last living board", () => {
	it("shows its alarms and its outputs to a valid link, also after a restart", async () => {
		const { alarm, ask, boards, put } = await start(
			{},
			{
				entities: { mode: { type: "switch", name: "Fans", job: "fans" } },
				more: ({ cluster }) => cluster.lead("fans", { allowManyHoldersAfterMs: 4000 }).output(4).write(1),
			},
		);
		const [last, ...others] = boards.all;
		await boards.advance(25_000);
		for (const board of others) board.cutPower();
		alarm(1, "barn", "too hot");
		for (const restarts of [false, true]) {
			if (restarts) last.powerOn();
			await boards.advance(20_000);
			const { status, text } = await ask(last, "GET /state");
			assert.match(`${status} ${text}`, /^503 .*too hot/);
			const { jobs }: LoneState = JSON.parse(text);
			assert.deepEqual(jobs, [{ name: "fans", title: "Fans", outputs: [{ pin: 4, isOn: true }] }]);
			assert.match((await ask(last, "GET /state", { token: "wrong" })).text, /^This board cannot/);
		}
		others[0].powerOn();
		await boards.advance(10_000);
		await put(LINKS_KEY, "revoked");
		await boards.advance(25_000);
		others[0].cutPower();
		last.powerOn();
		await boards.advance(20_000);
		assert.match((await ask(last, "GET /state")).text, /^This board cannot/);
	});
});
