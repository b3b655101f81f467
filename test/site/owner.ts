/** What a site promises its owner. The bounds are the owner's, and do not follow from how the boards limit their posts. */
import { OPERATIONS_LEVEL, PROBLEMS_LEVEL } from "../../core/level";
import type { Boards } from "../../host/testing/boards";
import type { SitePromise } from "./judge";
import { POSTS_A_DAY } from "./phone";
import type { Occurrence, Sensor } from "./sensor";
import { isAllWell, isListed, listedAlarmsMax, truthOf } from "./truth";
import { PINS, type World } from "./world";

const [SECOND, MINUTE, HOUR] = [1000, 60_000, 3_600_000];
export const PATIENCE_MS = 6 * MINUTE;

/** A plain alarm counts for each board that raises it. */
function countOf(begins: Sensor["begins"]): number {
	return begins.reduce((sum, { boards }) => sum + boards.size, 0);
}

/** A board of the last release does not keep what is promised for an ordinary day. */
function isOrdinary({ plan, sensors }: World): boolean {
	return !plan.old && sensors.reduce((sum, { begins }) => sum + countOf(begins), 0) <= 10;
}

/** The manual lets ends and reminders wait after 16 posts, and other repeats after 32. */
function isQuiet({ phone, plan }: World, posts = 16): boolean {
	return phone.counted + (plan.old ? phone.unanswered * plan.boards : 0) <= posts - plan.boards;
}

/** From level 7 on, the number of posts is no excuse on an ordinary day. */
function isPunctual(world: World, posts?: number): boolean {
	return (world.plan.level >= OPERATIONS_LEVEL && isOrdinary(world)) || isQuiet(world, posts);
}

/** @returns the members that know an occurrence and have the internet */
function tellersOf({ knowers }: Occurrence, { network }: Boards): number[] {
	return [...knowers].filter((knower) => network.members.some(({ chip, id }) => id === knower && chip.isOnline));
}

const NEWS: SitePromise = {
	sentence:
		"On an ordinary day, the program's alarms begin at most ten times. The owner then hears of each occurrence within six minutes, once a board that still knows it can reach the server. If that board does not raise it any more, it needs a majority. After a lost post, the server must answer, because only one post is retried at a time. The first occurrence of an alarm is told on any day. Below level 7, the manual's limit of posts may hold the others back.",
	everyMs: SECOND,
	check(world, boards, judge) {
		const { health, phone, plan, sensors } = world;
		for (const { current } of sensors)
			if (current && (!phone.delivers || tellersOf(current, boards).length < current.knowers.size))
				current.needsRetry = true;
		if (!plan.hasAlerts || !phone.delivers) return;
		if (sensors.filter(({ begins }) => begins.length > 0).length > listedAlarmsMax(world)) return;
		for (const { current, occurrences, raisers, subject } of sensors)
			for (const [at, one] of occurrences.entries())
				for (const id of one.heardMs === Infinity && (phone.answers || !one.needsRetry) ? tellersOf(one, boards) : []) {
					const isActive = one === current && raisers.has(id);
					const mayMerge = phone.says(subject) && occurrences[at - 1]?.seenMs.size === 0;
					const isOwed = isPunctual(world, isActive && !mayMerge ? 32 : 16) || (at === 0 && isActive && !plan.old);
					if (isOwed && (isActive || (phone.answers && health.isCalm && health.works(id))))
						judge.allow(PATIENCE_MS, `board ${id} is silent about occurrence ${at + 1} of ${subject}`);
				}
	},
};

const REMINDERS: SitePromise = {
	sentence:
		"On an ordinary day, an alarm that is active and unseen is repeated as remindMinutes says, at most six minutes late. Below level 7, that holds for the first 16 posts.",
	everyMs: SECOND,
	check(world, boards, judge) {
		const { nowMs, phone, plan, remindMs, sensors } = world;
		if (!phone.answers || !isPunctual(world) || !isListed(world, true)) return;
		for (const { current, newsMs, raisers, subject } of sensors) {
			if (!current || current.isReminded || current.isTapped || current.heardMs + remindMs === Infinity) continue;
			for (const id of tellersOf(current, boards)) {
				const dueMs = Math.max(newsMs, raisers.get(id)?.firstMs ?? Infinity) + remindMs;
				if (nowMs > dueMs) judge.allow(PATIENCE_MS, `board ${id} does not remind of ${subject}`);
				// If the server has dropped the first post, all depends on the reminder. So the run waits for it.
				else if (plan.server === "drops" && dueMs < Infinity) judge.pendingMs = nowMs;
			}
		}
	},
};

const SEEN: SitePromise = {
	sentence:
		'A minute after the page has confirmed "Seen", no board of the majority reminds of an alarm that it showed.',
	check({ health, nowMs, plan, posted, sensors }, _, judge) {
		for (const { board, reminder, sender, subject } of plan.freeKeys === undefined ? posted : []) {
			const seenMs = sensors.find((sensor) => sensor.subject === subject)?.current?.seenMs.get(board) ?? Infinity;
			if (reminder && nowMs > seenMs + MINUTE && health.isCalm && health.workedMs(sender) > MINUTE)
				judge.fail(`board ${sender} reminds of ${subject}, which was seen`);
		}
	},
};

