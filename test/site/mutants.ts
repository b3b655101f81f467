/** For each promise in turn, a mistake in the firmware that only its check notices, and a seed that shows it. */
import type { Edit } from "../../scripts/verify/mutants/mutant.ts";
import type { Defect } from "./defects.ts";
import type { Plan } from "./plan.ts";
import { lasting, type Spell } from "./spells.ts";
import type { Night } from "./timetable.ts";

const SMOKE: Spell = ["alarm", 0, 0, 999];
const TWO_DOORS = { rooms: 2, hasLongNames: false, areOfHolder: false, smokeBoard: 1, site: { warmUpMs: 0 } } as const;
const WATCHED = { watchdogMs: 2000 };

function defective(defect: Defect, ...ids: number[]): Spell[] {
	return lasting(defect, ids, 0, 999);
}

/** The door of a room, which is open for the first seconds of each period. */
function door(sensor: number, times: number, period: number, seconds: number): Spell[] {
	return Array.from({ length: times }, (_, at) => lasting("alarm", [sensor], at * period + sensor, seconds)).flat();
}

export const MUTANTS: readonly { readonly name: string; readonly seed: number; readonly edit: Edit }[] = [
	{
		name: "a new holder does not rest",
		seed: 3,
		edit: { in: "Outputs.begin", find: "output.rest();", replace: ";" },
	},
	{
		name: "a lowering needs no confirmation",
		seed: 56,
		edit: { in: "Load.change", find: "amount < this.amount", replace: "false" },
	},
	{
		name: "a rest lasts a minute too long",
		seed: 3,
		edit: { in: "RestingOutput.restEndMs", find: "this.lengthMs", replace: "this.lengthMs + 60_000" },
	},
	{
		name: "the contact ignores the list",
		seed: 22,
		edit: { in: "Contact.turn", find: "!this.list.isWell", replace: "false" },
	},
	{
		name: "each change from the page comes too late",
		seed: 3,
		edit: { in: "Overview.leftMs", find: "Number(seen) + CHANGE_MS", replace: "Number(seen) + 12" },
	},
	{
		name: "a worker does its work twice",
		seed: 16,
		edit: {
			in: "Worker.work",
			find: "this.handle(claim)",
			replace: "Promise.all([this.handle(claim), this.handle(claim)])",
		},
	},
	{
		name: "a record counts its time twice",
		seed: 3,
		edit: { in: "RecordWriter.prepare", find: "this.addition.seconds", replace: "2 * this.addition.seconds" },
	},
	{
		name: "an event gets the time of its write",
		seed: 3,
		edit: { in: "EventWriter.record", find: "nowMs - eventMs", replace: "0" },
	},
];

/** Mistakes that only an operator's procedure brings to light, and the promise that each of them breaks. */
export const OPERATED_MUTANTS = [
	{
		name: "the id of a lease has 40 bits",
		procedure: "restore",
		promise: 3,
		edit: { in: "waitersIn", find: "view.leaseIdMax", replace: "0xffffffffff" },
	},
	{
		name: "a replaced board keeps its safe amount",
		procedure: "live replacement",
		promise: 2,
		edit: { in: "FairCampaign.giveWay", find: "isRetired(this.runtime.host, this.isReplaced)", replace: "false" },
	},
	{
		name: "a replaced board reports for its successor",
		procedure: "live replacement",
		promise: 4,
		edit: { in: "senderOf", find: "secondLength === 2", replace: "false" },
	},
] as const;

