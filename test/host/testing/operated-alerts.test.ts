/** `sendAlerts` while the cluster gets a new key, and after a restore or a recovery. */
import assert from "node:assert/strict";
import { NO_URL } from "../../../application/alerts/post.ts";
import { sealUrl, TRIAL, URLS } from "../../../application/alerts/records.ts";
import type { Secret } from "../../../core/journal/secret.ts";
import { RECOVERY_STEP } from "../../../core/replica/recover.ts";
import type { Board } from "../../../host/testing/board.ts";
import { NODE_CIPHER } from "../../../platform/node/drivers/cipher.ts";
import { MINUTE_MS, start } from "./alert-site.ts";
import { CONTACT } from "./problem-site.ts";
import { restore } from "./restore.ts";

const OLD = { id: 1, bytes: new Uint8Array(32).fill(0xab) };
const NEW = { id: 2, bytes: new Uint8Array(32).fill(5) };
const KEY = `${URLS}problems`;

function setKeys(boards: readonly Board[], ...secrets: Secret[]): void {
	for (const board of boards) board.inside(({ host }) => host.node?.status.sealed?.setKeys(secrets));
}

describe("the alerts without a URL", () => {
	it("are a warning in each list, which is not posted, opens no contact, and ends with a URL", async () => {
		const { boards, messages, put, site } = await start({ key: true });
		// A real board cannot post without a URL. A simulated one records the post, and so has no warning.
		await site.shows("");
		for (const { chip } of boards.all) {
			const { answer } = chip.server;
			chip.server.answer = (post, url) => (url === "" ? NO_URL : answer(post, url));
		}
		for (const board of boards.all) board.powerOn();
		await boards.advance(MINUTE_MS);
		const text = "no URL is set; run `balsa alerts --url`";
		const warnings = [1, 2, 3].map((board) => ({ code: "ALARM", board, name: "balsa/alerts", text, isWarning: true }));
		for (const lists of site.lists.values()) assert.deepEqual(lists.at(-1), warnings);
		assert.equal(boards.high(CONTACT).length, 3);
		await put(KEY, sealUrl(NODE_CIPHER, OLD, () => 7, "https://phone.invalid/") as Uint8Array);
		await site.shows("");
		await boards.advance(MINUTE_MS);
		assert.deepEqual(messages(), []);
	});
});

describe("the alerts during a rotation of the cluster key", () => {
	/** Starts a site whose server gets posts only by its URL. */
	async function startWithUrl() {
		const site = await start({ key: true });
		const { boards, put } = site;
		for (const { chip } of boards.all) {
			const { answer } = chip.server;
			chip.server.answer = (post, url) => (url === "" ? NO_URL : answer(post, url));
		}
		const setUrl = (secret: Secret) =>
			put(KEY, sealUrl(NODE_CIPHER, secret, () => 7, "https://phone.invalid/") as Uint8Array);
		const sealed = () => boards.all[1].cluster.get(KEY, { bytes: true }) as Uint8Array;
		async function flood(): Promise<void> {
			site.alarm(3, "pit", "full");
			await boards.advance(10_000);
			site.alarm(3, "pit");
			await boards.advance(2 * MINUTE_MS);
			assert.deepEqual(site.messages(), ["pit: full (board 3)", "Over: pit (board 3)"]);
		}
		await setUrl(OLD);
		await boards.advance(2000);
		return { ...site, flood, sealed, setUrl };
	}

	it("are posted by a board that has only the new key, and the contacts stay closed", async () => {
		const { boards, flood, site } = await startWithUrl();
		const [first] = boards.all;
		setKeys(boards.all, NEW, OLD);
		await boards.advance(3000);
		first.type(`key 2 ${"05".repeat(32)}`);
		await boards.advance(1000);
		await site.restart(first);
		assert.equal(await boards.pass(() => boards.all[1].pin(CONTACT) === 0, 30_000), false);
		await site.shows("");
		await flood();
	});

	it("get their URL sealed once when the first board switches, and again if it is set with the old key", async () => {
		const { boards, put, sealed, setUrl } = await startWithUrl();
		setKeys(boards.all.slice(1), OLD, NEW);
		await boards.advance(5000);
		assert.equal(sealed()[0], OLD.id);
		setKeys(boards.all.slice(0, 1), NEW, OLD);
		await boards.until(() => sealed()[0] === NEW.id);
		const once = sealed().join();
		await boards.advance(10_000);
		assert.equal(sealed().join(), once);
		setKeys(boards.all, NEW, OLD);
		await boards.advance(2000);
		await setUrl(OLD);
		await put(TRIAL, "problems");
		await boards.advance(5000);
		assert.equal(sealed()[0], NEW.id);
	});

	it("are left to the others by a board that cannot open the URL", async () => {
		const { boards, flood, setUrl, site } = await startWithUrl();
		setKeys(boards.all.slice(1), NEW, OLD);
		await setUrl(NEW);
		await site.shows("ALARM balsa/alerts at 1");
		await flood();
	});

	it("get one trial message when a URL that no board could open is set again", async () => {
		const { boards, messages, put, setUrl, site } = await startWithUrl();
		await setUrl(NEW);
		await site.shows(/^(ALARM balsa.alerts at .(, )?){3}$/);
		await setUrl(OLD);
		await put(TRIAL, "problems");
		await boards.advance(90_000);
		assert.deepEqual(messages(), ["A trial message (board 1)"]);
	});

	it("fail a trial of a URL that the board cannot open, although a simulated board needs none", async () => {
		const { boards, put } = await start({ key: true });
		await put(KEY, sealUrl(NODE_CIPHER, NEW, () => 7, "https://phone.invalid/") as Uint8Array);
		await put(TRIAL, "problems");
		await boards.advance(10_000);
		assert.equal(boards.all[0].cluster.get(TRIAL), `1 ${NO_URL}`);
	});
});

