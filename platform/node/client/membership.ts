/** The members as the leader reports them, and edits of them that make the next configuration. */
import type { MembersPage } from "../../../core/client/administration.ts";
import {
	Configuration,
	isVoting,
	isWitness,
	ROLE_LEARNER,
	ROLE_NONE,
	ROLE_VOTER,
	ROLE_WITNESS,
	ROLE_WITNESS_LEARNER,
} from "../../../core/configuration.ts";

/** Most members of a cluster, in any profile. */
export const MEMBERS_MAX = 15;

/** One incarnation of a node. */
export interface Incarnation {
	readonly id: number;
	readonly incarnation: number;
}

/** A node with its network address. */
export interface Place extends Incarnation {
	/** The IPv4 address at which other members reach it, as an unsigned number. */
	readonly address: number;
	/** Its UDP port. */
	readonly port: number;
}

export interface Newcomer extends Place {
	/** True for a node that was formatted to keep no state. */
	readonly isWitness: boolean;
}

export interface MemberRow extends Place {
	/** Role in the configuration, or in the new half of a joint one. ROLE_NONE for a member that leaves. */
	readonly role: number;
	/** Role in the old half of a joint configuration, else ROLE_NONE. */
	readonly outgoingRole: number;
	/** Members with a higher priority are preferred as leaders. 0 by default. */
	readonly priority?: number;
	/** The index of the last entry that the member is known to have (Raft's matchIndex). */
	readonly match: number;
}

const ROLE_NAMES: { readonly [role: number]: string } = Object.freeze({
	[ROLE_NONE]: "-",
	[ROLE_VOTER]: "voter",
	[ROLE_LEARNER]: "learner",
	[ROLE_WITNESS]: "witness",
	[ROLE_WITNESS_LEARNER]: "witness learner",
});

/** @returns the word that people see for a role in the configuration */
export function memberRoleName(role: number): string {
	return ROLE_NAMES[role] ?? `role ${role}`;
}

/** @returns the role in which a newcomer catches up */
export function learnerRole({ isWitness }: Newcomer): number {
	return isWitness ? ROLE_WITNESS_LEARNER : ROLE_LEARNER;
}

/** @returns the role of a learner once it votes */
export function votingRole(role: number): number {
	return isWitness(role) ? ROLE_WITNESS : ROLE_VOTER;
}

/** @returns id and incarnation, for example `6.1` */
export function incarnationName({ id, incarnation }: Incarnation): string {
	return `${id}.${incarnation}`;
}

/** Changes the members, whose keys are from `incarnationName`, and the cluster's settings in `numbers`. */
export type Edit = (next: Map<string, MemberRow>, numbers: Configuration) => void;

export class Membership {
	readonly rows: readonly MemberRow[];
	readonly configuration: Configuration;
	readonly commitIndex: number;
	readonly lastIndex: number;
	/** Id of the leader that reported the members. */
	readonly leader: number;
	/** That leader's term. */
	readonly term: number;

	constructor(page: MembersPage, leader: number, term: number) {
		this.configuration = page.configuration;
		this.commitIndex = page.commitIndex;
		this.lastIndex = page.lastIndex;
		this.leader = leader;
		this.term = term;
		const { addresses, count, ids, incarnations, outgoingRoles, ports, priorities, roles } = page.configuration;
		this.rows = Array.from({ length: count }, (_, index) => ({
			id: ids[index],
			incarnation: incarnations[index],
			role: roles[index],
			outgoingRole: outgoingRoles[index],
			address: addresses[index],
			port: ports[index],
			priority: priorities[index],
			match: page.matches[index],
		}));
	}

	/** @returns true when no change is under way: the configuration is committed and not joint */
	isSettled(): boolean {
		return this.commitIndex >= this.configuration.index && !this.configuration.isJoint();
	}

	find({ id, incarnation }: Incarnation): MemberRow | undefined {
		return this.rows.find((row) => row.id === id && row.incarnation === incarnation);
	}

	/** @returns all incarnations of a member, the earliest first */
	incarnationsOf(id: number): readonly MemberRow[] {
		return this.rows.filter((row) => row.id === id);
	}

	/** @returns true if this is the leader. If the leader's id has two incarnations, the one that votes leads */
	leads(member: Incarnation): boolean {
		const row = this.find(member);
		return row !== undefined && this.leader === member.id && (isVoting(row.role) || isVoting(row.outgoingRole));
	}

	/**
	 * Edits the members.
	 * @returns the configuration to send back to the leader as a change of this one
	 */
	wish(edit: Edit): Configuration {
		const rows = new Map(this.rows.filter((row) => row.role !== ROLE_NONE).map((row) => [incarnationName(row), row]));
		const next = new Configuration(MEMBERS_MAX + 1);
		next.copyNumbers(this.configuration);
		next.index = this.configuration.index;
		edit(rows, next);
		const sorted = [...rows.values()].sort((one, other) => one.id - other.id || one.incarnation - other.incarnation);
		for (const { address, id, incarnation, port, priority, role } of sorted)
			next.add(id, incarnation, role, address, port, ROLE_NONE, priority ?? 0);
		return next;
	}
}
