/** The profile of a local cluster, which the flash of its boards shows. */
import { existsSync, readdirSync } from "node:fs";
import { join, relative } from "node:path";
import { readLimited } from "../../platform/node/files/limited-file.ts";
import { profileOfFile } from "../../platform/node/member/profile.ts";
import { Refusal } from "../../platform/node/refusal.ts";
import type { LocalProfile } from "../build/board-options.ts";
import { FLASH_FILE_BYTES } from "../emulator/flash-file.ts";
import { awaitsAdoptionIn } from "../emulator/identity.ts";
import type { Project } from "../emulator/project.ts";
import { formatOf, OLD_FORMAT } from "../migration/old-member.ts";

/**
 * @param wanted what the user has asked for, if anything
 * @returns the profile of the folder's cluster; for a new one `wanted`, or else `usual`
 * @throws Refusal OTHER_PROFILE if the cluster has another one than `wanted`; UNKNOWN_FORMAT if it needs a migration
 */
export function profileIn(folder: string, wanted: LocalProfile | undefined, usual: LocalProfile = "M"): LocalProfile {
	const flash = join(folder, "flash");
	const files = existsSync(flash) ? readdirSync(flash).filter((name) => name.endsWith(".flash")) : [];
	if (files.length === 0 || awaitsAdoptionIn(folder)) return wanted ?? usual;
	const shown = relative(".", folder) || ".";
	if (files.some((name) => formatOf(readLimited(join(flash, name), FLASH_FILE_BYTES, "a flash")) === OLD_FORMAT))
		throw new Refusal(
			"UNKNOWN_FORMAT",
			`${shown} holds a cluster of commit de8e51d; nothing was written. To keep its keys, run \`mv ${shown} ${shown}-old\` and \`balsa migrate ${shown}-old --data ${shown}\`, and start again (docs/internals/migration.md)`,
		);
	// A damaged flash reads as M, so one flash of another profile decides.
	const names = files.map((name) => profileOfFile(join(flash, name)).name);
	const found = names.find((name) => name === "F" || name === "A") ?? "M";
	if (wanted === undefined || wanted === found) return found;
	throw new Refusal(
		"OTHER_PROFILE",
		`${folder} holds a cluster of profile ${found}; nothing was written. Leave out --profile, or give another --folder for a new cluster of profile ${wanted}`,
	);
}

/**
 * @returns the profile of the project's manifest, unless the user has asked for another
 * @throws Refusal like `profileIn`, also if the manifest has changed its profile since the cluster began
 */
export function profileOfProject(project: Project, wanted: LocalProfile | undefined): LocalProfile {
	const found = profileIn(project.folder, wanted, project.profile);
	if (wanted !== undefined || found === project.profile) return found;
	throw new Refusal(
		"OTHER_PROFILE",
		`${project.folder} holds a cluster of profile ${found}, but manifest.json has profile ${project.profile}; nothing was written. Give --profile ${found} to start that cluster, or move its folder away to get a new one`,
	);
}
