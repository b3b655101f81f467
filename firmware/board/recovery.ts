/**
 * Recovers by force on the board itself, for a cluster whose majority is gone for good (docs/recovery.md).
 *
 *   on the flash                                    in the settings   after a power cut
 *   the old member, and the new one's snapshot      nothing           the old member goes on
 *   that snapshot, and parts of either member       the new member    the next boot finishes the recovery
 *   the new member                                  nothing           the new member goes on
 */
import { NOBODY, ROLE_NONE } from "../../core/configuration.ts";
import type { Identity } from "../../core/journal/identity.ts";
import { statusName } from "../../core/journal/status.ts";
import type { Limits } from "../../core/limits.ts";
import type { Flash } from "../../core/ports.ts";
import type { Member } from "../../core/replica/member.ts";
import { finishRecovery, preparingRecovery, readingSurvivor } from "../../core/replica/recover.ts";
import type { Replica } from "../../core/replica/replica.ts";
import { between, type Slices } from "../../core/slices.ts";
import { heardLine } from "./heard.ts";
import { formatCluster } from "./identity.ts";
import { checkJournalVersion } from "./journal-owner.ts";
import type { Settings } from "./settings.ts";

/** @returns why this board must not be recovered by force, or "" */
export function objectionTo(member: Member | null): string {
	if (member === null) return "no node runs here: `show` says why";
	const { raft } = member;
	if (raft.isWitness || raft.isBlank) return "this node keeps no state of a cluster";
	if (raft.leader !== NOBODY)
		return `node ${raft.slots.ids[raft.leader]} leads, so a majority lives; if you doubt it, restart and look again`;
	if (raft.limits.treeSectors === undefined) return "";
	return "profile F is recovered on a computer: copy the partition with esptool, and use `balsa recover`";
}

/** @returns lines for the console: the content of the board, and what to try first */
export function survey(replica: Replica | null): string[] {
	const member = replica?.member ?? null;
	if (replica === null || member === null) return [objectionTo(null)];
	const { journal, raft, store } = member;
	const { ids, incarnations, roles } = raft.configuration;
	let members = "";
	for (let place = 0; place < ids.length; place++)
		if (roles[place] !== ROLE_NONE) members += ` ${ids[place]}.${incarnations[place]}`;
	const cluster = formatCluster(journal);
	const lines = [
		`member ${journal.id}.${journal.incarnation} of cluster ${cluster}`,
		`log to index ${raft.log.lastIndex} of term ${raft.log.lastTerm}; ${store.keys.count} keys at revision ${store.revision}`,
		`members${members}`,
		heardLine(replica),
	];
	const objection = objectionTo(member);
	if (objection !== "") return [...lines, objection];
	return [
		...lines,
		"First bring a majority of these members back: nothing is lost then.",
		"If it is gone for good: of all boards that are left, take the one with the highest last term,",
		"then the highest index. With a computer, copy its flash first: docs/recovery.md.",
		`Then: recover force ${cluster}`,
	];
}

/**
 * Makes the member in this flash the only member of a new cluster. Its node must not run.
 * @param identity that of the new member, with a new cluster id
 * @param mac this board's MAC, twelve digits
 */
export function* recoverByForce(
	settings: Settings,
	flash: Flash,
	limits: Limits,
	identity: Identity,
	mac: string,
): Slices<void> {
	const survivor = yield* between(0, 0.8, readingSurvivor(flash, limits, null));
	if (typeof survivor === "number") throw new Error(statusName(survivor));
	const snapshotSectors = yield* between(0.8, 1, preparingRecovery(survivor, limits, identity));
	settings.setRecovery({ identity, snapshotSectors });
	continueRecovery(settings, flash, limits, mac);
}

/** Finishes a recovery that a power cut has interrupted, if there is one. Call it before a node runs. */
export function continueRecovery(settings: Settings, flash: Flash, limits: Limits, mac: string): void {
	const { recovery } = settings;
	if (recovery === null) return;
	checkJournalVersion(flash);
	const { identity, snapshotSectors } = recovery;
	// If the flash does not hold the new member's snapshot, a person has written to it meanwhile. Then it does not change.
	if (finishRecovery(flash, limits, identity, snapshotSectors)) settings.bind(identity, mac);
	settings.setRecovery(null);
}
