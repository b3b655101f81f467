/**
 * Boots an emulated member. Its journal comes from the host: from the launcher, from `balsa recover`, or from a release whose
 * boards had no settings. So at each power-on it first gets what a person types on a chip after writing a journal to it.
 */
import config from "mc/config";
import type { Identity } from "../../core/journal/identity.ts";
import { RESET_POWER_ON } from "../../core/text/resets.ts";
import { DeviceFlash } from "../../platform/moddable/flash.ts";
import { DeviceTextStore } from "../../platform/moddable/settings-store.ts";
import { address } from "../../platform/qemu/board";
import { boot, type Guest } from "../../platform/qemu/device/loop.ts";
import { resetReason } from "../../platform/qemu/device/natives.ts";
import { journalOwner } from "../board/journal-owner.ts";
import { NEW_BOARD, Settings } from "../board/settings.ts";

/** The switch's router takes any name. */
const SSID = "balsa";
const ROUTER_CHANNEL = 6;

/** @returns null if the journal is blank, and undefined if it cannot be read */
function owner(): Identity | null | undefined {
	try {
		return journalOwner(new DeviceFlash());
	} catch {
		// The start of the node says why.
		return undefined;
	}
}

function prepareSettings(): void {
	const settings = new Settings(new DeviceTextStore());
	const journal = owner();
	if (journal === null || !settings.isKnown || settings.adoption !== null) return;
	const id = address() % 0x100;
	const mac = `5254000000${id.toString(16).padStart(2, "0")}`;
	const isNew = settings.admit(null, mac) === NEW_BOARD;
	if (isNew && settings.ssid === "") settings.setNetwork(SSID, "");
	if (isNew && config["sparePath"] === "1") settings.setSpareChannel(ROUTER_CHANNEL);
	// The board stays the member of its address if it gets the journal of another.
	if (journal && (isNew || (journal.id === id && resetReason() === RESET_POWER_ON)))
		settings.bind({ ...journal, id }, mac);
}

/** @param start does what the first module does on a chip */
export function bootMember(start: () => void, guest?: Guest): void {
	boot(() => {
		prepareSettings();
		start();
	}, guest);
}
