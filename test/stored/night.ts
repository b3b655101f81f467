/** The program "night", with a control that can crash it. */
import type * as Alerts from "../../host/exports/alerts.ts";
import type * as Page from "../../host/exports/page.ts";
import type { Board, Boards } from "../../host/exports/testing.ts";
import type { Imports, Kit } from "../release/site.ts";
import { FUSE, startOwner, type Told } from "./owner.ts";
import { WITH_SPARE_PATH } from "./spare-frames.ts";

export const SAFE_FUSE = { ...FUSE, safe: { 1: 6, 2: 6, 3: 6 } };

/** What the boards of a release have told the outside, in night.json. */
export interface NightTold extends Told {
	readonly events: readonly { readonly board?: number; readonly code?: string }[];
	/** The state of the page without a majority. */
	readonly stateAlone: object;
	/** Member 2's answer to `balsa wifi list`. */
	readonly networks: string;
	/** Of the spare path, from member 2 to member 1. */
	readonly probe: string;
}

export function networksOf({ member }: Board): string {
	return `${Buffer.from(member!.requests.wifi!.listNetworks())}`;
}

/** Switches members 1 and 3 off. @returns the state of member 2's page */
export async function stateAlone(boards: Boards, token: string): Promise<object> {
	const [first, { chip }, third] = boards.all;
	for (const board of [first, third]) board.cutPower();
	await boards.advance(30_000);
	const client = chip.radio.page.connect()?.send(`GET /state?token=${token} HTTP/1.1\r\n\r\n`);
	await boards.until(() => client?.phase === "whole");
	return JSON.parse(`${client?.reply}`.split("\r\n\r\n")[1]);
}

/** The key `alarm/NAME` raises an alarm on board 2, and the speed 0 crashes the program. */
function serveNight(kit: Kit): void {
	const { alarm, cluster, sendAlerts, servePage, Timer } = kit as Kit &
		typeof Alerts &
		typeof Page &
		Pick<Imports, "Timer">;
	kit.keepEvents(cluster);
	servePage(cluster, "night", { speed: { type: "number", min: 0, max: 9, default: 1 } });
	sendAlerts(cluster, { site: "Night", remindMinutes: 3 });
	if (cluster.id === 2) cluster.watch("alarm/", (key, text) => alarm(cluster, key.slice("alarm/".length), text));
	Timer.repeat(() => {
		if (cluster.get("speed") === "0") throw new Error("on purpose");
	}, 1000);
}

/** @returns boards that run the program from their next boot on */
export async function startNight(seed = 1) {
	const owner = await startOwner({ ...WITH_SPARE_PATH, seed });
	for (const { id } of owner.boards.all) owner.site.mains.set(id, serveNight);
	return owner;
}
