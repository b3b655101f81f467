/** What is really wrong at a site, by the model of its world. */
import { OPERATIONS_LEVEL, PROBLEMS_LEVEL } from "../../core/level";
import type { Boards } from "../../host/testing/boards";
import type { World } from "./world";

/** @returns by subject, whether a problem stands. What the boards cannot know is left out */
export function truthOf({ health, plan, sensors }: World, { network }: Boards): Map<string, boolean> {
	const truth = new Map<string, boolean>();
	const hasRoom = plan.freeKeys === undefined;
	for (const { holder, isBad, isSiteWide, isRaised, isShared, subject } of sensors) {
		// A removed board may keep the job, and is silent. No member then says that the cause is gone.
		const isHeard = holder === undefined || network.members.some(({ id }) => id === holder);
		// Once it is stored, an alarm of the site stands until its cause is gone.
		if (isRaised || (isShared && isSiteWide && hasRoom && sensors.length <= 16)) truth.set(subject, true);
		else if (!isBad && isHeard && health.isWhole && (hasRoom || !plan.alarms?.areOfHolder)) truth.set(subject, false);
	}
	if (plan.dividesBySetting)
		for (const { id } of health.reachable) if (health.crashed.has(id)) truth.set(`PROGRAM_LEFT_OUT ${id}`, true);
	if (plan.level < PROBLEMS_LEVEL) return truth;
	for (const { id, isOn } of network.members) if (!isOn || health.isWhole) truth.set(`NO_ANSWER ${id}`, !isOn);
	if (plan.causes.includes("worn flash")) for (const id of health.worn) truth.set(`FLASH_WORN ${id}`, true);
	return truth;
}

/** A board lists only so many alarms, and counts the others. */
export function listedAlarmsMax({ plan }: World): number {
	return plan.alarms?.hasLongNames ? 6 : 15;
}

/** False if the manual lets the list of problems lag behind the truth. */
export function isListed(world: World, stands: boolean): boolean {
	const { sensors } = world;
	if (stands) return sensors.filter(({ isBad }) => isBad).length <= listedAlarmsMax(world);
	// A site ends 16 of its alarms at once, and then one in ten minutes.
	return (
		sensors.reduce((sum, { begins, isBad, isSiteWide }) => sum + (isSiteWide ? begins.length - +isBad : 0), 0) <= 16
	);
}

/** True if nothing at the site needs a person. A failure of the program is listed for an hour. */
export function isAllWell(world: World, boards: Boards): boolean {
	const { garage, health, orders, phone, plan, sensors } = world;
	const truth = truthOf(world, boards);
	return (
		health.isWhole &&
		!health.hasFailed &&
		!plan.isRestless &&
		health.worn.size === 0 &&
		plan.freeKeys === undefined &&
		(plan.mesh === undefined || plan.level >= OPERATIONS_LEVEL) &&
		boards.network.hasInternet &&
		phone.answers &&
		isListed(world, false) &&
		sensors.every(({ subject }) => truth.get(subject) === false) &&
		orders.length === 0 &&
		(garage?.hasRoomForAll ?? true)
	);
}
