/**
 * The consoles of emulated boards. These boards have addresses of the switch's network, which may be somebody else's in the
 * computer's own. So commands reach them only through the ports of their launcher.
 */
import { realpathSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { localStatePath } from "../../../connect/target.ts";
import { type ClusterState, isAlive, type MemberRecord, readState } from "../../../emulator/state.ts";
import { consolePath } from "../../../emulator/terminal.ts";
import { usage } from "../../../terminal/exit.ts";

export interface Rehearsal {
	/** Of the local cluster. */
	readonly folder: string;
	readonly state: ClusterState;
	/** In the order of the ports. */
	readonly boards: readonly MemberRecord[];
}

function isSameFile(path: string, other: string): boolean {
	try {
		return realpathSync(path) === realpathSync(other);
	} catch {
		return false;
	}
}

/** @returns undefined for real boards @throws CommandFailure if only some of the ports are those of one local cluster */
export function rehearsalAt(ports: readonly string[]): Rehearsal | undefined {
	for (const folder of [...ports.map((port) => resolve(port, "../..")), resolve(dirname(localStatePath()))]) {
		const state = readState(folder);
		if (!Array.isArray(state?.members) || !isAlive(state.pid)) continue;
		const members: readonly MemberRecord[] = state.members;
		const boardAt = (port: string) => members.find(({ id }) => isSameFile(port, consolePath(folder, id)));
		const boards = ports.flatMap((port) => boardAt(port) ?? []);
		if (boards.length === ports.length) return { folder, state, boards };
		if (boards.length > 0)
			throw usage(
				`${ports.find((port) => !boardAt(port))} is not the console of a running board in ${folder}. Emulated boards form a cluster only with each other`,
			);
	}
	return undefined;
}

/** @param ids what the boards are to become @throws CommandFailure */
export function checkIds({ boards }: Rehearsal, ids: readonly number[]): void {
	const at = boards.findIndex(({ id }, at) => id !== ids[at]);
	if (at >= 0)
		throw usage(
			`the emulated board ${boards[at].id} can be only member ${boards[at].id}, not ${ids[at]}. For a new cluster, name the consoles in their order, beginning with 1`,
		);
}
