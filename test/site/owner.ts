/** What a site promises its owner. The bounds are the owner's, and do not follow from how the boards limit their posts. */
import type { Board } from "../../host/testing/board.ts";
import { HOUR_MS } from "../../host/testing/faults/duration.ts";
import type { Judge, SitePromise } from "./judge.ts";
import { POSTS_A_DAY } from "./phone.ts";
import { BEGINS_A_DAY, type Occurrence, type Sensor } from "./sensor.ts";
import { isAllWell, isCrowded, isListed, truthOf } from "./truth.ts";
import { PINS, type World } from "./world.ts";

const [SECOND, MINUTE] = [1000, 60_000];
export const PATIENCE_MS = 6 * MINUTE;

/** A plain alarm counts for each board that raises it. */
function countOf(begins: Sensor["begins"]): number {
	return begins.reduce((sum, { boards }) => sum + boards.size, 0);
}

/** On an ordinary day, all alarms together begin at most ten times. */
function isOrdinary({ sensors }: World): boolean {
	return sensors.reduce((sum, { begins }) => sum + countOf(begins), 0) <= BEGINS_A_DAY;
}

/** @returns the members that know an occurrence and have the internet */
function tellersOf({ knowers }: Occurrence, { health }: World): Board[] {
	return health.members.filter(({ id }) => knowers.has(id) && health.hasInternet(id));
}

/** @returns the begins of an alarm before it chatters. An alarm that moves is counted again on each board */
function earlyBeginsOf({ begins }: Sensor): number {
	const firstBoards = begins.map(({ boards: [first] }) => first);
	const countAt = (board: number) => firstBoards.filter((first) => first === board).length;
	return [...new Set(firstBoards)].reduce((sum, board) => sum + Math.min(countAt(board), BEGINS_A_DAY), 0);
}

/** False once a day's posts cannot hold the first begins of all alarms, which is so beside more than ten chattering ones. */
function hasPostsForNews({ sensors }: World): boolean {
	return sensors.reduce((sum, sensor) => sum + earlyBeginsOf(sensor), 0) <= 11 * BEGINS_A_DAY;
}

/** An alarm that has stood for ten minutes is no chatter. */
function hasStood({ raisers }: Sensor, id: number, { nowMs }: World): boolean {
	return nowMs >= (raisers.get(id)?.firstMs ?? Infinity) + 10 * MINUTE;
}

const NEWS: SitePromise = {
	sentence:
		"An alarm chatters once it has begun more than ten times in a day. Until then, the owner hears of each occurrence within six minutes and with its text, once a board that still knows it can reach the server. Ten chattering alarms and Balsa's own problems do not change that, unless more alarms are active than a board lists. If that board does not raise it any more, it needs a majority. After a lost post, the server must answer, because only one post is retried at a time.",
	everyMs: SECOND,
	check(world, _, judge) {
		const { health, phone, plan, sensors } = world;
		for (const { current, isBad } of sensors) {
			if (current && (!phone.delivers || tellersOf(current, world).length < current.knowers.size))
				current.needsRetry = true;
			if (current && isBad && isCrowded(world)) current.isCrowded = true;
		}
		if (!plan.hasAlerts || !phone.delivers || !hasPostsForNews(world)) return;
		for (const { current, occurrences, raisers, subject } of sensors)
			for (const [at, one] of occurrences.entries()) {
				if (one.heardMs < Infinity || one.isChatter || one.isCrowded || (one.needsRetry && !phone.answers)) continue;
				for (const { id } of tellersOf(one, world))
					if ((one === current && raisers.has(id)) || (phone.answers && health.isCalm && health.works(id)))
						judge.allow(PATIENCE_MS, `board ${id} is silent about occurrence ${at + 1} of ${subject}`);
			}
	},
};

/** After this many further posts (world.ts), the day is busy, and a site may keep most of its posts for new alarms. */
const FURTHER_POSTS = 20;
/** The same for the begins of Balsa's own problems. */
const FURTHER_POSTS_FOR_NEWS = 36;
/** Beyond these, the ends of Balsa's own problems may wait as chatter does. */
const FURTHER_POSTS_FOR_OWN = 8;
const CHATTER_PATIENCE_MS = 20 * MINUTE;
/** On a busy day, the next of the messages that are owed may take a night. */
export const BUSY_PATIENCE_MS = 8 * HOUR_MS;
/** The messages that are owed after so many posts may take more than a day. Only a script waits for them. */
export const FLOOD_POSTS = 60;

/** True if a further post fits below this number, even if it counts for each board. */
function fits({ furtherPosts, plan }: World, posts: number): boolean {
	return furtherPosts + plan.boards <= posts;
}

/** A message is owed. On a busy day it may wait behind the others, as long as those keep coming. */
function owe({ phone, waitsForHours }: World, judge: Judge, patienceMs: number, what: string): void {
	const { length } = phone.messages;
	if (patienceMs < BUSY_PATIENCE_MS) judge.allow(patienceMs, what);
	else judge.allow(patienceMs, `${what} after post ${length}`, waitsForHours && length <= FLOOD_POSTS);
}

