/** A fresh cluster of five boards for a test, with a client and functions that check the cluster. */
import { mkdirSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { Configuration } from "../../../core/configuration.ts";
import { LEADER } from "../../../core/raft/data/role.ts";
import { roleName } from "../../../core/wire/status.ts";
import { buildFirmware, buildProgress } from "../../../host/build/board-firmware.ts";
import type { LocalProfile } from "../../../host/build/board-options.ts";
import type { Cluster } from "../../../host/emulator/cluster.ts";
import { keyOf } from "../../../host/emulator/cluster-key.ts";
import { expect, waitFor } from "../../../host/emulator/expect.ts";
import { startLocalCluster } from "../../../host/emulator/local-cluster.ts";
import { isAlive } from "../../../host/emulator/state.ts";
import { ROOT } from "../../../host/paths.ts";
import { BalsaClient, type Status } from "../../../platform/node/client/client.ts";
import { profileNamed, SMALL_PARTITION_BYTES } from "../../../platform/node/member/profile.ts";
import { Consoles } from "./consoles.ts";

/** The longest election timeout in the default configuration. */
export const ELECTION_TIMEOUT_MS = new Configuration(1).electionMsMax;
/** A cluster elects a leader within three times that. */
export const ELECTION_MS_MAX = 3 * ELECTION_TIMEOUT_MS;
/** A running board answers much sooner, even during an erase. */
const STATUS_MS = 1500;
/** Time limit for boards that hear each other to catch up. */
const SETTLE_MS = 60_000;

/** Statuses by member id, without members that are off or do not answer. */
export type Statuses = ReadonlyMap<number, Status>;

export interface Leadership {
	readonly id: number;
	readonly term: number;
}

const built = new Map<boolean, Promise<string>>();

/** @returns path of the boards' firmware image, which a process builds once. @param hasKey the cluster has a secret key */
export function firmware(hasKey = false): Promise<string> {
	const path = built.get(hasKey) ?? buildFirmware(buildProgress, { hasKey });
	built.set(hasKey, path);
	return path;
}

export class Boards {
	/** Clusters of this process that have not ended. */
	static readonly running = new Set<Boards>();
	readonly cluster: Cluster;
	readonly folder: string;
	/** A client for questions; it writes nothing. */
	client!: BalsaClient;
	readonly consoles: Consoles;
	readonly #clients: BalsaClient[] = [];

	private constructor(cluster: Cluster, folder: string, consoles: Consoles) {
		this.cluster = cluster;
		this.folder = folder;
		this.consoles = consoles;
		Boards.running.add(this);
	}

	/**
	 * Boots five boards with new flash.
	 * @param name name of the folder in build/ where each run has its own folder
	 * @param hasKey the cluster has a secret key
	 * @param profile boards of profile A get its small journal, that of two firmware slots in 4 MB
	 * @param image path of a firmware in place of the usual one
	 * @throws Refusal like `Cluster.start`
	 */
	static async start(name: string, hasKey = false, profile: LocalProfile = "M", image?: string): Promise<Boards> {
		const elf = image ?? (await (profile === "M" ? firmware(hasKey) : buildFirmware(buildProgress, { profile })));
		const { limits } = profileNamed(profile);
		const partitionBytes = profile === "A" ? SMALL_PARTITION_BYTES : undefined;
		const folder = ownFolder(name);
		const consoles = new Consoles();
		const say = (id: number, text: string) => consoles.hear(id, text);
		const cluster = await startLocalCluster(elf, { folder, hasKey, partitionBytes, say }, limits);
		const boards = new Boards(cluster, folder, consoles);
		boards.client = await boards.open();
		return boards;
	}

	/** Ends the boards and their clients. The folder stays, with logs and flash images. */
	async stop(): Promise<void> {
		for (const client of this.#clients) client.destroy();
		await this.cluster.stop();
		Boards.running.delete(this);
	}

	/** Ends the boards and their clients, and removes the folder. */
	async remove(): Promise<void> {
		await this.stop();
		rmSync(this.folder, { recursive: true, force: true });
	}

	/**
	 * Opens a client, which ends with the boards.
	 * @param ids members that the client knows; all by default
	 */
	async open(ids?: readonly number[], timeoutMs?: number): Promise<BalsaClient> {
		const state = this.cluster.state();
		const { clusterHigh, clusterLow, members } = state;
		const client = await BalsaClient.open({
			...keyOf(state),
			clusterHigh,
			clusterLow,
			members: members.filter((member) => ids?.includes(member.id) ?? true),
			locate: (id) => this.cluster.state().members.find((member) => member.id === id),
			...(timeoutMs === undefined ? {} : { timeoutMs }),
		});
		this.#clients.push(client);
		return client;
	}

	/** Ids of the running members, on boards or on the host. */
	get alive(): readonly number[] {
		return this.cluster.members
			.filter((member) => member.state === "running" || member.state === "host")
			.map((member) => member.record.id);
	}

	async statuses(ids: readonly number[] = this.alive): Promise<Statuses> {
		const answers = await Promise.all(ids.map((id) => this.client.status(id, STATUS_MS)));
		const found = new Map<number, Status>();
		answers.forEach(({ status }, at) => {
			if (status !== undefined) found.set(ids[at], status);
		});
		return found;
	}

	/** Waits until one member leads and all of `ids` follow it in its term. */
	async leader(ids: readonly number[] = this.alive, termMin = 1, limitMs = ELECTION_MS_MAX): Promise<Leadership> {
		const expected = `members ${ids.join(" ")} to follow one leader of term ${termMin} or later`;
		return this.#find(expected, limitMs, ids, (statuses) => leadershipOf(statuses, ids, termMin));
	}

	/** Waits until one of `ids` leads in `termMin` or later; the others need not know it yet. */
	async elected(ids: readonly number[] = this.alive, termMin = 1, limitMs = ELECTION_MS_MAX): Promise<Leadership> {
		const expected = `one of members ${ids.join(" ")} to lead term ${termMin} or later`;
		return this.#find(expected, limitMs, ids, (statuses) => leads(statuses, termMin));
	}

	/** Asks `ids` for their statuses until `find` finds something in them. */
	async #find<Found>(expected: string, limitMs: number, ids: readonly number[], find: (statuses: Statuses) => Found) {
		const ask = () => this.statuses(ids);
		return find(
			await waitFor(expected, limitMs, ask, (seen) => find(seen) !== undefined, describe),
		) as NonNullable<Found>;
	}

	/**
	 * Waits until all of `ids` have applied the same entries.
	 * @throws Unmet if their states then differ, or if a term had two leaders
	 */
	async settle(ids: readonly number[] = this.alive): Promise<{ applied: number; hash: number }> {
		this.consoles.check();
		const expected = `members ${ids.join(" ")} to have applied all there is`;
		const seen = await this.#find(expected, SETTLE_MS, ids, (found) => (isSettled(found, ids) ? found : undefined));
		const [{ appliedIndex, stateHash }] = seen.values();
		for (const status of seen.values())
			expect(status.stateHash === stateHash, "the same state hash on all members", describe(seen));
		return { applied: appliedIndex, hash: stateHash };
	}
}

/**
 * Boots five boards, and removes them when `work` has returned.
 * @throws what `work` throws, with the last console line of each board and the folder of the logs
 */
export async function withBoards<Result>(
	name: string,
	work: (boards: Boards) => Promise<Result>,
	hasKey = false,
	profile: LocalProfile = "M",
	image?: string,
): Promise<Result> {
	const boards = await Boards.start(name, hasKey, profile, image);
	try {
		const result = await work(boards);
		await boards.remove();
		return result;
	} catch (error) {
		await boards.stop();
		const words = Array.from(boards.consoles.lastWords, ([id, line]) => `\n  board ${id}: ${line}`);
		(error as Error).message += `\n  logs: ${boards.folder}${words.join("")}`;
		throw error;
	}
}

/**
 * @returns a folder that no other run uses, so that two may run at once; removes the folders of runs that have ended
 */
function ownFolder(name: string): string {
	const parent = join(ROOT, "build", name);
	mkdirSync(parent, { recursive: true });
	for (const run of readdirSync(parent))
		if (Number(run) === process.pid || !isAlive(Number(run)))
			rmSync(join(parent, run), { recursive: true, force: true });
	return join(parent, String(process.pid));
}

function leads(statuses: Statuses, termMin: number): Leadership | undefined {
	let found: Leadership | undefined;
	for (const [id, { role, term }] of statuses)
		if (role === LEADER && term >= termMin && term > (found?.term ?? 0)) found = { id, term };
	return found;
}

function leadershipOf(statuses: Statuses, ids: readonly number[], termMin: number): Leadership | undefined {
	const found = leads(statuses, termMin);
	const agree = (id: number) =>
		statuses.get(id)?.leader === found?.id && statuses.get(id)?.term === found?.term && found !== undefined;
	return ids.every(agree) ? found : undefined;
}

function isSettled(statuses: Statuses, ids: readonly number[]): boolean {
	if (statuses.size !== ids.length) return false;
	const [first] = statuses.values();
	return [...statuses.values()].every(
		({ appliedIndex, commitIndex, lastIndex }) =>
			appliedIndex === first.appliedIndex && commitIndex === appliedIndex && lastIndex === commitIndex,
	);
}

/** @returns a short description of each member, for error messages */
function describe(statuses: Statuses): string {
	const words = [...statuses].map(([id, status]) => {
		const { appliedIndex, commitIndex, lastIndex, leader, role, stateHash, term } = status;
		const hash = stateHash?.toString(16) ?? "-";
		return `${id} ${roleName(role)} of term ${term}, leader ${leader}, last ${lastIndex}, commit ${commitIndex}, applied ${appliedIndex}, hash ${hash}`;
	});
	return words.length === 0 ? "no member answers" : words.join("; ");
}
