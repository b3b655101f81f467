/** Reports when the cluster's level can be raised, and what the higher level brings. */
import { COMMANDS } from "../../core/command";
import {
	FITNESS_LEVEL,
	OPENINGS_LEVEL,
	OPERATIONS_LEVEL,
	PROBLEMS_LEVEL,
	SHORT_LEASES_LEVEL,
	SITE_LEVEL,
} from "../../core/level";
import { MOVING_SLOTS_LEVEL } from "../../core/raft/data/levels";
import type { BalsaClient, Peer } from "../../platform/node/client/client";

interface Gain {
	readonly level: number;
	readonly gain: string;
}

/** What the levels bring besides new commands of the store. */
const OTHER_GAINS: readonly Gain[] = [
	{ level: MOVING_SLOTS_LEVEL, gain: "a flash lasts longer" },
	{ level: OPENINGS_LEVEL, gain: "a client that writes once takes one entry" },
	{ level: SHORT_LEASES_LEVEL, gain: "a job can move sooner and boards share the time of day" },
	{ level: PROBLEMS_LEVEL, gain: "each board knows the problems of the others" },
	{ level: SITE_LEVEL, gain: "the boards report more kinds of problem" },
	{ level: OPERATIONS_LEVEL, gain: "alarms reach a phone in time" },
	{ level: FITNESS_LEVEL, gain: "a board reports that it keeps restarting or cannot do its job" },
];

type Commands = readonly { readonly level: number }[];

/** @returns what each level above the first one brings, in ascending order of level */
function gainsOf(commands: Commands): Gain[] {
	const withCommands = commands.filter(({ level }) => level > 1);
	const more = withCommands.map(({ level }) => ({ level, gain: "the store has more commands" }));
	return [...OTHER_GAINS, ...more].sort((one, other) => one.level - other.level);
}

/**
 * Advises to raise the cluster's level if all members speak a higher one.
 * @param peers what the leader reports about all members
 * @param commands the table of the store's commands
 * @param enough a cluster at this level gets no advice
 * @returns one line, or none
 */
export async function levelNotes(
	client: Pick<BalsaClient, "members">,
	peers: readonly Peer[],
	commands: Commands = COMMANDS,
	enough = Infinity,
): Promise<string[]> {
	const spoken = gainsOf(commands).filter(
		({ level }) => peers.length > 0 && peers.every((peer) => peer["level"] >= level),
	);
	if (spoken.length === 0) return [];
	const present = (await client.members()).membership?.configuration.level ?? Infinity;
	const above = spoken.filter(({ level }) => level > present);
	if (above.length === 0 || present >= enough) return [];
	const { level } = above[above.length - 1];
	const all = [...new Set(above.map(({ gain }) => gain))];
	const gains = all.slice(-2).join(" and ") + (all.length > 2 ? ", among other gains" : "");
	return [
		`All members speak level ${level}, at which ${gains}. Once no board needs its old image: balsa member set --level ${level} (docs/update.md)`,
	];
}
