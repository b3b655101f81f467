/** A user's project: a folder whose manifest.json includes an application manifest of Balsa. It has its own local cluster. */
import { existsSync, statSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { readText } from "../system/text-file";
import { CLUSTER_FOLDER } from "./state";

type ProfileName = "A" | "M" | "F";

export interface Project {
	/** The folder of its local cluster. */
	readonly folder: string;
	readonly profile: ProfileName;
}

const PROFILES = new Map<string, ProfileName>([
	["manifest-application.json", "A"],
	["manifest-application-m.json", "M"],
	["manifest-application-f.json", "F"],
]);

/** Every command looks at any manifest.json above it, so no such file may be an error. @returns "" if it cannot be read */
function textOf(path: string): string {
	try {
		return statSync(path).isFile() ? readText(path, "a manifest") : "";
	} catch {
		return "";
	}
}

/** It goes by the names of included files, so a misplaced comma or a missing node_modules does not switch the cluster. */
function profileOf(manifest: string, seen = new Set<string>()): ProfileName | undefined {
	if (seen.has(manifest)) return undefined;
	seen.add(manifest);
	for (const [, path] of textOf(manifest).matchAll(/"([^"]+\.json)"/g)) {
		const profile = PROFILES.get(basename(path)) ?? profileOf(resolve(dirname(manifest), path), seen);
		if (profile !== undefined) return profile;
	}
	return undefined;
}

/** @returns the project that this folder is in, if any */
export function projectAround(folder: string): Project | undefined {
	const root = resolve(folder);
	const profile = profileOf(join(root, "manifest.json"));
	if (profile !== undefined) return { folder: join(root, "build", "cluster"), profile };
	return dirname(root) === root ? undefined : projectAround(dirname(root));
}

/** @returns true if a cluster has been started in this folder */
export function hasCluster(folder: string): boolean {
	return existsSync(join(folder, "identity.json"));
}

/** @returns the folder of the cluster that a command means: that of the project around it, once that has been started */
export function currentFolder(): string {
	try {
		const project = projectAround(".");
		if (project !== undefined && hasCluster(project.folder)) return project.folder;
	} catch {
		// The working directory has been removed.
	}
	return CLUSTER_FOLDER;
}
