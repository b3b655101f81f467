/**
 * The files of the migrated cluster. It keeps its id, and each member its id and incarnation: clients' settings stay
 * right, and so does an ESP32's bond to its journal. The two releases drop each other's datagrams. Nothing here is random,
 * so a repeated migration makes the same bytes.
 */
import { join } from "node:path";
import { assert } from "../../core/assert.ts";
import { Configuration, isVoting, isWitness, ROLE_NONE } from "../../core/configuration.ts";
import type { Secret } from "../../core/journal/secret.ts";
import { bytesWriter } from "../../platform/node/files/durable-file.ts";
import { secretText } from "../../platform/node/files/secret-file.ts";
import { flashPath } from "../../platform/node/member/member.ts";
import type { Profile } from "../../platform/node/member/profile.ts";
import { imageWith, type StoreState, storeOf } from "../../platform/node/member/restored-image.ts";
import { Refusal } from "../../platform/node/refusal.ts";
import { writePartition } from "../emulator/flash-file.ts";
import { type BoardIncarnation, boardsOf, type ClusterIdentity } from "../emulator/identity.ts";
import { readNote } from "./old-files.ts";
import type { OldMember } from "./old-member.ts";
import type { NewFile } from "./whole-folder.ts";

interface NewCluster {
	/** The member whose log won. */
	readonly source: OldMember;
	readonly state: StoreState;
	readonly configuration: Configuration;
	readonly profile: Profile;
	readonly secret: Secret | undefined;
}

/**
 * Completes a change of members that was under way. That is safe, because every member gets the whole state.
 * @param index from which the new log goes on
 * @returns the members of the new half of a joint configuration. Of two incarnations, the later takes the other's vote
 */
export function settled(old: Configuration, index: number): Configuration {
	const configuration = new Configuration(old.count);
	configuration.copyNumbers(old);
	configuration.index = index;
	const slots = Array.from({ length: old.count }, (_, slot) => slot).filter((slot) => old.roles[slot] !== ROLE_NONE);
	for (const id of new Set(slots.map((slot) => old.ids[slot]))) {
		const own = slots.filter((slot) => old.ids[slot] === id);
		const latest = own[own.length - 1];
		const ruling = own.find((slot) => isVoting(old.roles[slot])) ?? latest;
		const { addresses, incarnations, ports, priorities, roles } = old;
		configuration.add(
			id,
			incarnations[latest],
			roles[ruling],
			addresses[latest],
			ports[latest],
			ROLE_NONE,
			priorities[ruling],
		);
	}
	return configuration;
}

function membersOf({ count, ids, incarnations, roles }: Configuration): BoardIncarnation[] {
	return Array.from({ length: count }, (_, slot) => ({
		id: ids[slot],
		incarnation: incarnations[slot],
		...(isWitness(roles[slot]) ? { isWitness: true as const } : {}),
	}));
}

/** @returns the files for `balsa serve`, which are also the partitions of ESP32s */
export function hostFiles({ configuration, profile, secret, source, state }: NewCluster): NewFile[] {
	const { clusterHigh, clusterLow } = source;
	return membersOf(configuration).map(({ id, incarnation, isWitness }) => {
		const store = storeOf(isWitness ? { revision: 0, pairs: [], leases: [] } : state, profile);
		assert(store !== undefined, "the state does not fit this profile");
		store.appliedIndex = configuration.index;
		const identity = { clusterHigh, clusterLow, id, incarnation };
		return wholeFile(flashPath("", id), imageWith(store, identity, configuration, profile, secret ? [secret] : []));
	});
}

/** @param folder that of the old `npm start` @returns what the new one knows of its boards: all but the members are gone */
function boardsIdentity({ configuration, source }: NewCluster, folder: string): ClusterIdentity {
	const path = join(folder, "identity.json");
	const members = membersOf(configuration);
	try {
		const old: ClusterIdentity = JSON.parse(readNote(path));
		const gone = boardsOf(old)
			.filter(({ id }) => members.every((member) => member.id !== id))
			.map(({ id, incarnation }) => ({ id, incarnation, isGone: true as const }));
		const boards = [...members, ...gone].sort((one, other) => one.id - other.id);
		return { clusterHigh: source.clusterHigh, clusterLow: source.clusterLow, members: [...old.members], boards };
	} catch {
		throw new Refusal(
			"BAD_IDENTITY",
			`${path} is not readable: put it back, or migrate copies of the flash files for \`balsa serve\``,
		);
	}
}

/** @param folder that of the old `npm start` @returns the files of a folder for today's */
export function boardFiles(cluster: NewCluster, folder: string): NewFile[] {
	return [
		...hostFiles(cluster).map(({ bytes, path }) => ({
			path: join("flash", path),
			bytes,
			write: (file: number) => writePartition(file, bytes),
		})),
		...(cluster.secret === undefined ? [] : [wholeFile("cluster.key", secretText(cluster.secret))]),
		wholeFile("identity.json", Buffer.from(`${JSON.stringify(boardsIdentity(cluster, folder))}\n`)),
	];
}

function wholeFile(path: string, bytes: Uint8Array): NewFile {
	return { path, bytes, write: bytesWriter(bytes) };
}