/** Mistakes that harm the owner, each with the promise that it breaks, and a short night that shows it. */
export const NIGHT_MUTANTS: readonly {
	readonly name: string;
	readonly promise: number;
	readonly edit: Edit;
	readonly night: Partial<Night>;
	readonly site?: Partial<Plan>;
}[] = [
	{
		name: "an alarm of the site is never stored",
		promise: 4,
		edit: { in: "SiteAlarms.advance", find: "toStore = alarm", replace: "toStore = undefined" },
		// A board that raises an alarm also keeps it in its settings, so only board 1 does, and it stays off.
		night: {
			seconds: 100,
			spells: [
				["alarm", 1, 2, 999],
				["no power", 1, 35, 999],
				...[0, 35].flatMap((from) => lasting("no power", [2, 3], from, 1)),
			],
		},
		// So does a board that posts.
		site: { hasAlerts: false },
	},
	{
		name: "the pause between retries grows too fast",
		promise: 9,
		edit: { in: "Backoff.pause", find: "doubled(this.pauseMs, RETRY_MS_MIN, RETRY_MS_MAX)", replace: "900_000" },
		night: { seconds: 90, spells: [SMOKE, ["times out", 0, 0, 90]] },
	},
	{
		name: "the first reminder waits for a day",
		promise: 10,
		edit: { in: "Entry.readyMs", find: "this.state === SENT", replace: "false" },
		night: { seconds: 90, spells: [SMOKE] },
	},
	{
		name: '"Seen" does nothing',
		promise: 11,
		edit: { in: "Entry.acknowledge", find: "this.state = SEEN", replace: "this.state = SENT" },
		night: { seconds: 90, seenSeconds: 5, spells: [SMOKE] },
	},
	{
		name: "no end is posted",
		promise: 12,
		edit: { in: "Entry.next", find: 'status === "cleared"', replace: "false" },
		night: { spells: [["alarm", 0, 0, 10]] },
	},
	{
		name: "a warning opens the contacts",
		promise: 14,
		edit: { in: "Contact.turn", find: "!this.list.isWell", replace: "this.list.problems?.length !== 0" },
		night: {},
		site: { spareChannel: 6, mesh: { board: 3, channel: 11 } },
	},
	{
		name: "a press acts on each board",
		promise: 16,
		edit: { in: "Button.end", find: "reason === DONE", replace: "reason === DONE || reason === CONFLICT" },
		night: {},
		site: { night: undefined, faults: ["takeover", "takeover"] },
	},
	{
		name: "a board with a fault keeps its job",
		promise: 18,
		edit: { in: "Fitness.look", find: "fault?.text ?? this.stall?.error", replace: "undefined" },
		night: { seconds: 120, spells: defective("stuck load", 1, 2) },
		site: WATCHED,
	},
	{
		name: "a repaired board stays away",
		promise: 3,
		edit: { in: "Fitness.bar", find: "nowMs + this.backoffMs", replace: "nowMs + 900_000" },
		night: { spells: defective("dead sensor", 1, 2, 3) },
		site: WATCHED,
	},
	{
		name: "a watchdog takes a minute",
		promise: 19,
		edit: { in: "Outputs.open", find: "output.watchdogMs = watchdogMs", replace: "output.watchdogMs = 60_000" },
		night: { spells: defective("ended loop", 1, 2, 3) },
		site: WATCHED,
	},
	{
		name: "a standby hides an unfit board",
		promise: 20,
		edit: {
			in: "Fitness.problem",
			find: "this.state < RECOVERING",
			replace: "this.state < RECOVERING || this.job.place.hasStandby",
		},
		night: { seconds: 400, spells: defective("hung loop", 1) },
		site: WATCHED,
	},
	{
		name: "the fault of the last fit board is a mere warning",
		promise: 4,
		edit: {
			in: "Fitness.problem",
			find: "this.job",
			replace: "{ place: { name: this.job.place.name, hasStandby: true } }",
		},
		night: { seconds: 90, spells: defective("dead sensor", 1, 2, 3) },
		site: WATCHED,
	},
	{
		name: "a job that no board can run reads like a board's fault",
		promise: 4,
		edit: { in: "Fitness.problem", find: "hasStandby === false", replace: "false" },
		night: { seconds: 90, spells: defective("dead sensor", 1, 2, 3) },
		site: WATCHED,
	},
	{
		name: "the event log ends a fault that has become part of the job's stop",
		promise: 8,
		edit: { in: "EventWriter.lacksEvidence", find: 'this.list.statusOf(notice) === "unknown"', replace: "false" },
		night: { seconds: 130, spells: [...defective("dead sensor", 1), ...lasting("dead sensor", [2, 3], 60, 999)] },
		site: WATCHED,
	},
	{
		name: "only a board's first failure is posted",
		promise: 12,
		edit: { in: "Ledger.count", find: "delete entry.isPast;", replace: 'if (entry.count > 1) entry.state = "=";' },
		night: { seconds: 600, spells: [...lasting("no power", [3], 0, 40), ...lasting("no power", [3], 150, 999)] },
	},
	{
		name: "brown-outs are not counted",
		promise: 20,
		edit: { in: "Restarts.constructor", find: "Number(before) || 0", replace: "0" },
		// Three boards pass the pump on so quickly that all of them are often restarting, which the promise excuses.
		night: { seconds: 700, spells: defective("brown-out", 1, 2, 3, 4, 5) },
		site: { ...WATCHED, boards: 5 },
	},
	{
		name: "power cuts are not counted",
		promise: 4,
		edit: { in: "Restarts.constructor", find: "/power|brown|unknown/", replace: "/brown/" },
		night: { seconds: 120, spells: [30, 35, 40, 45, 50].flatMap((from) => lasting("no power", [3], from, 1)) },
	},
	{
		name: "a door that stays open remains chatter",
		promise: 28,
		edit: { in: "Pace.countStanding", find: "beginnings > MANY", replace: "false" },
		night: { seconds: 2000, spells: [...door(1, 20, 60, 30), ...lasting("alarm", [1], 1200, 999)] },
		site: { alarms: TWO_DOORS },
	},
	{
		name: "a door that is shut gets a reminder",
		promise: 29,
		edit: { in: "Entry.followCause", find: "isGone ? Infinity : nowMs", replace: "0" },
		night: { seconds: 1600, spells: [...door(1, 15, 105, 5), ...door(2, 15, 105, 5)] },
		site: { alarms: TWO_DOORS },
	},
	{
		name: "the page is not told of an unheard board",
		promise: 30,
		edit: { in: "ProblemList.unheard", find: "this.boardsIn(MEMBER_UNHEARD)", replace: "[]" },
		night: { spells: [1, 2, 3].flatMap((id) => lasting("no power", [id], 40 * id - 20, 15)), seconds: 120 },
	},
];

