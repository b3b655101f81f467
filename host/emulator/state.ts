/** The state file: describes the running cluster to the `balsa` command. */
import { closeSync, constants, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterId } from "../../platform/node/drivers/cluster-id.ts";
import { openLocked } from "../../platform/node/files/locked-file.ts";
import { DATA, IS_INSTALLED } from "../paths.ts";
import { readJson } from "../system/text-file.ts";

/**
 * running; paused: its process is stopped but its clock continues; frozen: its machine and clock are stopped; off;
 * host: a process of the host has its place.
 */
export type MemberState = "running" | "paused" | "frozen" | "off" | "host";

export interface MemberRecord {
	readonly id: number;
	/** The incarnation with which its flash was formatted last. */
	incarnation: number;
	/** Address at which a process of the host reaches the member. */
	readonly address: string;
	readonly port: number;
	/** Address at which the boards reach the member. */
	readonly virtualAddress: string;
	state: MemberState;
	/** Process id of its QEMU, or 0. */
	pid: number;
	/** Number of times that its QEMU ended by itself and was started again. */
	deaths: number;
	readonly flash: string;
	readonly log: string;
}

export interface ClusterState extends ClusterId {
	/** Process id of the launcher. */
	readonly pid: number;
	/** Path of its control socket. */
	readonly control: string;
	/** The launcher's folder of sockets. */
	readonly folder: string;
	/** File with the cluster's key, if it has one. */
	readonly secretFile?: string;
	readonly members: readonly MemberRecord[];
}

/** The folder with everything that a local cluster stores, unless it belongs to a project (project.ts). */
export const CLUSTER_FOLDER = join(DATA, "cluster");
/** What a person types to start it. */
export const START = IS_INSTALLED ? "`balsa start`" : "`npm start`";

/**
 * Locks a cluster's folder for this process: only one launcher or recovery may use it at a time.
 * @returns a function that releases the lock
 * @throws Refusal LOCKED
 */
export function lockFolder(folder: string): () => void {
	const advice = `a cluster runs there, end it first (Ctrl-C of ${START})`;
	const file = openLocked(join(folder, "lock"), constants.O_RDWR | constants.O_CREAT, advice);
	return () => closeSync(file);
}

/** @returns false if no process has this id */
export function isAlive(pid: number): boolean {
	try {
		process.kill(pid, 0);
		return true;
	} catch (error) {
		// A process of another user.
		return (error as NodeJS.ErrnoException).code === "EPERM";
	}
}

export function statePath(folder: string): string {
	return join(folder, "state.json");
}

/** Replaces the file in one step, so that no reader sees half of it. */
export function writeState(folder: string, state: ClusterState): void {
	const path = statePath(folder);
	writeFileSync(`${path}.new`, `${JSON.stringify(state, undefined, "\t")}\n`);
	renameSync(`${path}.new`, path);
}

/** @returns undefined if there is no state file, or an incomplete one */
export function readState(folder: string): ClusterState | undefined {
	try {
		return readJson<ClusterState>(statePath(folder), "a state file") ?? undefined;
	} catch {
		return undefined;
	}
}

export function removeState(folder: string): void {
	rmSync(statePath(folder), { force: true });
}
