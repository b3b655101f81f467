/**
 * Configurations in the exploration: one number holds all roles, with four bits for each node: its role, and its role
 * in the outgoing half of a joint configuration. A node has the same slot on every node, given by its id. Quorums are
 * defined here again, as simply as in the paper, because the core's own arithmetic is under test.
 */
import { assert } from "../../core/assert.ts";
import {
	Configuration,
	isVoting,
	NOBODY,
	ROLE_LEARNER,
	ROLE_NONE,
	ROLE_VOTER,
	ROLE_WITNESS,
} from "../../core/configuration.ts";
import { FIRST_LEVEL } from "../../core/raft/data/levels.ts";
import { ConfigurationCodec } from "../../core/wire/configuration.ts";

const ROLE_BITS = 2;
const NODE_BITS = 4;
const ROLE_MASK = 3;

const ROLES: { readonly [letter: string]: number } = Object.freeze({
	"-": ROLE_NONE,
	v: ROLE_VOTER,
	l: ROLE_LEARNER,
	w: ROLE_WITNESS,
});
const LETTERS = "-vlw";

/** @param text a letter for each slot: `v` for a voter, `l` for a learner, `-` for no member */
export function membersOfText(text: string): number {
	let members = 0;
	for (let slot = 0; slot < text.length; slot++) {
		const role = ROLES[text[slot]];
		if (role === undefined) throw new RangeError(`${text} is not a list of roles`);
		members |= role << (NODE_BITS * slot);
	}
	return members;
}

function roleAt(members: number, slot: number): number {
	return (members >>> (NODE_BITS * slot)) & ROLE_MASK;
}

function outgoingRoleAt(members: number, slot: number): number {
	return (members >>> (NODE_BITS * slot + ROLE_BITS)) & ROLE_MASK;
}

function isJoint(members: number): boolean {
	for (let rest = members; rest > 0; rest >>>= NODE_BITS) if (outgoingRoleAt(rest, 0) !== ROLE_NONE) return true;
	return false;
}

/** Text such as `vvl`, or `v-v from vvl` for a joint configuration. */
export function textOfMembers(members: number): string {
	let text = "";
	let from = "";
	for (let slot = 0; members >>> (NODE_BITS * slot) > 0; slot++) {
		text += LETTERS[roleAt(members, slot)];
		from += LETTERS[outgoingRoleAt(members, slot)];
	}
	return isJoint(members) ? `${text} from ${from}` : text;
}

/**
 * @returns true if more than half of the voters hold it, and in a joint configuration also of the outgoing half's
 * voters (Raft §6)
 */
export function isQuorumOf(members: number, slots: number, holds: (slot: number) => boolean): boolean {
	const halves = isJoint(members) ? [roleAt, outgoingRoleAt] : [roleAt];
	return halves.every((roleIn) => {
		let voters = 0;
		let held = 0;
		for (let slot = 0; slot < slots; slot++) {
			if (!isVoting(roleIn(members, slot))) continue;
			voters++;
			if (holds(slot)) held++;
		}
		return held * 2 > voters;
	});
}

/** @returns the roles in a configuration, without its index and its other settings */
export function membersOf(configuration: Configuration): number {
	let members = 0;
	for (let slot = configuration.slotAfter(NOBODY); slot !== NOBODY; slot = configuration.slotAfter(slot)) {
		const role = configuration.roles[slot] + (configuration.outgoingRoles[slot] << ROLE_BITS);
		members |= role << (NODE_BITS * (configuration.ids[slot] - 1));
	}
	return members;
}

/** @param configuration gets the members, in ascending order */
export function fillConfiguration(configuration: Configuration, members: number): void {
	configuration.clear();
	configuration.level = FIRST_LEVEL;
	for (let slot = 0; members >>> (NODE_BITS * slot) > 0; slot++) {
		const role = roleAt(members, slot);
		const outgoingRole = outgoingRoleAt(members, slot);
		if (role !== ROLE_NONE || outgoingRole !== ROLE_NONE) configuration.add(slot + 1, 1, role, 0, 0, outgoingRole);
	}
}

/** Payloads of configuration entries. */
export class MembersCodec {
	private readonly codec = new ConfigurationCodec();
	private readonly configuration: Configuration;

	constructor(nodes: number) {
		this.configuration = new Configuration(nodes);
	}

	/** @returns bytes written */
	write(members: number, index: number, target: Uint8Array, offset: number): number {
		fillConfiguration(this.configuration, members);
		this.configuration.index = index;
		const end = this.codec.write(target, offset, target.length, this.configuration);
		assert(end > 0, "no room for a configuration");
		return end - offset;
	}

	read(index: number, bytes: Uint8Array, offset: number, length: number): number {
		const isRead = this.codec.read(bytes, offset, length, this.configuration);
		assert(isRead && this.configuration.index === index, "an entry holds no configuration, or one with another index");
		return membersOf(this.configuration);
	}
}