const REMINDERS: SitePromise = {
	sentence:
		"An alarm that is active and unseen is repeated as remindMinutes says, at most six minutes late. After the site's first 20 further posts, it may wait while some post comes every eight hours.",
	everyMs: SECOND,
	check(world, _, judge) {
		const { nowMs, phone, plan, remindMs, sensors } = world;
		if (!phone.answers || isCrowded(world)) return;
		const patienceMs = fits(world, FURTHER_POSTS) ? PATIENCE_MS : BUSY_PATIENCE_MS;
		for (const sensor of sensors) {
			const { chatters, current, newsMs, raisers, subject } = sensor;
			if (!current || current.isReminded || current.isTapped || current.heardMs + remindMs === Infinity) continue;
			for (const { id } of tellersOf(current, world)) {
				if (chatters && !hasStood(sensor, id, world)) continue;
				const dueMs = Math.max(newsMs, raisers.get(id)?.firstMs ?? Infinity) + remindMs;
				if (nowMs > dueMs) owe(world, judge, patienceMs, `board ${id} does not remind of ${subject}`);
				// If the server has dropped the first post, all depends on the reminder. So the run waits for it.
				else if (plan.server === "drops" && dueMs < Infinity) judge.pendingMs = nowMs;
			}
		}
	},
};

const SEEN: SitePromise = {
	sentence:
		'A minute after the page has confirmed "Seen", no board of the majority reminds of an alarm that it showed, unless that chatters and has not been told since it last began.',
	check({ health, nowMs, plan, posted, sensors }, _, judge) {
		for (const { board, reminder, sender, subject } of plan.freeKeys === undefined ? posted : []) {
			const seenMs = sensors.find((sensor) => sensor.subject === subject)?.current?.seenMs.get(board) ?? Infinity;
			if (reminder && nowMs > seenMs + MINUTE && health.isCalm && health.workedMs(sender) > MINUTE)
				judge.fail(`board ${sender} reminds of ${subject}, which was seen`);
		}
	},
};

/** True if the owner does not know that this problem of Balsa's own stands, and the site has posts to spare for it. */
export function isNewsOwed(world: World, subject: string): boolean {
	return !world.phone.tellsOf(subject) && fits(world, FURTHER_POSTS_FOR_NEWS);
}

/** @returns how long the phone may be wrong about this subject */
function wordPatienceMsOf(world: World, subject: string, stands: boolean): number {
	const sensor = world.sensors.find((one) => one.subject === subject);
	if (stands && (sensor ? !sensor.chatters && hasPostsForNews(world) : isNewsOwed(world, subject))) return PATIENCE_MS;
	if (!fits(world, FURTHER_POSTS) || !hasPostsForNews(world)) return BUSY_PATIENCE_MS;
	return (sensor ? sensor.chatters : !fits(world, FURTHER_POSTS_FOR_OWN)) ? CHATTER_PATIENCE_MS : PATIENCE_MS;
}

const LAST_WORD: SitePromise = {
	sentence:
		"While the server answers, the last message about a problem becomes true within six minutes, also if the problem has been there before. An end needs all boards. A chattering alarm may take 20 minutes, and so may the end of one of Balsa's own problems after eight further posts. The begin of an alarm that does not chatter has no further condition. After the site's first 36 further posts the begin of another problem, and after 20 the rest, may wait while some post comes every eight hours.",
	everyMs: SECOND,
	check(world, boards, judge) {
		const { health, phone, plan, sensors } = world;
		if (!plan.hasAlerts || !phone.answers || !boards.network.hasInternet || health.isRestarting) return;
		const truth = health.hasMajority ? truthOf(world, boards) : new Map<string, boolean>();
		for (const { current, raisers, subject } of sensors)
			if (current && tellersOf(current, world).some(({ id }) => raisers.has(id))) truth.set(subject, true);
		for (const [subject, stands] of truth) {
			const isWrong = stands ? !phone.tellsOf(subject) : phone.says(subject) && !phone.forgotten.has(subject);
			if (!isWrong || !isListed(world, subject, stands)) continue;
			const what = `the phone is silent about the ${stands ? "begin" : "end"} of ${subject}`;
			owe(world, judge, wordPatienceMsOf(world, subject, stands), what);
		}
	},
};

const NO_FALSE_COMFORT: SitePromise = {
	sentence:
		'Once a board has posted an alarm of the site, or one that only a single board judges, neither its end nor "All is well" is posted while its cause lasts. That holds without a stored copy too, and after a power cut of all boards. Other boards must have had the time to hear from that one.',
	check(world, _, judge) {
		const { health, posted, sensors } = world;
		for (const { message, sender, state, subject } of posted)
			for (const sensor of sensors) {
				if (!sensor.isBad || !(state === "alive" || (state === "ended" && subject === sensor.subject))) continue;
				const meetingMs = Math.min(15 * SECOND, health.workedMs(sender));
				const isHeard = (id: number) => health.works(sender) && health.works(id) && health.workedMs(id) >= meetingMs;
				if ([...sensor.posters].some((id) => id === sender || isHeard(id)))
					judge.fail(`board ${sender} posts "${message}", although nobody has cleared ${sensor.subject}`);
			}
	},
};

