import { ROLE_WITNESS } from "../../../core/configuration.ts";
import type { Secret } from "../../../core/journal/secret.ts";
import { leaveCluster, readSurvivor, type Survivor } from "../../../core/replica/recover.ts";
import type { Board } from "../../../host/testing/board.ts";
import { ImageFlash } from "../../../platform/node/member/image.ts";
import { profileOf } from "../../../platform/node/member/profile.ts";
import { imageWith } from "../../../platform/node/member/restored-image.ts";

/** Gives all boards a new cluster with the state of a flash, whose revisions go on `step` higher. */
export function restore(
	boards: readonly Board[],
	flash: Uint8Array,
	step: number,
	secrets: Secret[] = [],
	witness = 0,
): void {
	const profile = profileOf(flash);
	const { configuration, store } = readSurvivor(new ImageFlash(flash, flash.length), profile.limits) as Survivor;
	leaveCluster(store, store.revision + step);
	if (witness > 0) configuration.roles[configuration.slotOf(witness)] = ROLE_WITNESS;
	configuration.index = store.appliedIndex += step;
	for (const board of boards) {
		const identity = { clusterHigh: 0x11111111, clusterLow: 0x22222222, id: board.id, incarnation: 1 };
		board.cutPower();
		board.chip.flash.bytes.set(imageWith(store, identity, configuration, profile, secrets));
		board.chip.nvs.set("identity", `1111111122222222/${board.id}.1`);
		board.powerOn();
	}
}
