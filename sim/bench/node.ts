/** A whole node without the simulator around it, for benchmarks and tests that give it its turns themselves. */
import { Command, REGISTER } from "../../core/command.ts";
import { Configuration, ROLE_VOTER } from "../../core/configuration.ts";
import type { Secrets } from "../../core/journal/secret.ts";
import type { Limits } from "../../core/limits.ts";
import { OPENING_BYTES, writeOpening } from "../../core/opening.ts";
import type { Flash } from "../../core/ports.ts";
import { formatNode } from "../../core/replica/format.ts";
import type { Member } from "../../core/replica/member.ts";
import type { NodePorts } from "../../core/replica/node-ports.ts";
import { Replica } from "../../core/replica/replica.ts";
import { STAYING_BUILD } from "../world/builds.ts";

export const CLUSTER = Object.freeze({ clusterHigh: 1, clusterLow: 2, incarnation: 1 });

interface Founding extends Partial<Pick<Configuration, "level" | "stallMs">> {
	/** Of the members with the ids 1, 2 and so on, which are also their addresses. By default, there is one voter. */
	readonly roles?: readonly number[];
	readonly secrets?: Secrets;
}

/** Formats a flash for the member `id` of a new cluster. */
export function formatted<Chip extends Flash>(flash: Chip, limits: Limits, founding: Founding = {}, id = 1): Chip {
	const { roles = [ROLE_VOTER], secrets, ...settings } = founding;
	const configuration = Object.assign(new Configuration(limits.members), settings);
	for (let at = 0; at < roles.length; at++) configuration.add(at + 1, 1, roles[at], at + 1, 1);
	formatNode(flash, limits, { ...CLUSTER, id }, configuration, 0, secrets);
	return flash;
}

/** @returns all ports of a node. Those that are not given do nothing */
export function portsWith(flash: Flash, given: Partial<NodePorts> = {}): NodePorts {
	return {
		network: { sourceAddress: 0, sourcePort: 0, receive: () => 0, send: () => undefined },
		flash,
		clock: { milliseconds: () => 0 },
		entropy: { random32: () => 1 },
		trace: { event: () => undefined },
		gauges: { gauge: () => 0 },
		...given,
	};
}

export class BenchNode<Chip extends Flash = Flash> {
	replica!: Replica;
	/** The node's time, unless it was given a clock. */
	nowMs = 0;
	readonly flash: Chip;
	/** Has the session, the nonce and the number for the next `offer`. */
	readonly command = Object.assign(new Command(), { nonceHigh: 1, nonceLow: 1 });
	private readonly bytes: Uint8Array;
	private readonly limits: Limits;
	private readonly ports: NodePorts;
	private openingBytes = 0;

	/** The node is off until `start`. */
	constructor(flash: Chip, limits: Limits, ports: Partial<NodePorts> = {}) {
		this.flash = flash;
		this.limits = limits;
		this.bytes = new Uint8Array(limits.commandBytes);
		this.ports = portsWith(flash, { clock: { milliseconds: () => this.nowMs }, ...ports });
	}

	/** @param Kind `LsmReplica` for a profile that keeps its keys on flash */
	start(Kind = Replica): this {
		this.replica = new Kind(this.ports, this.limits, undefined, STAYING_BUILD);
		return this;
	}

	get member(): Member {
		const { member, journalStatus } = this.replica;
		if (member === null) throw new Error(`the node does not run: status ${journalStatus}`);
		return member;
	}

	/** True until the node has committed and applied its whole log. */
	get isBehind(): boolean {
		const { raft } = this.member;
		return raft.commitIndex === 0 || raft.appliedIndex < raft.log.lastIndex;
	}

	/**
	 * Proposes the next command of the session. REGISTER begins a new session.
	 * @returns as `Replica.propose`
	 */
	offer(operation: number, key?: Uint8Array, value?: Uint8Array): number {
		const { bytes, command } = this;
		command.operation = operation;
		command.keyLength = key?.length ?? 0;
		command.valueLength = value?.length ?? 0;
		command.sequence++;
		const length = command.write(bytes, this.openingBytes, bytes.length, key ?? bytes, value ?? bytes);
		const call = this.replica.propose(bytes, 0, length);
		if (call < 0) command.sequence--;
		else if (operation === REGISTER) this.useSession(this.member.raft.log.lastIndex);
		else this.openingBytes = 0;
		return call;
	}

	/** As `offer`, but a refusal is an error. */
	propose(operation: number, key?: Uint8Array, value?: Uint8Array): number {
		const call = this.offer(operation, key, value);
		if (call < 0) throw new Error(`a command was refused for reason ${-call}`);
		return call;
	}

	/** @param sequence of the session's last command */
	useSession(id: number, sequence = 0): void {
		this.command.session = id;
		this.command.sequence = sequence;
	}

	/** Lets the next command open a session of its own, as `balsa put` does. */
	openSession(nonce: number): void {
		this.useSession(this.member.raft.appliedIndex);
		writeOpening(this.bytes, 2, nonce);
		this.openingBytes = OPENING_BYTES;
	}

	/** Gives turns to a node that is a majority alone, until it leads. */
	lead(): void {
		for (; this.isBehind; this.nowMs += 100) {
			if (this.nowMs > 600_000) throw new Error("the node does not lead");
			this.replica.turn();
		}
	}

	/** Gives turns to a leader that is a majority alone, until it has nothing left to do. */
	settle(): void {
		while (this.replica.turn() === 0 || this.isBehind);
	}
}
