/** The faults of the soak, by name. */
import { FlashDamage } from "./flash-damage.ts";
import { floodWithForgeries, floodWithJunk } from "./floods.ts";
import { sendBadImage, update } from "./images.ts";
import type { Fault, Setup } from "./load.ts";
import { handOver, replace, visitBoard, visitProcess } from "./members.ts";
import { cutMerge } from "./merge.ts";
import { cutOff, cutPower, freezeClock, skipTime, slowFlash, tearPrograms } from "./outages.ts";

interface Entry {
	readonly fault: Fault;
	/** The boards to which the fault can happen; all by default. */
	readonly fits?: (setup: Setup) => boolean;
}

const damageFlash: Fault = ({ boards, patient, random }, turn) => new FlashDamage(boards, patient, random).round(turn);
const canUpdate = ({ hasKey, profile }: Setup) => hasKey && profile !== "F";
/** Boards that have no key, and profile M. */
export const arePlain = ({ hasKey, profile }: Setup) => !hasKey && profile === "M";

export const MENU = {
	"power-cut": { fault: cutPower },
	"torn-program": { fault: tearPrograms },
	"damaged-flash": { fault: damageFlash, fits: arePlain },
	"slow-flash": { fault: slowFlash },
	"cut-off": { fault: cutOff },
	"clock-behind": { fault: freezeClock },
	"clock-ahead": { fault: skipTime },
	replace: { fault: replace },
	"board-joins": { fault: visitBoard, fits: arePlain },
	"process-joins": { fault: visitProcess, fits: arePlain },
	"hand-over": { fault: handOver },
	junk: { fault: floodWithJunk, fits: arePlain },
	forgeries: { fault: floodWithForgeries, fits: ({ hasKey, profile }) => hasKey && profile === "M" },
	update: { fault: update, fits: canUpdate },
	"bad-image": { fault: sendBadImage, fits: canUpdate },
	merge: { fault: cutMerge, fits: ({ profile }) => profile === "F" },
} as const satisfies Record<string, Entry>;

export type FaultName = keyof typeof MENU;

/** @returns the faults that can happen to these boards */
export function faultsFor(setup: Setup): FaultName[] {
	return (Object.keys(MENU) as FaultName[]).filter((name) => (MENU[name] as Entry).fits?.(setup) ?? true);
}
