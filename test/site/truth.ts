/** What is really wrong at a site, by the model of its world. */
import type { Boards } from "../../host/testing/boards.ts";
import { HOUR_MS } from "../../host/testing/faults/duration.ts";
import { RESTARTS } from "./defects.ts";
import type { Order, World } from "./world.ts";

/** A few power cuts are no problem. More of them may be one for so long. */
function mayListRestarts({ health, nowMs }: World, id: number, hours: number): boolean {
	const { lastMs = 0, powerCuts = 0 } = health.restarts.get(id) ?? {};
	return powerCuts >= RESTARTS && nowMs < lastMs + 1.02 * hours * HOUR_MS;
}

function keepsRestarting({ defects, health }: World, id: number): boolean {
	if (defects.keepsRestarting(id)) return health.wasReachable(id, 10_000);
	return (health.cutsInARow.get(id) ?? 0) >= RESTARTS && health.works(id) && health.hasBootedLately(id);
}

/** True if no board is left for a job. */
function isStopped({ health }: World, isUnfit: (id: number) => boolean): boolean {
	// A sick board may still wait for the job.
	return health.isCalm && health.working.every(({ id }) => isUnfit(id)) && health.sick.size === 0;
}

/** @returns the part of `truthOf` that is about unfit boards */
export function* unfitnessOf(world: World): Generator<[subject: string, stands: boolean]> {
	const { defects, health, plan } = world;
	for (const { id } of health.members) {
		const fault = `JOB_FAULT ${id} pump`;
		if (defects.isEvident(id) && health.works(id)) yield [fault, true];
		if (plan.watchdogMs && health.isWhole && defects.isProven(id)) yield [fault, false];
		if (keepsRestarting(world, id)) yield [`RESTARTS ${id}`, true];
		else if (health.isWhole && !mayListRestarts(world, id, 48)) yield [`RESTARTS ${id}`, false];
		if (health.brownedOut.has(id) && health.works(id)) yield [`BROWN_OUT ${id}`, true];
		else if (!health.brownedOut.has(id) && health.isWhole) yield [`BROWN_OUT ${id}`, false];
	}
	if (isStopped(world, (id) => defects.isEvident(id))) yield ["JOB_FAULT 0 pump", true];
	else if (health.isWhole && health.members.some(({ id }) => defects.isProven(id))) yield ["JOB_FAULT 0 pump", false];
}

/** A brown-out is a mere warning, and so may be a board's fault at a job while another board waits for that job. */
export function mayBeWarning({ defects, health, mixer }: World, subject: string): boolean {
	if (subject.startsWith("BROWN_OUT")) return true;
	const mayWait = (id: number) => (subject.endsWith("mixer") ? mixer.isFit(id) : !defects.isEvident(id));
	return /^JOB_FAULT [^0]/.test(subject) && health.members.some(({ id, isOn }) => isOn && mayWait(id));
}

/** @returns by subject, whether a problem stands. What the boards cannot know is left out */
export function truthOf(world: World, { network }: Boards): Map<string, boolean> {
	const { defects, health, mixer, plan, sensors } = world;
	const truth = new Map(unfitnessOf(world));
	const hasRoom = plan.freeKeys === undefined;
	const hasHolder = hasRoom && health.working.some(({ id }) => !plan.watchdogMs || defects.isProven(id));
	for (const { holder, isBad, isSiteWide, isRaised, isShared, subject } of sensors) {
		// A removed board may keep the job, and is silent. No member then says that the cause is gone.
		const isHeard = holder === undefined || network.members.some(({ id }) => id === holder);
		// Once it is stored, an alarm of the site stands until its cause is gone.
		if (isRaised || (isShared && isSiteWide && hasRoom && sensors.length <= 16)) truth.set(subject, true);
		else if (!isBad && isHeard && health.isWhole && (hasHolder || !plan.alarms?.areOfHolder)) truth.set(subject, false);
	}
	for (const id of mixer.latchedMs.keys()) if (health.works(id)) truth.set(`JOB_FAULT ${id} mixer`, true);
	if (isStopped(world, (id) => mixer.latchedMs.has(id))) truth.set("JOB_FAULT 0 mixer", true);
	if (plan.dividesBySetting)
		for (const { id } of health.reachable) if (health.crashed.has(id)) truth.set(`PROGRAM_LEFT_OUT ${id}`, true);
	for (const { id, isOn } of network.members) if (!isOn || health.isWhole) truth.set(`NO_ANSWER ${id}`, !isOn);
	// The last release has no name for this problem.
	const isMistyped = plan.old ? undefined : world.house?.isMistyped;
	if (isMistyped || (isMistyped === false && health.isWhole))
		for (const { id } of health.working) if (!health.unstarted.has(id)) truth.set(`BAD_SETTING ${id}`, isMistyped);
	for (const id of health.worn) truth.set(`FLASH_WORN ${id}`, true);
	return truth;
}