describe("the alerts of a restored cluster", () => {
	it("do not wait for a witness with the lowest id", async () => {
		const { alarm, boards, posted, site } = await start({}, { mute: [1] });
		await boards.advance(3000);
		restore(boards.all, site.leader.chip.flash.bytes.slice(), RECOVERY_STEP, [OLD], 1);
		await boards.advance(30_000);
		await site.shows("", boards.all.slice(1));
		alarm(3, "pit", "full");
		await posted("pit: full (board 3)", 8000);
	});

	for (const ofSite of [false, true])
		it(`end an alarm of ${ofSite ? "the site" : "a board"} that began after the backup, but not before it is cleared`, async () => {
			const { alarm, alarms, boards, posted, site, taken } = await start({}, { ofSite });
			const states = () => taken.filter(({ name }) => name === "pit").map(({ state }) => state);
			await boards.advance(3000);
			const backup = site.leader.chip.flash.bytes.slice();
			alarm(3, "pit", "full");
			await posted(ofSite ? "pit: full" : "pit: full (board 3)");
			await boards.advance(5000);
			if (ofSite) alarms.clear();
			restore(boards.all, backup, RECOVERY_STEP, [OLD]);
			await boards.advance(ofSite ? 2 * MINUTE_MS : 0);
			assert.ok(!states().includes("ended"));
			alarm(3, "pit");
			await boards.advance(3 * MINUTE_MS);
			assert.deepEqual(states().slice(-2), ["begun", "ended"]);
		});

	for (const [title, step, isLate] of [
		["soon after an earlier restore", 100_000, false],
		["if the program comes only after a snapshot", RECOVERY_STEP, true],
	] as const)
		it(`post an alarm that has returned since the backup, and forget its "Seen", ${title}`, async () => {
			const mute: number[] = [];
			const program = { alerts: { remindMinutes: 5 }, entities: {}, mute };
			const { alarm, ask, boards, messages, page, posted, site, taken } = await start({}, program);
			alarm(3, "pit", "full");
			await posted("pit: full (board 3)");
			await boards.advance(10_000);
			await ask(boards.all[0], "POST /seen", { seen: (await page(boards.all[0])).uptimeMs });
			await boards.until(() => site.leader.cluster.get("balsa/alerts/posted") === "=3 ALARM pit");
			await boards.advance(1000);
			const backup = site.leader.chip.flash.bytes.slice();
			alarm(3, "pit");
			await posted("Over: pit (board 3)");
			await boards.advance(3000);

			if (isLate) mute.push(1, 2, 3);
			alarm(3, "pit", "full again");
			restore(boards.all, backup, step, [OLD]);
			await boards.advance(20_000);
			for (const board of boards.all) board.inside(({ host }) => host.node?.member?.snapshots.take());
			await boards.advance(5000);
			mute.length = 0;
			for (const board of boards.all) board.powerOn();
			await boards.advance(2 * MINUTE_MS);
			assert.deepEqual(messages().slice(2), ["pit: full again (board 3)"]);
			await boards.until(() => taken.some(({ reminder }) => reminder), 5 * MINUTE_MS);
		});
});
