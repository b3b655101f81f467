/**
 * Which configuration is in force: the latest one in the log, committed or not (Raft §6, pitfall 45). The node's slots,
 * voters and peers depend on it.
 *
 * The node remembers the latest configuration and the one before it. It never needs more (pitfalls 46, 47):
 *
 *   In any log, every configuration but the last is committed. A leader appends one only when the latest in its log is
 *   committed (`rules/change.ts`). A log that holds an entry of a leader also holds the leader's log before it (log
 *   matching). What is committed stays. So a truncation ("cut") never removes the second-to-last
 *   configuration:
 *
 *     … C3 … C4 …      cut at C4 or after C3: C3 is in force
 *       └ committed    cut at C3: a committed entry would contradict a leader
 *
 * A third configuration, `change.settled`, is kept only to survive forged entries, which no real leader has sent
 * (`cutConfiguration`).
 */
import { assert } from "../../assert.ts";
import type { Configuration } from "../../configuration.ts";
import { NOBODY } from "../../configuration.ts";
import { ENTRY_CONFIGURATION, ENTRY_HEADER_BYTES, entryLength } from "../../entry.ts";
import { EVENT_CONFIGURATION, EVENT_CONFIGURATION_CUT } from "../../events.ts";
import { LEVELS_AHEAD, speaks } from "../data/levels.ts";
import { FOLLOWER } from "../data/role.ts";
import type { RaftState } from "../state.ts";
import { freeUnusedSlots, isMemberAt, setPeers } from "./peers.ts";
import { priorityDelayOf } from "./successors.ts";
import { restartElectionTimer } from "./timers.ts";

/**
 * Brings the configurations among newly appended entries into force, in order.
 * @param firstIndex of the new entries
 * @returns false if the node cannot use one of the configurations. The log is then truncated: before all new entries if
 * the configuration is invalid, or before that configuration if there are too few peer slots
 */
export function takeConfigurations(node: RaftState, firstIndex: number): boolean {
	const { log } = node;
	const { lastIndex } = log;
	for (let index = log.firstConfiguration; index <= lastIndex; index++) {
		if (checkConfigurationEntry(node, index)) continue;
		log.truncate(firstIndex);
		return false;
	}
	for (let index = log.firstConfiguration; index <= lastIndex; index++) {
		const isOne = log.bytes[log.startOf(index)] === ENTRY_CONFIGURATION;
		if (!isOne || !checkConfigurationEntry(node, index)) continue;
		if (!hasSlotsFor(node, node.change.draft)) {
			log.truncate(index);
			return false;
		}
		activateConfiguration(node, node.change.draft);
	}
	return true;
}

/** @returns true if there is a peer slot for each member of `next`, besides the nodes that must keep their slots */
function hasSlotsFor(node: RaftState, next: Configuration): boolean {
	const { configuration, slots, self } = node;
	let taken = next.count;
	for (let slot = 0; slot < slots.count; slot++) {
		if (slots.ids[slot] === 0 || next.slotOfIncarnation(slots.ids[slot], slots.incarnations[slot]) !== NOBODY) continue;
		if (slot === self || slot === slots.unknownPeer || slot === node.leader || isMemberAt(configuration, slot)) taken++;
	}
	return taken <= slots.ids.length;
}

/**
 * Reads the entry at `index` into `change.draft` if it is a configuration.
 * @returns false if it is a configuration that this node cannot use
 */
function checkConfigurationEntry(node: RaftState, index: number): boolean {
	const { bytes } = node.log;
	const at = node.log.startOf(index);
	if (bytes[at] !== ENTRY_CONFIGURATION) return true;
	return decodeConfiguration(node, index, bytes, at + ENTRY_HEADER_BYTES, entryLength(bytes, at));
}

/**
 * Reads the configuration that `bytes[offset, +length)` holds into `change.draft`.
 * @param index of its entry
 * @returns false if it is not a configuration that this node can use
 */
function decodeConfiguration(
	node: RaftState,
	index: number,
	bytes: Uint8Array,
	offset: number,
	length: number,
): boolean {
	const { draft, encoding } = node.change;
	if (!encoding.read(bytes, offset, length, draft)) return false;
	if (draft.index !== index || draft.level > node.build.highest + LEVELS_AHEAD) return false;
	return draft.isSound() && !changesOwnKind(node, draft);
}

/**
 * Brings into force the configuration at `index`, whose payload is `bytes[offset, +length)`.
 * @returns false if this node cannot use it. If it is too new or too large for this build, the node stops
 */
export function takeConfiguration(
	node: RaftState,
	index: number,
	bytes: Uint8Array,
	offset: number,
	length: number,
): boolean {
	if (!decodeConfiguration(node, index, bytes, offset, length)) return false;
	activateConfiguration(node, node.change.draft);
	return true;
}

/**
 * True if a configuration has this node as a witness and it is not one, or the reverse. The node refuses it: otherwise
 * others could later ask this node for commands that a witness is never sent. It stays outside until another
 * configuration comes.
 */