/** True if more alarms are active than a board lists. It only counts the others. */
export function isCrowded({ plan, sensors }: World): boolean {
	return sensors.filter(({ isBad }) => isBad).length > (plan.alarms?.hasLongNames ? 6 : 15);
}

/** A site ends so many of its alarms at once, however they return. */
const ENDS_AT_ONCE = 16;

function endsOf({ sensors }: World): number {
	return sensors.reduce((sum, { begins, isBad, isSiteWide }) => sum + (isSiteWide ? begins.length - +isBad : 0), 0);
}

/** @returns the minute by which the manual lets an alarm of the site end late if it has returned quickly, or 0 */
export function endLagMsOf(world: World, subject: string): number {
	const sensor = world.sensors.find((one) => one.isSiteWide && one.subject === subject);
	return sensor?.begins.at(-1)?.isQuick && endsOf(world) > ENDS_AT_ONCE ? 60_000 : 0;
}

/**
 * False if the manual lets the list of problems lag behind the truth. To spare the flash, a chattering alarm of the site may
 * end late.
 */
export function isListed(world: World, subject: string, stands: boolean): boolean {
	if (stands) return !isCrowded(world);
	const ofSite = world.sensors.filter(({ isSiteWide }) => isSiteWide);
	const sensor = ofSite.find((one) => one.subject === subject);
	return !sensor || endsOf(world) <= ENDS_AT_ONCE || !(sensor.chatters || ofSite.length > 16);
}

/**
 * A crash or an outage may come between a dose and the end of its item, which fails that try. A restored item has spent a
 * try, and a power cut may take another before its dose.
 */
export function mayBeSetAside({ plan }: World, { doses, isDisturbed, losses, mayBeRestored }: Order): boolean {
	if (mayBeRestored) return true;
	return doses >= (plan.queue?.tries ?? 0) && (isDisturbed === true || losses > 0);
}

/** True if nothing at the site needs a person. A failure of the program is listed for an hour. */
export function isAllWell(world: World, boards: Boards): boolean {
	const { defects, garage, health, nowMs, orders, phone, plan, sensors } = world;
	const truth = truthOf(world, boards);
	return (
		health.isWhole &&
		[...health.failedMs.values()].every((atMs) => nowMs > atMs + HOUR_MS) &&
		defects.count === 0 &&
		world.boiler.ended.size === 0 &&
		health.members.every(({ id }) => world.mixer.isFit(id)) &&
		!health.members.some(({ id }) => mayListRestarts(world, id, 1)) &&
		!plan.isRestless &&
		(world.house === undefined || world.house.isMistyped === false) &&
		health.worn.size === 0 &&
		plan.freeKeys === undefined &&
		boards.network.hasInternet &&
		phone.answers &&
		sensors.every(({ subject }) => truth.get(subject) === false && isListed(world, subject, false)) &&
		orders.every(
			(one) => !mayBeSetAside(world, one) && (one.doneMs ? one.doses === 1 : !one.isAccepted && one.doses === 0),
		) &&
		(garage?.hasRoomForAll ?? true)
	);
}
