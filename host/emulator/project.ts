/** A user's project: a folder whose manifest.json includes an application manifest of Balsa. It has its own local cluster. */
import { existsSync, mkdirSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { readLimited } from "../../platform/node/files/limited-file.ts";
import { JSON_BYTES_MAX, readText } from "../system/text-file.ts";
import { CLUSTER_FOLDER, isAlive, readState } from "./state.ts";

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
		if (!statSync(path, { throwIfNoEntry: false })?.isFile()) return "";
		// A wrong encoding must not switch the cluster either. The command that needs the manifest refuses it.
		return readLimited(path, JSON_BYTES_MAX, "a manifest").toString().replaceAll("\0", "");
	} catch {
		return "";
	}
}

/** It goes by the names of included files, so a misplaced comma or a missing node_modules does not switch the cluster. */
export function profileOf(manifest: string, seen = new Set<string>()): ProfileName | undefined {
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

/** @returns the cluster.env in this folder, or above it in its project, if it names real boards */
export function adoptedAround(folder: string): string | undefined {
	const path = join(folder, "cluster.env");
	if (/^\s*(export )?BALSA_CLUSTER=/m.test(textOf(path))) return path;
	try {
		const parent = join(folder, "..");
		return resolve(parent) === resolve(folder) || !projectAround(parent) ? undefined : adoptedAround(parent);
	} catch {
		// The working directory has been removed.
		return undefined;
	}
}

/** @returns true if a cluster has been started in this folder */
export function hasCluster(folder: string): boolean {
	return existsSync(join(folder, "identity.json"));
}

/** The file that names the folder and the launcher of the project's last `balsa start --folder`. */
function notePath(project: Project): string {
	return `${project.folder}-elsewhere.json`;
}

/** Lets the commands in a project find the cluster that this process runs in another folder. */
export function noteElsewhere(project: Project, folder: string): void {
	try {
		mkdirSync(dirname(project.folder), { recursive: true });
		writeFileSync(notePath(project), JSON.stringify({ folder: resolve(folder), pid: process.pid }));
	} catch {
		// A project that cannot be written is a reason to give --folder. BALSA_STATE still finds the cluster.
	}
}

/** @returns the process id of the launcher that runs a cluster in this folder; 0 if there is none */
function launcherIn(folder: string): number {
	const pid = readState(folder)?.pid ?? 0;
	return pid > 0 && isAlive(pid) ? pid : 0;
}

/** @returns the noted folder, while the launcher that has noted it runs. A later one may belong to another project */
function runningElsewhere(project: Project): string | undefined {
	try {
		const { folder, pid } = JSON.parse(readText(notePath(project), "a note"));
		return launcherIn(folder) === pid ? folder : undefined;
	} catch {
		return undefined;
	}
}

/**
 * @returns the folder of the cluster that a command means: that of the project around it, once that has been started.
 * While that cluster is off, it is the one that was started in the project with `--folder`
 */
export function currentFolder(): string {
	try {
		const project = projectAround(".");
		if (project === undefined) return CLUSTER_FOLDER;
		const usual = hasCluster(project.folder) ? project.folder : CLUSTER_FOLDER;
		return launcherIn(usual) > 0 ? usual : (runningElsewhere(project) ?? usual);
	} catch {
		// The working directory has been removed.
		return CLUSTER_FOLDER;
	}
}