function changesOwnKind(node: RaftState, next: Configuration): boolean {
	const row = next.slotOfIncarnation(node.slots.ids[node.self], node.slots.incarnations[node.self]);
	return row !== NOBODY && next.isWitnessAt(row) !== node.isWitness;
}

/**
 * Brings into force the configuration that is now the latest in the log.
 * @param next members in ascending order from slot 0 on
 */
export function activateConfiguration(node: RaftState, next: Configuration): void {
	assert(next.index > node.configuration.index, "configurations do not follow one another");
	// Also keep the last configuration that is known to be committed: see `cutConfiguration`.
	if (node.configuration.index <= node.commitIndex) copyInOrder(node.configuration, node.change.settled);
	node.previous.copyFrom(node.configuration);
	freeUnusedSlots(node, next);
	applyMembers(node, next);
}

/** The log was truncated from `index` on: brings the latest configuration before that into force. */
export function cutConfiguration(node: RaftState, index: number): void {
	if (node.configuration.index < index) return;
	const isSecond = node.previous.index >= index;
	const { settled } = node.change;
	node.trace.event(
		EVENT_CONFIGURATION_CUT,
		node.configuration.index,
		isSecond ? settled.index : node.previous.index,
		0,
	);
	if (isSecond) {
		// Two configurations are truncated, so they cannot both have come from real leaders: a leader appends a
		// configuration only when the previous one is committed.
		node.configuration.clear();
		node.previous.clear();
		freeUnusedSlots(node, settled);
		applyMembers(node, settled);
		node.previous.copyFrom(node.configuration);
		return;
	}
	node.configuration.copyFrom(node.previous);
	freeUnusedSlots(node, node.configuration);
	refreshMembership(node);
	traceConfiguration(node);
}

/**
 * Adopts the configuration of a snapshot that has replaced the log, or its beginning. A configuration in the part of
 * the log that is kept stays in force. Any other is forgotten, even one of a higher index: it was in a log that
 * contradicts committed entries (pitfall 49).
 * @param keepsLog true if the log continues after the snapshot's last entry
 */
export function replaceConfiguration(node: RaftState, snapshot: Configuration, index: number, keepsLog: boolean): void {
	if (keepsLog && node.configuration.index > index) return;
	assert(snapshot.index <= index, "a snapshot holds a configuration that is later than the snapshot");
	node.configuration.clear();
	node.previous.clear();
	freeUnusedSlots(node, snapshot);
	applyMembers(node, snapshot);
	node.previous.copyFrom(node.configuration);
}

/** Copies a configuration, with its members in ascending order from slot 0 on. */
function copyInOrder(from: Configuration, to: Configuration): void {
	const { addresses, ids, incarnations, outgoingRoles, ports, priorities, roles } = from;
	to.clear();
	for (let slot = from.slotAfter(NOBODY); slot !== NOBODY; slot = from.slotAfter(slot))
		to.add(
			ids[slot],
			incarnations[slot],
			roles[slot],
			addresses[slot],
			ports[slot],
			outgoingRoles[slot],
			priorities[slot],
		);
	to.copyNumbers(from);
	to.index = from.index;
}

/** Brings a configuration into force. Known members keep their slots, and new ones get free slots. */
function applyMembers(node: RaftState, next: Configuration): void {
	const { configuration, slots } = node;
	assert(next.isSound(), "a configuration's numbers do not go together");
	// The node stops here before it writes anything of the new level, so a build that speaks the level can continue.
	assert(speaks(node.build, next.level), "a configuration is of a level that this build does not speak");
	configuration.clear();
	for (let row = 0; row < next.count; row++) {
		const id = next.ids[row];
		const incarnation = next.incarnations[row];
		let slot = slots.find(id, incarnation);
		if (slot === NOBODY) slot = slots.assign(id, incarnation);
		assert(slot !== NOBODY, "more members than the limit");
		// The unknown peer is a member now.
		if (slots.unknownPeer === slot) slots.unknownPeer = NOBODY;
		const { roles, outgoingRoles, addresses, ports, priorities } = next;
		configuration.set(
			slot,
			id,
			incarnation,
			roles[row],
			addresses[row],
			ports[row],
			outgoingRoles[row],
			priorities[row],
		);
	}
	configuration.index = next.index;
	configuration.copyNumbers(next);
	refreshMembership(node);
	traceConfiguration(node);
}

/** Updates everything that depends on the configuration in force. */
export function refreshMembership(node: RaftState): void {
	const { configuration } = node;
	node.voters.take(configuration);
	node.isBlank = configuration.isBlank();
	node.priorityDelayMs = priorityDelayOf(node);
	// The timeout of a follower depends on the members.
	if (node.role === FOLLOWER && node.leader !== NOBODY && !node.isQuiesced) restartElectionTimer(node);
	node.transfer.failedHandOvers = 0;
	node.slots.changed = true;
	setPeers(node);
}

function traceConfiguration(node: RaftState): void {
	const { configuration } = node;
	node.trace.event(EVENT_CONFIGURATION, configuration.index, configuration.voters(), configuration.isJoint() ? 1 : 0);
}
