/**
 * Finds the cluster that a command connects to: the one on the command line, or else the local cluster.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { ClientOptions } from "../../platform/node/client/client-options.ts";
import type { ClusterId } from "../../platform/node/drivers/cluster-id.ts";
import {
	addressOf,
	type NamedEndpoint,
	noAddress,
	resolveAll,
	type Warn,
	within,
} from "../../platform/node/drivers/names.ts";
import type { Endpoint } from "../../platform/node/drivers/network.ts";
import type { ClientSecret } from "../../platform/node/files/secret-file.ts";
import { keyOf } from "../emulator/cluster-key.ts";
import { awaitsAdoption } from "../emulator/identity.ts";
import { adoptedAround, currentFolder } from "../emulator/project.ts";
import { type ClusterState, isAlive, type MemberRecord, START, statePath } from "../emulator/state.ts";
import { readJson } from "../system/text-file.ts";
import { EXIT_USAGE, refused, usage } from "../terminal/exit.ts";
import { quoted } from "../terminal/help.ts";
import type { MemberAddress } from "../terminal/parse.ts";
import { Absent } from "./absent.ts";
import { identified } from "./identify.ts";
import { searchFor } from "./search.ts";

export interface Target extends ClusterId, Pick<ClientOptions, "search"> {
	readonly members: readonly NamedEndpoint[];
	readonly warn?: Warn;
	readonly key?: ClientSecret;
	/** Path of the local cluster's control socket; undefined for any other cluster. */
	readonly control?: string;
	/** The launcher's records of the local cluster's boards, or of the processes in their place. */
	readonly boards?: readonly MemberRecord[];
	/** For the local cluster: the present address of a member. */
	readonly locate?: (id: number) => Endpoint | undefined;
}

/** The pause between two searches for a cluster that is not there yet. */
const AWAIT_MS = 2000;
/** Tests use another path. */
const STATE_PATH_VARIABLE = "BALSA_STATE";

export function localStatePath(): string {
	return process.env[STATE_PATH_VARIABLE] ?? statePath(currentFolder());
}

function readState(path = localStatePath()): ClusterState | undefined {
	const state = readJson<ClusterState>(path, "a state file");
	if (state === undefined) return undefined;
	const members = Array.isArray(state?.members) ? state.members : [];
	const numbers = [state?.clusterHigh, state?.clusterLow, state?.pid, ...members.map((member) => member?.id)];
	if (state !== null && members.length > 0 && numbers.every(Number.isInteger)) return state;
	throw refused(`${path} does not describe a cluster: start it again with ${START}`);
}

/** @returns the cluster of `npm start` or `balsa start` */
export function localTarget(path = localStatePath()): Target {
	const state = readState(path);
	// A launcher that was killed with -9 leaves its state file behind, and another process may use the ports by now.
	if (state === undefined || !isAlive(state.pid))
		throw new Absent(
			EXIT_USAGE,
			`no cluster runs here: start one with ${START} and wait until it has a leader, or name one with --cluster and --cluster-id`,
		);
	return {
		clusterHigh: state.clusterHigh,
		clusterLow: state.clusterLow,
		members: state.members.map((member) => ({ id: member.id, address: member.address, port: member.port })),
		...keyOf(state),
		control: state.control,
		boards: state.members,
		locate: (id) => readState(path)?.members.find((member) => member.id === id),
	};
}

/** Where real boards were adopted, the user may mean either cluster, and neither may get what was meant for the other. */
function checkUnambiguous(): void {
	const settings = process.env[STATE_PATH_VARIABLE] === undefined ? adoptedAround(".") : undefined;
	if (settings === undefined) return;
	throw usage(
		`say which boards you mean: \`source ${quoted(settings)}\` for the real ones, or \`export ${STATE_PATH_VARIABLE}=${quoted(localStatePath())}\` for the emulated ones`,
	);
}

export interface TargetOptions {
	cluster?: MemberAddress[] | "mdns";
	clusterId?: ClusterId;
	secretFile?: string;
	/** How long to wait for boards to answer by mDNS, or for a host name to get an address. By default one search is made. */
	searchMs?: number | undefined;
	/** Prints a warning. */
	warn?: Warn;
}

/** @throws CommandFailure if the host name has no IPv4 address */
export async function resolveMember(member: MemberAddress): Promise<Endpoint> {
	const address = await addressOf(member.host);
	if (address === undefined) throw usage(noAddress(member.host));
	return { id: member.id, address, port: member.port };
}

/** A command may ask for its target several times, and waits and warns only once. */
const RESOLVED = new WeakMap<readonly MemberAddress[], Promise<NamedEndpoint[]>>();

/** @throws CommandFailure if none of the members has an address */
function resolveMembers(
	members: readonly MemberAddress[],
	warn: Warn | undefined,
	goesOn: () => boolean,
): Promise<NamedEndpoint[]> {
	const named = members.map(({ host, id, port }) => ({ id, address: host, port }));
	const resolved =
		RESOLVED.get(members) ??
		resolveAll(named, warn, goesOn).catch((error: Error) => {
			RESOLVED.delete(members);
			throw new Absent(EXIT_USAGE, error.message);
		});
	RESOLVED.set(members, resolved);
	return resolved;
}

/**
 * @param signal ends a long search early
 * @returns the cluster that the options name; without its id, that of the local cluster
 */
export async function targetOf(options: TargetOptions, signal?: AbortSignal): Promise<Target> {
	const goesOn = within(options.searchMs, signal);
	if (options.cluster === undefined) {
		if (options.clusterId !== undefined) throw usage("--cluster-id needs --cluster");
		checkUnambiguous();
		const local = localTarget();
		if (awaitsAdoption(local))
			throw new Absent(
				EXIT_USAGE,
				"the emulated boards are blank: make them a cluster with `balsa adopt`, as their screen says",
			);
		return { ...local, ...keyOf(options) };
	}
	if (options.cluster === "mdns") {
		const { discover } = await import("./mdns.ts");
		const found = { ...keyOf(options), ...(await discover(options.clusterId, goesOn)) };
		return { ...found, search: searchFor(found, []) };
	}
	const local = options.clusterId === undefined ? readState() : undefined;
	if (options.clusterId === undefined && local === undefined)
		throw usage("--cluster needs --cluster-id, because every datagram names its cluster");
	const { clusterHigh, clusterLow } = (options.clusterId ?? local) as ClusterId;
	const given = options.cluster;
	const named = {
		...(local === undefined ? {} : keyOf(local)),
		...keyOf(options),
		clusterHigh,
		clusterLow,
		members: await resolveMembers(given, options.warn, goesOn),
		...(options.warn === undefined ? {} : { warn: options.warn }),
	};
	const guessed = named.members.filter((_, at) => given[at].isGuessed);
	return { ...(await identified(given, named)), search: searchFor(named, guessed) };
}

/**
 * As `targetOf`, but waits for a cluster that cannot be found yet, and says so once.
 * @returns undefined if the signal has ended the wait
 */
export async function awaitTarget(options: TargetOptions, signal: AbortSignal): Promise<Target | undefined> {
	for (let tries = 0; !signal.aborted; tries++) {
		try {
			const target = await targetOf({ ...options, searchMs: 0 });
			return signal.aborted ? undefined : target;
		} catch (error) {
			if (!(error instanceof Absent)) throw error;
			if (tries === 0) options.warn?.(`${error.message}. Waiting for the cluster`);
		}
		await sleep(AWAIT_MS, undefined, { signal }).catch(() => undefined);
	}
	return undefined;
}
