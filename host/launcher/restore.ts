/** `--restore`: a new local cluster begins with the state of a backup. */
import { BUILD, speaks } from "../../core/raft/data/levels.ts";
import { restoredRevision } from "../../platform/node/member/first-revision.ts";
import type { Profile } from "../../platform/node/member/profile.ts";
import { lastIndexOf, restoredImage, storeOf } from "../../platform/node/member/restored-image.ts";
import { Refusal } from "../../platform/node/refusal.ts";
import { withoutExpired } from "../admin/backup/expired.ts";
import { readBackupFile, restoreNumbers } from "../admin/backup/file.ts";
import type { FirstImage } from "../emulator/local-cluster.ts";
import { hasCluster } from "../emulator/project.ts";

/**
 * @param path of the backup
 * @param folder of the local cluster
 * @throws Refusal BAD_CLOCK, CLUSTER_THERE, LEVEL_NOT_SPOKEN, NO_SPACE; CommandFailure if the file is no intact backup
 */
export function imagesOfBackup(
	path: string,
	folder: string,
	profile: Profile,
	warn: (text: string) => void,
	isWrongDate = false,
): FirstImage {
	if (hasCluster(folder))
		throw new Refusal(
			"CLUSTER_THERE",
			`${folder} already holds a cluster; nothing was written. Leave out --restore to start that cluster, or move its folder aside to restore the backup`,
		);
	const saved = readBackupFile(path);
	const { backup, note } = withoutExpired(saved);
	const { level } = backup.configuration;
	if (!speaks(BUILD, level))
		throw new Refusal("LEVEL_NOT_SPOKEN", `${path} is of a cluster at level ${level}; take a newer Balsa`);
	if (storeOf(backup, profile) === undefined)
		throw new Refusal(
			"NO_SPACE",
			`${path} holds more than profile ${profile.name} allows; choose a larger one with --profile`,
		);
	const { revision, warning } = restoredRevision(lastIndexOf(saved), saved.taken, isWrongDate);
	if (warning !== "") warn(`balsa: warning: ${warning}`);
	if (note !== "") warn(note);
	return (identity, configuration, secrets) => {
		restoreNumbers(configuration, backup);
		return restoredImage(backup, identity, configuration, profile, secrets, revision);
	};
}
