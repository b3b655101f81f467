/** The module "balsa/recipes" on an ESP32. That name is in no folder, so its imports cannot be relative. */
import { BY_CRASH } from "application/events/lines";
import { beginEvents } from "application/events/recorder";
import { memberSupervisor } from "firmware/application/chip";
import { noteCall } from "firmware/application/standby";

export * from "application/recipes/all";

/**
 * Takes the place of the core's function, because a board knows why it has started, and can leave its program out.
 * @param {object} cluster
 */
export function keepEvents(cluster) {
	const supervisor = memberSupervisor();
	noteCall(
		supervisor,
		"recipes",
		[],
		{},
		beginEvents(cluster, supervisor.hasCrashed ? BY_CRASH : `${supervisor.resetReason}`),
	);
}