const NEWEST_EVENTS: SitePromise = {
	sentence:
		"On an ordinary day, the newest four occurrences of alarms are among the events within six minutes, if a majority has known them and the store has room.",
	everyMs: SECOND,
	check(world, _, judge) {
		const { health, listedAlarms, plan, sensors } = world;
		for (const { current, goodMs, subject } of sensors) {
			if (!current) continue;
			// A board that was cut off reports the earlier occurrence late. Its event lasts a minute, and then covers this one.
			// So does an event that was listed while this cause stood, as that of a restored alarm before a sensor is warm.
			const { atMs } = current.begin;
			const isJoined = listedAlarms.some(
				(one) => one.subject === subject && one.sinceMs < atMs && one.sinceMs > Math.min(atMs - MINUTE, goodMs),
			);
			if (isJoined) current.mayLackEvent = true;
		}
		if (!plan.events || plan.freeKeys !== undefined || !health.isCalm || !isOrdinary(world)) return;
		const begins = sensors.flatMap((sensor) => sensor.begins);
		// Alarms that begin at nearly the same time may be listed in any order.
		const isNewest = ({ begin }: Occurrence) => {
			const later = begins.filter((other) => other !== begin && other.atMs > begin.atMs - 20 * SECOND);
			// An alarm that moves with a job begins again on each holder.
			return (plan.alarms?.areOfHolder ? countOf(later) : later.length) < 4;
		};
		for (const { occurrences, subject } of sensors) {
			const owed = occurrences.filter((one) => one.isShared && !one.mayLackEvent && isNewest(one));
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
		"When nothing needs a person, each contact closes within six minutes, and no sign of life is more than six minutes late. That includes a Wi-Fi with two access points.",
	everyMs: SECOND,
	check(world, boards, judge) {
		const { health, nowMs, phone, plan } = world;
		if (!isAllWell(world, boards)) return;
		for (const board of plan.hasContact ? health.working : [])
			if (board.pin(PINS.contact) === 0) judge.allow(PATIENCE_MS, `the contact of board ${board.id} is open`);
		if (plan.hasAlerts && nowMs > phone.alive.atMs + 5 * MINUTE) judge.allow(PATIENCE_MS, "no sign of life comes");
	},
};

const FEW_POSTS: SitePromise = {
	sentence: "While a site has a majority and the server answers, it stays below 250 posts a day.",
	check({ health, phone, posted }, _, judge) {
		if (health.hasMajority && phone.answers) phone.counted += posted.filter(({ state }) => state !== "alive").length;
		if (phone.counted >= POSTS_A_DAY) judge.fail(`there are ${phone.counted} posts`);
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

export const STANDING_IS_TOLD: SitePromise = {
	sentence:
		'While the server answers, a chattering alarm that has stood for ten minutes is told within six more, unless the owner has tapped "Seen". A message about an earlier begin does not count.',
	everyMs: SECOND,
	check(world, _, judge) {
		const { phone, plan, sensors } = world;
		if (!plan.hasAlerts || !phone.answers || isCrowded(world)) return;
		for (const sensor of sensors) {
			const { begins, chatters, current, subject, toldMs } = sensor;
			if (!chatters || !current || current.isTapped || toldMs >= begins[begins.length - 1].atMs) continue;
			for (const { id } of tellersOf(current, world))
				if (hasStood(sensor, id, world)) judge.allow(PATIENCE_MS, `board ${id} takes ${subject} for chatter`);
		}
	},
};

export const TRUE_POSTS: SitePromise = {
	sentence:
		"A post names the board that has its problem. Once a problem has been gone for a minute, nobody reminds of it, and only an alarm may still get its begin.",
	everyMs: SECOND,
	check(world, boards, judge) {
		const { nowMs, phone } = world;
		const posts = phone.messages.filter(({ atMs }) => atMs > nowMs - SECOND);
		for (const { board, message } of posts)
			if (board > 0 && !message.includes(`board ${board}`)) judge.fail(`"${message}" does not name board ${board}`);
		for (const [gone, stands] of truthOf(world, boards)) {
			if (stands || judge.lasted(gone) <= MINUTE) continue;
			for (const { code, message, reminder, sender, state, subject } of posts) {
				const isExcused = code === "ALARM" && !reminder;
				if (subject === gone && state === "begun" && !isExcused)
					judge.fail(`board ${sender} posts "${message}", which is over`);
			}
		}
	},
};

export const OWNERS_PROMISES = [
	NEWS,
	REMINDERS,
	SEEN,
	LAST_WORD,
	NEWEST_EVENTS,
	ALL_IS_WELL,
	FEW_POSTS,
	ONE_ACT,
	NO_FALSE_COMFORT,
];
