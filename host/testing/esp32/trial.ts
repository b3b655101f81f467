/** The natives of updates on a simulated board, and the questions that `balsa update` would ask during its trial. */
import { FIRMWARE_PHASE, PHASE_CONFIRMED, PHASE_ON_TRIAL } from "../../../core/ports.ts";
import type { Supervisor } from "../../../firmware/application/supervisor.ts";
import type { Timers } from "../../../platform/simulated/timers.ts";

/** As platform/native/update.c waits before a restart, and for the confirmation of an image. */
const RESTART_MS = 100;
const TRIAL_MS_MAX = 60_000;
/** How often the command asks for the jobs, which releases them (application/job/trial.ts). */
const LOOK_MS = 400;

/** @param globals of the firmware in this boot */
export function updateNatives(
	isOnTrial: boolean,
	timers: Timers,
	restart: () => void,
	globals: Record<string, unknown>,
) {
	return {
		state: (which: number) => (which === FIRMWARE_PHASE && isOnTrial ? PHASE_ON_TRIAL : PHASE_CONFIRMED),
		restart: () => void timers.set(restart, RESTART_MS),
		limitTrial() {
			if (!isOnTrial) return;
			const supervisor = () => globals["balsaSupervisor"] as Supervisor;
			timers.set(() => supervisor()["runtime"]?.jobReport(), LOOK_MS, LOOK_MS);
			timers.set(() => (globals["balsa"] && !supervisor().isAhead) || restart(), TRIAL_MS_MAX);
		},
	};
}
