/** What a site promises about the start of a program, and about the restarts that a board decides on by itself. */
import { DRIFT_PER_MILLE } from "../../core/configuration.ts";
import type { SitePromise } from "./judge.ts";
import { STEP_MS } from "./world.ts";

const SECOND = 1000;
/** By then the boards have found each other after an outage, and the last call from that time has ended. */
export const RECOVERY_MS = 30 * SECOND;

export const PROGRAM_STARTS: SitePromise = {
	sentence:
		"A program starts within a second after its board has the copy of the store. Without one it starts 15 s after a power-on, or 60 s after another boot. No outage brings safe mode, although the program catches no error. Only a mistake, a hang, or an awaited write in a full store does.",
	check({ health, nowMs }, { all }, judge) {
		for (const { boots, chip, id, runtime } of health.unstarted.size > 0 ? all : []) {
			if (!health.unstarted.has(id) || !chip.isOn || chip.busyUntilMs > nowMs + STEP_MS || health.failedMs.has(id))
				continue;
			const waitMs = (health.restarts.get(id)?.isOwn ? 60 : 15) * (SECOND + DRIFT_PER_MILLE);
			judge.allow(waitMs + SECOND, `board ${id} does not start its program in boot ${boots}`);
			if (runtime?.isReady) judge.allow(SECOND, `board ${id} has its copy, but no program in boot ${boots}`);
		}
	},
};

/** The other promises wait for a board that restarts, so without this one a loop of restarts would keep them all. */
export const NO_NEEDLESS_RESTART: SitePromise = {
	sentence:
		"Once all boards have had power and a sound network for 30 s, none restarts by itself, unless its program has failed, or an operator or an update is at work.",
	check({ health, isOperated, isUpdating }, _, judge) {
		const { members, rebooted, restarts, served } = health;
		if (served.length < members.length || health.crashed.size > 0 || isOperated || isUpdating) return;
		const lastedMs = judge.lasted("all is sound");
		for (const { id } of lastedMs > RECOVERY_MS ? rebooted : [])
			if (restarts.get(id)?.isOwn && !health.failedMs.has(id)) judge.fail(`board ${id} restarts without a cause`);
	},
};