/** @returns true if the owner has a claim to a true last word about this subject */
function isWordOwed(world: World, subject: string, stands: boolean): boolean {
	const { health, phone, plan, sensors } = world;
	const isAlarm = sensors.some((sensor) => sensor.subject === subject);
	if (stands) {
		const isDeath = subject.startsWith("NO_ANSWER") && plan.level >= OPERATIONS_LEVEL;
		const isNew = isDeath ? !phone.words.has(subject) : !phone.knows(subject);
		return (isNew && !plan.old) || (isAlarm ? isPunctual : isQuiet)(world, 32);
	}
	// Below level 5, no other board ends the alarms of a board that restarts.
	if (phone.forgotten.has(subject) || (health.dropouts > 0 && plan.level < PROBLEMS_LEVEL)) return false;
	return isAlarm ? isPunctual(world) : isQuiet(world);
}

const LAST_WORD: SitePromise = {
	sentence:
		"While the server answers, the last message about an alarm is true within six minutes on an ordinary day. Its end needs all boards. Each new problem and each board's death is told as soon. Other posts, and all repeats below level 7, are that prompt within the manual's limit of posts.",
	everyMs: SECOND,
	check(world, boards, judge) {
		const { health, phone, plan, sensors } = world;
		if (!plan.hasAlerts || !phone.answers || !boards.network.hasInternet) return;
		const truth = health.hasMajority ? truthOf(world, boards) : new Map<string, boolean>();
		for (const { current, raisers, subject } of plan.old ? [] : sensors)
			if (current && tellersOf(current, boards).some((id) => raisers.has(id))) truth.set(subject, true);
		for (const [subject, stands] of truth)
			if (phone.says(subject) !== stands && isListed(world, stands) && isWordOwed(world, subject, stands))
				judge.allow(PATIENCE_MS, `the phone is silent about the ${stands ? "begin" : "end"} of ${subject}`);
	},
};

const NEWEST_EVENTS: SitePromise = {
	sentence:
		"On an ordinary day, the newest four occurrences of alarms are among the events within six minutes, if a majority has known them and the store has room. Below level 7, that holds until a fifth has begun, unless active problems fill half of the list.",
	everyMs: SECOND,
	check(world, _, judge) {
		const { health, listedAlarms, losses, plan, sensors } = world;
		for (const { current } of world.isListCrowded && plan.level < OPERATIONS_LEVEL ? sensors : [])
			if (current) current.mayHaveWaited = true;
		if (!plan.events || plan.freeKeys !== undefined || losses > 0 || !health.isCalm || !isOrdinary(world)) return;
		const begins = sensors.flatMap((sensor) => sensor.begins);
		if (plan.level < OPERATIONS_LEVEL && countOf(begins) > 4) return;
		// Alarms that begin at nearly the same time may be listed in any order.
		const isNewest = ({ begin }: Occurrence) => {
			const later = begins.filter((other) => other !== begin && other.atMs > begin.atMs - 20 * SECOND);
			// An alarm that moves with a job begins again on each holder.
			return (plan.alarms?.areOfHolder ? countOf(later) : later.length) < 4;
		};
		for (const { occurrences, subject } of sensors) {
			const owed = occurrences.filter((one) => one.isShared && !one.mayHaveWaited && isNewest(one));
			for (const [at, { begin }] of owed.entries())
				if (
					listedAlarms.filter((one) => one.subject === subject && one.sinceMs >= begin.atMs).length <
					owed.length - at
				)
					judge.allow(PATIENCE_MS, `the events lack the ${subject} of ${Math.round(begin.atMs / SECOND)} s`);
		}
	},
};

const ALL_IS_WELL: SitePromise = {
	sentence:
		"When nothing needs a person, each contact closes within six minutes, and no sign of life is more than six minutes late. From level 7 on, that includes a Wi-Fi with two access points.",
	everyMs: SECOND,
	check(world, boards, judge) {
		const { health, nowMs, phone, plan } = world;
		if (!isAllWell(world, boards) || (plan.old && !isQuiet(world))) return;
		for (const board of plan.hasContact ? health.working : [])
			if (board.pin(PINS.contact) === 0) judge.allow(PATIENCE_MS, `the contact of board ${board.id} is open`);
		if (plan.hasAlerts && nowMs > phone.alive.atMs + 5 * MINUTE) judge.allow(PATIENCE_MS, "no sign of life comes");
	},
};

const FEW_POSTS: SitePromise = {
	sentence: "A server that answers gets at most 250 posts a day, and at most half of them in one hour.",
	everyMs: SECOND,
	check({ losses, nowMs, phone }, _, judge) {
		if (phone.answered > (POSTS_A_DAY / 2) * (1 + losses + Math.max(0, nowMs - HOUR) / (23 * HOUR)))
			judge.fail(`there are ${phone.answered} posts`);
	},
};

const ONE_ACT: SitePromise = {
	sentence:
		"A press acts at most once, and not later than 15 s after the page has confirmed it. While all boards work, a confirmed press does act.",
	everyMs: SECOND,
	check({ browser, health, nowMs, strayActs }, _, judge) {
		if (strayActs > 0) judge.fail("the button acts without a press of its own");
		const press = browser.presses.at(-1);
		if (!press || press.hasActed || press.confirmedMs === Infinity || !health.isWhole) return;
		if (health.working.every(({ id }) => nowMs - health.workedMs(id) < press.confirmedMs - 30 * SECOND))
			judge.allow(15 * SECOND, "a press does not act");
	},
};

export const OWNERS_PROMISES = [NEWS, REMINDERS, SEEN, LAST_WORD, NEWEST_EVENTS, ALL_IS_WELL, FEW_POSTS, ONE_ACT];
