/** The program "well", with alarms of the site, reminders, events, buttons and the record of an output. */
import { EVENTS } from "../../application/events/lines.ts";
import { checkedWords } from "../../firmware/board/serial/checked-line.ts";
import { eventsIn } from "../../host/entities/events.ts";
import type * as Alerts from "../../host/exports/alerts.ts";
import type * as Page from "../../host/exports/page.ts";
import type { Board, Boards } from "../../host/exports/testing.ts";
import type { Kit } from "../release/site.ts";
import { FUSE, type Told } from "./owner.ts";
import { listen, overhear, startSpare, WITH_SPARE_PATH } from "./spare-frames.ts";

export const OWN_RADIO = { boards: { boards: 1 }, options: () => ({ radio: { address: "10.0.0.7" } }) };
export const PHASES = { ...FUSE, limits: { L1: {}, L2: {}, L3: {} } };
export const REMIND_MS = 180_000;
export const SECOND_NETWORK = { ssid: "the new café", password: "100% another one" };
const ENTITIES = {
	"pump/record": { type: "output" },
	"pump/reset": { type: "button" },
	"pump/prime": { type: "button" },
};

/** What the boards of a release have told the outside, in well.json. */
export interface WellTold extends Told {
	readonly events: readonly object[];
	readonly record: { readonly hours: number; readonly starts: number };
}

/** The lines of member 1's cable, and the frames between it and member 2, in wifi.json. */
export interface WifiTold {
	readonly channel: readonly [request: string, response: string[]];
	readonly order: readonly [request: string, response: string[]];
	readonly offer: string;
	readonly taken: string;
}

/** The key `site/NAME` raises an alarm of the site, and its value "over" clears it. `alarms` is a number of plain ones. */
export function serveWell(kit: Kit): void {
	const { alarm, cluster, sendAlerts, servePage } = kit as Kit & typeof Alerts & typeof Page;
	kit.keepEvents(cluster);
	kit.timeOfDay(cluster);
	servePage(cluster, "well", ENTITIES);
	sendAlerts(cluster, { site: "Well", remindMinutes: REMIND_MS / 60_000 });
	const record = kit.outputRecord(cluster, "pump/record");
	cluster.lead("pump").output(5, { record }).write(1);
	kit.onPress(cluster, "pump/reset", () => kit.add(cluster, "resets"));
	cluster.watch("site/", (key, text) => {
		if (text) alarm(cluster, key.slice("site/".length), text === "over" ? undefined : text, { site: true });
	});
	cluster.watch("alarms", (_, count) => {
		for (let at = 0; at < Number(count); at++) alarm(cluster, `${cluster.id}.${at}`.padEnd(32, "x"), "");
	});
}

export function wordedEventsOf({ cluster }: Board) {
	return eventsIn([0, 1, 2, 3].map((at) => cluster.get(EVENTS + at)).join("\n"));
}

/** @returns the stored events, without their wording */
export function eventsOf(board: Board): object[] {
	return wordedEventsOf(board).map((event) => ({ ...event, message: "" }));
}

/** Types a checked line on member 1. @returns the words of its response that have a name, as in "channel 6" */
export async function askCable(boards: Boards, request: string): Promise<string[]> {
	const { chip, lines } = boards.all[0];
	const { length } = lines;
	const response = () =>
		lines
			.slice(length)
			.map(checkedWords)
			.find((words) => words[1] === "done");
	chip.type(Buffer.from(`${request}\r`));
	await boards.until(response);
	return response()!.filter((word) => word.includes(" "));
}

/** Gives member 1 an order by cable, while the router and member 3 are off. */
export async function passOn(request: string): Promise<Omit<WifiTold, "channel">> {
	const boards = await startSpare(WITH_SPARE_PATH);
	boards.all[2].cutPower();
	boards.setWifi(false);
	await boards.advance(20_000);
	const frames = listen(boards);
	await askCable(boards, request);
	const [offer, taken] = [await overhear(boards, "b4", frames), await overhear(boards, "b5", frames)];
	await boards.advance(100);
	return { order: [request, await askCable(boards, request)], offer, taken };
}