/** Mistakes that the episodes of the sweep are there to find, each with the seed of a site that shows it. */
export const EPISODE_MUTANTS = [
	{
		name: "all alarms share one limit",
		promise: 9,
		seed: 240,
		edit: { in: "isRare", find: "count <= MANY", replace: "false" },
	},
	{
		name: "a board without a majority posts nothing",
		promise: 9,
		seed: 192,
		edit: {
			in: "Sender.beginNext",
			find: "this.problemsUrl.isUnreadable",
			replace: "this.problemsUrl.isUnreadable || this.ledger.lacksMajority",
		},
	},
	{
		name: "a restart forgets an alarm that no majority has stored",
		promise: 17,
		seed: 144,
		edit: { in: "SiteAlarms.hold", find: "alarm === undefined", replace: "true" },
	},
	{
		name: '"Seen" never ends',
		promise: 9,
		seed: 216,
		edit: {
			in: "Entry.close",
			find: "this.state = UNCERTAIN",
			replace: "this.state = this.state === SEEN ? SEEN : UNCERTAIN",
		},
	},
	{
		name: "a restart forgets a fault",
		promise: 26,
		seed: 55,
		edit: {
			in: "SavedFaults.write",
			find: "writeFaults(this.note, runtime, this.all, this.isTentative)",
			replace: "writeFaults(this.note, runtime, [], this.isTentative)",
		},
	},
] as const;

const BOILER = { boiler: { periodMs: 1000, writes: "on each change" } } as const;
const EACH_READ_IS_EARLY = { in: "Runtime.noteRead", find: "!this.side.isReady", replace: "true" };
const ERROR_GOES_ON = { in: "Supervisor.goesOn", find: "runtime.isWindingDown", replace: "true" };
const MIXER: Partial<Plan> = { mixer: { namesCauses: true }, faults: ["lockouts"] };

/** With this seed, a restore goes to new boards. */
export const LOCKED_OUT: Partial<Plan> = { ...MIXER, seed: 2, hasKey: true, hasOperator: true };

