/** Boards lose their power, their network or their time. */
import { pause, waitFor } from "../../../host/emulator/expect.ts";
import { writeTornByte } from "../../../host/emulator/flash-file.ts";
import { MEMBERS } from "../../../host/emulator/local-cluster.ts";
import { type Fault, type Load, PATIENCE_MS } from "./load.ts";

const DEAD_MAX = 2;
/** Time from one cut to the next, and from a cut to the restart: some cuts hit an election, others normal work. */
const PAUSE_MS_MAX = 4000;
/** A torn program comes within so many programmed bytes. */
const TORN_BYTES_MAX = 4096;
const LOSS_PERCENT_MAX = 30;
const JITTER_MS_MAX = 100;
const SLOW_ERASE_MS = 400;
/** The brief one is still longer than an election timeout. */
const OUTAGE_MS = { min: 1000, brief: 2500, max: 8000 };

/**
 * Cuts the power of one board after the other. The first one leads, and is still dead when the second one dies.
 * @param prepare runs before the victim is chosen
 * @param aim runs just before the cut
 */
async function cut(
	{ boards, random }: Load,
	count: number,
	prepare: () => Promise<void>,
	aim?: (id: number) => Promise<void>,
) {
	const dead: number[] = [];
	const told: string[] = [];
	const restart = () => boards.cluster.request({ command: "node", action: "start", id: dead.shift() as number });
	for (let cuts = 0; cuts < count; cuts++) {
		await prepare();
		if (dead.length === DEAD_MAX) await restart();
		const leader = await boards.elected(boards.alive, 1, cuts === 0 ? PATIENCE_MS : 0).catch(() => undefined);
		const [other] = random.shuffle(boards.alive.filter((id) => id !== leader?.id));
		const id = leader !== undefined && (cuts === 0 || random.chance(500)) ? leader.id : other;
		await aim?.(id);
		await boards.cluster.request({ command: "node", action: "kill", id });
		dead.push(id);
		told.push(`${id === leader?.id ? "leader" : "board"} ${id}`);
		if (cuts > 0 && random.chance(500)) await restart();
	}
	await boards.cluster.request({ command: "net", action: "heal" });
	while (dead.length > 0) await restart();
	return `cut the power of ${told.join(", ")}`;
}

/** Half of the time, frames between boards are lost and late, so that data in flight dies with its sender. */
async function changeWeather({ boards: { cluster }, random }: Load): Promise<void> {
	await cluster.request({ command: "net", action: "heal" });
	if (random.chance(500)) return;
	const [percent, jitter] = [random.between(1, LOSS_PERCENT_MAX), random.between(1, JITTER_MS_MAX)];
	for (const from of MEMBERS)
		for (const to of MEMBERS.filter((id) => id !== from)) {
			await cluster.request({ command: "net", action: "loss", percent, from, to });
			await cluster.request({ command: "net", action: "delay", milliseconds: 0, jitter, from, to });
		}
}

export const cutPower: Fault = (load) =>
	cut(load, 6, () => changeWeather(load).then(() => pause(load.random.below(PAUSE_MS_MAX))));

/** Each cut comes in the middle of a program of the flash. */
export const tearPrograms: Fault = (load) => {
	const { cluster, consoles } = load.boards;
	const tear = async (id: number) => {
		const before = consoles.tornPrograms;
		writeTornByte(cluster.member(id).record.flash, load.random.between(1, TORN_BYTES_MAX));
		await waitFor(`board ${id} to tear a program`, 2 * PATIENCE_MS, () => consoles.tornPrograms > before, Boolean);
	};
	return cut(load, 3, async () => {}, tear);
};

type Request = Parameters<Load["boards"]["cluster"]["request"]>[0];

/** @param requests of the emulator: one begins the outage of a board, and one ends it */
function outage(requests: (id: number) => readonly [Request, Request]): Fault {
	return async ({ boards: { cluster }, isBrief, random }) => {
		const id = MEMBERS[random.below(MEMBERS.length)];
		const milliseconds = isBrief ? OUTAGE_MS.brief : random.between(OUTAGE_MS.min, OUTAGE_MS.max);
		const [begin, end] = requests(id);
		await cluster.request(begin);
		await pause(milliseconds);
		await cluster.request(end);
		return `board ${id}, for ${milliseconds} ms`;
	};
}

export const cutOff = outage((id) => [
	{ command: "net", action: "isolate", id },
	{ command: "net", action: "heal" },
]);

export const freezeClock = outage((id) => [
	{ command: "node", action: "freeze", id },
	{ command: "node", action: "resume", id },
]);

export const skipTime = outage((id) => [
	{ command: "node", action: "pause", id },
	{ command: "node", action: "resume", id },
]);

export const slowFlash = outage((id) => [
	{ command: "node", action: "erase-time", id, milliseconds: SLOW_ERASE_MS },
	{ command: "node", action: "erase-time", id, milliseconds: 0 },
]);
