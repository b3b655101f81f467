/** A new router or a new password under examples/pump, on the realistic radio. */
import assert from "node:assert/strict";
import { DONE } from "../../../core/reasons.ts";
import { parseKey } from "../../../firmware/board/key.ts";
import { checkedLine } from "../../../firmware/board/serial/checked-line.ts";
import { sealOrder } from "../../../host/admin/wifi-orders.ts";
import { hexOf } from "../../../host/terminal/parse.ts";
import type { Board } from "../../../host/testing/board.ts";
import type { Boards } from "../../../host/testing/boards.ts";
import { haveJoined, otherChannel, type Setup, Site } from "./outages.ts";

export const NEW = Object.freeze({ ssid: "the new café", password: "100% another one" });
const JOIN_MS = 120_000;
/** A stop that the last join has caused shows within this time. */
const AFTER_MS = 10_000;

function orderFor({ chip }: Board, words: readonly string[]): Uint8Array {
	return sealOrder(parseKey(chip.config["key"]), ...words);
}

/** Does what the request of `balsa wifi` does on one board. @returns its reason */
export function give(board: Board, words: readonly string[] = Object.values(NEW)): number | undefined {
	return board.inside(() => board.member?.requests.wifi?.followOrder(orderFor(board, words)));
}

/** Types what `balsa wifi add --cable` types, until all boards have two networks or the command's time is over. */
export async function giveByCable(
	site: { readonly boards: Boards; pass(milliseconds: number): Promise<void> },
	board: Board,
	words: readonly string[] = Object.values(NEW),
): Promise<void> {
	const line = checkedLine(["1", "", "offer", hexOf(orderFor(board, words))]);
	for (let tries = 0; tries < 60 && !site.boards.all.every(({ chip }) => chip.nvs.get("networks")); tries++) {
		board.chip.type(Buffer.from(`${line}\r`));
		await site.pass(1000);
	}
}

/** The new router also gives other addresses. */
export function replaceRouter(boards: Boards, channel: number, ssid: string = NEW.ssid): void {
	boards.setWifi(false);
	Object.assign(boards.network, { name: ssid, password: NEW.password, bssid: "f09fc2000002", subnet: "192.168.2" });
	boards.setWifi(true, channel);
}

/** Switches the new router on beside the old one. */
export function addRouter({ network }: Boards, channel: number): void {
	network.second = { ...NEW, channel, bssid: "f09fc2000002", subnet: "192.168.2", routerBoots: 0 };
}

/** True if all boards use one router, and would try it first after a restart. */
export function areTogether(boards: Boards): boolean {
	const { router } = boards.all[0].chip.radio.association;
	const uses = ({ chip: { nvs, radio } }: Board) =>
		radio.association.router === router && nvs.get("ssid") === router.ssid && nvs.get("password") === router.password;
	return haveJoined(boards) && boards.all.every(uses);
}

async function settle(site: Site) {
	const joinMs = await site.time(areTogether, JOIN_MS);
	await site.pass(AFTER_MS);
	return { stoppedMs: site.stoppedMs, joinMs };
}

/** @param ssid the old name for only a new password */
export async function prepared(setup: Setup, ssid: string = NEW.ssid) {
	const site = await Site.start(setup);
	for (const board of site.boards.all) assert.equal(give(board, [ssid, NEW.password]), DONE);
	await site.pass(AFTER_MS);
	replaceRouter(site.boards, otherChannel(setup.seed), ssid);
	return settle(site);
}

export async function oneCable(setup: Setup, ssid: string = NEW.ssid) {
	const site = await Site.start(setup);
	replaceRouter(site.boards, otherChannel(setup.seed), ssid);
	await site.pass(20_000);
	await giveByCable(site, site.boards.all[setup.seed % setup.boards], [ssid, NEW.password]);
	return settle(site);
}

/** The new router refuses the boards, so the owner switches the old one on again. */
export async function wrongPassword(setup: Setup) {
	const site = await Site.start(setup);
	for (const board of site.boards.all) assert.equal(give(board, [NEW.ssid, "mistyped"]), DONE);
	addRouter(site.boards, otherChannel(setup.seed));
	site.boards.setWifi(false);
	await site.pass(60_000);
	site.boards.setWifi(true);
	return settle(site);
}