/** Mistakes of the recipes `readings` and `settings`, each with its place in HOUSE_PROMISES, and a seed of `--aim house`. */
export const HOUSE_MUTANTS: readonly { name: string; at: number; seed: number; edit: Edit }[] = [
	{
		name: "a reading's age counts from its write",
		at: 0,
		seed: 1,
		edit: {
			in: "SharedReadings.readingOf(entry)",
			find: "this.ages.reachesMs(anchor, leastOf(offsetMs) + this.maxAgeMs)",
			replace: "this.ages.reachesMs(entry.modRevision, this.maxAgeMs)",
		},
	},
	{
		name: "a reading is written too seldom",
		at: 1,
		seed: 1,
		edit: { in: "SharedReadings.constructor", find: "PAUSE_SHARE * maxAgeMs", replace: "0.4 * maxAgeMs" },
	},
	{
		name: "a setting that does not fit is given to the program",
		at: 2,
		seed: 4,
		edit: { in: "Values.read", find: "expected === undefined", replace: "true" },
	},
];

/** Mistakes that need a boiler or a mixer, each with the promise that it breaks, and the site that shows it. */
export const MACHINE_MUTANTS: readonly {
	readonly name: string;
	readonly promise: number;
	readonly edit: Edit;
	readonly site: Partial<Plan>;
}[] = [
	{
		name: "a watch that throws is no crash",
		promise: 21,
		edit: { in: "Supervisor.onUncaught", find: "this.crash(thrown)", replace: "void 0" },
		site: { ...BOILER, faults: ["mistake in a watch"] },
	},
	{
		name: "an output outlives a loop that a full store has ended",
		promise: 21,
		edit: ERROR_GOES_ON,
		site: { ...BOILER, freeKeys: 0, faults: ["rejected write"] },
	},
	{
		name: "a level outlives a loop that an outage has ended",
		promise: 31,
		edit: ERROR_GOES_ON,
		site: { ...BOILER, faults: ["long outage"] },
	},
	{
		name: "no restart follows a read without a copy",
		promise: 22,
		edit: { in: "Supervisor.onEarlyRead", find: "runtime.isWindingDown", replace: "true" },
		site: {
			boiler: { periodMs: 10_000, writes: "on each change", keepsMode: true },
			seed: 3,
			faults: ["switched off"],
		},
	},
	{
		name: "a job with onStart keeps the level of its last run",
		promise: 32,
		edit: { in: "Outputs.begin", find: "!onStart", replace: "true" },
		site: { boiler: { periodMs: 1000, writes: "after a purge" }, faults: ["blackout", "router", "router"] },
	},
	{
		name: "the boiler stays cold while the boards keep restarting",
		promise: 23,
		edit: EACH_READ_IS_EARLY,
		site: { ...BOILER, faults: ["switched off"] },
	},
	{
		name: "a board restarts after a read of its copy",
		promise: 33,
		edit: EACH_READ_IS_EARLY,
		site: { ...BOILER, faults: [] },
	},
	{
		name: "a crash is not listed",
		promise: 24,
		edit: { in: "programProblem", find: "kind < PROGRAM_ERROR", replace: "kind < PROGRAM_ENDED" },
		site: { ...BOILER, faults: ["mistake in a loop"] },
	},
	{
		name: "the crash of an outage counts towards safe mode",
		promise: 25,
		edit: { in: "Supervisor.survives", find: "!this.isLeftOut", replace: "false" },
		site: { ...BOILER, seed: 3, faults: ["long outage"] },
	},
	{
		name: "a reset is not saved",
		promise: 27,
		edit: { in: "SavedFaults.change", find: "text !== fault.saved", replace: "text !== undefined" },
		site: MIXER,
	},
	{
		name: "other keys take the room of a job",
		promise: 27,
		edit: { in: "screenRoom", find: "operation === GRANT", replace: "true" },
		site: { ...MIXER, freeKeys: 0 },
	},
	{
		name: "a new board takes no faults over",
		promise: 34,
		edit: { in: "SavedFaults.meetStore", find: "faultsForNewBoard(runtime)", replace: "[]" },
		site: { ...LOCKED_OUT, faults: ["restore"] },
	},
];
