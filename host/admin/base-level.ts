/** What the commands do about a cluster that has not yet raised itself to the base level (core/level.ts). */
import { BASE_LEVEL } from "../../core/level";
import type { BalsaClient } from "../../platform/node/client/client";
import type { Membership } from "../../platform/node/client/membership";
import { CommandFailure } from "../terminal/exit";
import { Administration } from "./administration";

const INCOMPLETE =
	"The update is not complete: start and update each member, or remove one that is dead (docs/update.md)";

export function isBelowBase(membership: Membership | undefined): boolean {
	return membership !== undefined && membership.configuration.level < BASE_LEVEL;
}

/** @returns the line of `balsa status` about such a cluster, or none */
export async function updateNotes(client: Pick<BalsaClient, "members">): Promise<string[]> {
	return isBelowBase((await client.members()).membership) ? [INCOMPLETE] : [];
}

/**
 * Raises the cluster before its first board gets an image. Below the base level, boards of the previous release misread
 * the reports of updated ones, and post alarms twice or end them falsely.
 * @returns why that has failed, or undefined
 */
export async function raiseToBase(client: BalsaClient, timeoutMs: number): Promise<CommandFailure | undefined> {
	try {
		await new Administration(client, { timeoutMs, stage: () => {} }).set({ level: BASE_LEVEL });
		return undefined;
	} catch (error) {
		if (error instanceof CommandFailure) return error;
		throw error;
	}
}
