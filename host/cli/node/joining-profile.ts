/**
 * A process that waits to be added takes the profile of its cluster, which `balsa format --join` cannot know. The node has
 * no entry and has cast no vote, so it may be formatted again in the same incarnation.
 */
import { readFileSync } from "node:fs";
import { Medium } from "../../../core/journal/medium/medium.ts";
import { readSecrets } from "../../../core/journal/secret.ts";
import { SUPERBLOCK_BYTES, Superblock } from "../../../core/journal/superblock.ts";
import { joiningConfiguration } from "../../../core/replica/format.ts";
import type { Member } from "../../../core/replica/member.ts";
import { bytesWriter, writeWhole } from "../../../platform/node/files/durable-file.ts";
import { formattedImage, ImageFlash } from "../../../platform/node/member/image.ts";
import { DEFAULT_PROFILE, type Profile, profileWith } from "../../../platform/node/member/profile.ts";

/** @returns the profile that a member should take. It keeps any but the default, because somebody has chosen that */
export function wantedProfile({ hello, raft }: Member): Profile | undefined {
	return raft.isBlank && profileWith(hello.limits) === DEFAULT_PROFILE
		? profileWith(hello.clusterLimits ?? 0)
		: undefined;
}

/** Formats the flash of such a member again, after it has stopped. Its identity, its role and its keys stay. */
export function takeProfile(path: string, { limits, partitionBytes }: Profile): void {
	const bytes = readFileSync(path);
	const flash = new ImageFlash(bytes, bytes.length);
	const old = new Superblock();
	old.load(new Medium(flash, SUPERBLOCK_BYTES));
	const configuration = joiningConfiguration(old, old.isWitness);
	const image = formattedImage(old, configuration, limits, partitionBytes, old.flags, readSecrets(flash));
	writeWhole(path, bytesWriter(image));
}
