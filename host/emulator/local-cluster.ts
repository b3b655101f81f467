/** The five emulated boards of this machine, formatted as one cluster, with the built firmware. */
import { Configuration, ROLE_VOTER } from "../../core/configuration.ts";
import type { Identity } from "../../core/journal/identity.ts";
import type { Secrets } from "../../core/journal/secret.ts";
import { type Limits, PROFILE_F_PARTITION_BYTES, PROFILE_M } from "../../core/limits.ts";
import { FIRST_LEVEL } from "../../core/raft/data/levels.ts";
import { joiningConfiguration } from "../../core/replica/format.ts";
import { addressNumber } from "../../platform/node/drivers/network.ts";
import { readSecretFile } from "../../platform/node/files/secret-file.ts";
import { formattedImage, ImageFlash } from "../../platform/node/member/image.ts";
import { Cluster, type ClusterOptions, type NewMember } from "./cluster.ts";
import { ensureKey } from "./cluster-key.ts";
import { CLUSTER_FOLDER } from "./state.ts";
import { dotted, MEMBER_PORT } from "./switch/addresses.ts";

export const MEMBERS: readonly number[] = Object.freeze([1, 2, 3, 4, 5]);

/** Makes the flash of one of the first members, for a cluster that does not begin empty. */
export type FirstImage = (identity: Identity, configuration: Configuration, secrets: Secrets) => Uint8Array;

interface FlashOptions {
	readonly firstImage?: FirstImage | undefined;
	/** Of a new journal without a tree, if that is not to have 1 MiB. */
	readonly partitionBytes?: number | undefined;
}

/**
 * @returns the flash content of a first member, or of a node that joins; the other first members are in their first
 * incarnation
 */
function partitionOf(member: NewMember, limits: Limits, secrets: Secrets, options: FlashOptions): Uint8Array {
	const { firstImage, partitionBytes } = options;
	const { clusterHigh, clusterLow, level = FIRST_LEVEL, members, timeouts } = member.cluster;
	const identity = { clusterHigh, clusterLow, id: member.id, incarnation: member.incarnation };
	const bytes = limits.treeSectors === undefined ? partitionBytes : PROFILE_F_PARTITION_BYTES;
	const image = (first: Configuration) => formattedImage(identity, first, limits, bytes, 0, secrets);
	if (member.isJoining) return image(joiningConfiguration(identity, member.isWitness));
	if (member.cluster.beganBlank) return new ImageFlash(undefined, bytes).bytes;
	const configuration = new Configuration(limits.members);
	Object.assign(configuration, { level }, timeouts);
	for (const id of [...members].sort((a, b) => a - b))
		configuration.add(
			id,
			id === member.id ? member.incarnation : 1,
			ROLE_VOTER,
			addressNumber(dotted(id)),
			MEMBER_PORT,
		);
	return firstImage?.(identity, configuration, secrets) ?? image(configuration);
}

interface LocalOptions extends FlashOptions, Partial<Omit<ClusterOptions, "firmware" | "format" | "secretFile">> {
	/** A new cluster gets a key. */
	readonly hasKey?: boolean;
}

/** @param limits those of the firmware @throws Refusal like `Cluster.start` */
export function startLocalCluster(
	firmware: string | undefined,
	{ firstImage, hasKey = false, partitionBytes, ...options }: LocalOptions = {},
	limits: Limits = PROFILE_M,
): Promise<Cluster> {
	const secretFile = ensureKey(options.folder ?? CLUSTER_FOLDER, hasKey);
	// A board that is added after a rotation gets the key that the file has then.
	const secrets = () => (secretFile === undefined ? [] : [readSecretFile(secretFile)]);
	const format = (member: NewMember) => partitionOf(member, limits, secrets(), { firstImage, partitionBytes });
	return Cluster.start({ members: MEMBERS, ...options, firmware, secretFile, format });
}
