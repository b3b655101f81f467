/** Lets a device fail on one board while another board is dead. */
import { powerCut } from "../kinds.ts";
import type { Outcome } from "../run.ts";
import { approach } from "./absences.ts";
import { busiestOf, type Impairment, tryImpairment } from "./impairment.ts";
import type { Survey } from "./survey.ts";
import { firstFailure, type Trials } from "./trial.ts";

interface DoubleFault {
	readonly device: string;
	readonly deadId: number;
	/** The other members that have the device. */
	readonly ids: readonly number[];
}

function impairmentOf({ deadId, device, ids }: DoubleFault, survey: Survey, done: number): Impairment {
	return {
		kind: "device",
		fault: `a failure of ${device}`,
		remedy:
			"another living board has such a device. Let a board without a reading give its job up, or use the reading of the other board (docs/sensors.md)",
		// No program can control a machine that no board can see.
		judgesRule: ids.length > 1,
		async aim(stage) {
			const { all } = stage.boards;
			await approach(stage, survey, done);
			stage.record(`board ${deadId}: ${powerCut(all[deadId - 1])}, and stays away`);
			await stage.pass(stage.goalMs);
			return [busiestOf(stage, ids)];
		},
		begin(stage, [board]) {
			stage.record(`board ${board.id}: ${device} stops answering`);
			stage.boards.hooks.onDevice = (asker, asked, part) =>
				asker === board && asked === device && part !== "request" ? "lost" : undefined;
			return undefined;
		},
	};
}

export function tryDoubleFaults(trials: Trials, passed: Outcome, survey: Survey) {
	const { all } = passed.stage.boards;
	// A smaller cluster needs all its members.
	const devices = new Set(all.length < 3 ? [] : all.flatMap(({ deviceNames }) => [...deviceNames]));
	const faults = [...devices].flatMap((device) => {
		const ids = all.filter(({ deviceNames }) => deviceNames.has(device)).map(({ id }) => id);
		return all.map(({ id: deadId }) => ({ deadId, device, ids: ids.filter((id) => id !== deadId) }));
	});
	return firstFailure(
		faults.filter(({ ids }) => ids.length > 0),
		(fault, done) => tryImpairment(trials, passed, impairmentOf(fault, survey, done)),
	);
}
