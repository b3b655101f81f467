/** The rows for the page and the alerts. Each includes the board's idle work for as long as it lasts. */
import { sealUrl, URLS } from "../../../application/alerts/records.ts";
import { beginAlerts } from "../../../application/alerts/sender.ts";
import { Cluster } from "../../../application/cluster.ts";
import {
	CHANGE,
	EVENTS,
	SHARD_BYTES,
	SHARDS,
	STANDING,
	stampOf,
	textOfLine,
} from "../../../application/events/lines.ts";
import { keepEvents } from "../../../application/events/recorder.ts";
import { clusterKeysOf } from "../../../application/member/roster.ts";
import { LINKS_KEY, tokensOf } from "../../../application/page/protocol.ts";
import { problems } from "../../../application/problems/recipes.ts";
import { bytesOf } from "../../../core/client/recipes/names.ts";
import { SECRET_BYTES } from "../../../core/journal/secret.ts";
import { CURRENT, type Keys } from "../../../core/secure/keys.ts";
import { servePage } from "../../../firmware/application/page.ts";
import { state } from "../../../firmware/emulated/chip/stand-ins.ts";
import { NATIVE_CIPHER } from "../../../platform/native/cipher.ts";
import { raise } from "../esp32/problems.firmware.ts";
import { browse, postBegin, postOutcome, world } from "./devices.ts";
import { TEXTS } from "./inputs.ts";
import { type Meter, sleep } from "./meter.ts";

/** @returns the token for writing */
async function linkOf(cluster: Cluster): Promise<string | undefined> {
	const salt = new Uint8Array(16);
	await cluster.put(LINKS_KEY, salt);
	const { clients } = clusterKeysOf(Cluster.runtimeOf(cluster, "").host) as Keys;
	return tokensOf(NATIVE_CIPHER, clients[CURRENT], salt)?.[1];
}

const request = (line: string): Promise<void> => browse(bytesOf(`${line} HTTP/1.1\r\n`));

export async function page(meter: Meter, cluster: Cluster): Promise<void> {
	const token = await linkOf(cluster);
	const keys = Array.from({ length: 12 }, (_, at) => `room/${at}`);
	const entity = { type: "number", name: "Temperature", unit: "°C", min: 0, max: 30, job: "heater" };
	cluster.lead("heater");
	servePage(cluster, "house", Object.fromEntries(keys.map((key) => [key, entity])));
	await sleep(3000);
	for (const [input, , value] of TEXTS) {
		for (const key of keys) await cluster.put(key, value);
		await meter.row(`page, 12 entities, ${input}`, () => request(`GET /state?token=${token}`), { rounds: 1 });
	}
	await meter.row("page, a change", () =>
		request(`POST /control?token=${token}&key=room/0&value=9&seen=${state().nowMs}`),
	);
	await meter.row("page, the longest request", () => request(`GET /?value=${"+".repeat(1000)}`), { rounds: 1 });
}

/** Needs five members. */
export async function alerts(meter: Meter, cluster: Cluster, suffix = ""): Promise<void> {
	const token = await linkOf(cluster);
	const secret = { id: 1, bytes: new Uint8Array(SECRET_BYTES) };
	await cluster.put(
		`${URLS}problems`,
		sealUrl(NATIVE_CIPHER, secret, () => 0, "https://example.org/house") as Uint8Array,
	);
	let listed = 0;
	problems(cluster, ({ length }) => (listed = length));
	beginAlerts(cluster, { postBegin, postOutcome });
	servePage(cluster, "house", {});
	for (const count of [1, 16]) {
		const input = `${5 * count} problems${suffix}`;
		const prepare = (round: number) => raise(cluster, count, round);
		await meter.row(`alerts, two seconds with ${input}`, () => sleep(2000), { prepare, rounds: 9 });
		await meter.row(`page, ${input}`, () => request(`GET /state?token=${token}`), { prepare, rounds: 1 });
	}
	if (listed !== 80 || !world().hasPosted) throw new Error(`${listed} problems are listed, or none was posted`);
}

/** Fills the list of events with as many lines as fit, each of another cause. */
async function fillEvents(cluster: Cluster): Promise<void> {
	for (let shard = 0, serial = 1; shard < SHARDS; shard++) {
		let text = "";
		for (; text.length + 15 <= SHARD_BYTES; serial++)
			text += textOfLine({ kind: CHANGE, board: 1, begin: stampOf(serial, 0), end: "", name: `${serial}`, text: "1" });
		await cluster.put(EVENTS + shard, text.padEnd(SHARD_BYTES));
	}
}

/** The rows of `alerts`, while each new event must push others out of the list. */
export async function events(meter: Meter, cluster: Cluster): Promise<void> {
	await fillEvents(cluster);
	await meter.row("keepEvents, first two seconds", () => Promise.all([keepEvents(cluster), sleep(2000)]), {
		rounds: 1,
	});
	await alerts(meter, cluster, " and events");
	if (![...cluster.list(EVENTS)].join().includes(STANDING)) throw new Error("the events have no problem");
}
