/**
 * This board's copy of a state machine of one's own, as a program may see it: always whole, and never older than a state
 * that the program has seen. The first copy after a boot has every command that had finished before that boot.
 *
 * The node loads a snapshot over several turns, and the program's timers run between them. So the program gets a buffer of
 * its own. A node whose state was wrong replaces it at the same index, and the copy follows.
 */
import { compare, copy } from "../../core/bytes.ts";
import { DONE } from "../../core/reasons.ts";
import { DescribedMachine } from "../../core/replica/described-machine.ts";
import type { Member } from "../../core/replica/member.ts";
import type { Application } from "../../core/replica/node-ports.ts";
import type { Replica } from "../../core/replica/replica.ts";
import type { Calls } from "../access/call-queue.ts";
import type { Host } from "../access/host.ts";

const NONE = -1;

function isWhole({ raft, work }: Member): boolean {
	return !work.isMidway && !raft.isBlank && !raft.isWitness && raft.refusal.reason === DONE;
}

/** It is an activity of the runtime. */
export class MachineCopy implements Application {
	isOver = false;
	/** Counts the states that the copy has had. */
	changes = 0;
	/** Only with `defineMachine`, once the board is ready. */
	state: DataView | undefined = undefined;
	/** True if the node's own state is whole in this turn, and is that of the copy. */
	isCurrent = false;
	/** How many watches are open. */
	watches = 0;
	/** The node's revision and applied index when the copy was taken. */
	private revision = NONE;
	private index = 0;
	/** `DescribedMachine.loads` when the copy was last compared with the state. */
	private loads = 0;
	/** The revision that the first copy needs. It is NONE after a boot, and Infinity while the leader is asked. */
	private floor = NONE;
	/** The node's state machine, if it has a description. */
	private described: DescribedMachine | null = null;
	private bytes: Uint8Array | null = null;
	private readonly host: Host;
	private readonly calls: Calls;

	constructor(host: Host, calls: Calls) {
		this.host = host;
		this.calls = calls;
	}

	get isReady(): boolean {
		return this.revision !== NONE;
	}

	close(): void {
		this.isOver = true;
	}

	turn(): number {
		const { node } = this.host;
		const member = node?.member ?? null;
		// A read ends without an answer if the node loses its member.
		if (member === null && this.floor === Infinity) this.floor = NONE;
		if (node && member !== null && this.floor === NONE) this.ask(node);
		this.isCurrent = member !== null && isWhole(member) && this.hasCaughtUp(member);
		if (member !== null && this.isCurrent && this.differs(member)) this.refresh(member);
		if (this.described !== null) this.described.isWatched = this.isCurrent && this.watches > 0;
		return Infinity;
	}

	private hasCaughtUp({ machine, raft }: Member): boolean {
		if (this.isReady) return raft.appliedIndex >= this.index;
		return this.floor !== NONE && machine.revision >= this.floor;
	}

	private differs({ machine }: Member): boolean {
		const { bytes, described } = this;
		if (machine.revision !== this.revision) return true;
		if (bytes === null || described === null || described.loads === this.loads) return false;
		this.loads = described.loads;
		return compare(bytes, 0, bytes.length, described.bytes, 0, bytes.length) !== 0;
	}

	private ask(node: Replica): void {
		if (!this.calls.link.hasLeader) return;
		node.application = this;
		this.floor = Infinity;
		if (node.read() < 0) this.floor = NONE;
		else this.host.wake();
	}

	answered(_call: number, reason: number, revision: number): void {
		this.floor = reason === DONE ? revision : NONE;
	}

	private refresh({ machine, raft }: Member): void {
		if (!this.isReady && machine instanceof DescribedMachine) {
			this.described = machine;
			this.bytes = new Uint8Array(machine.bytes.length);
			this.state = new DataView(this.bytes.buffer);
		}
		const { bytes, described } = this;
		if (bytes !== null && described !== null) copy(bytes, 0, described.bytes, 0, bytes.length);
		this.revision = machine.revision;
		this.index = raft.appliedIndex;
		this.changes++;
	}
}
