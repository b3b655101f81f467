/**
 * A voter that is a majority alone, a learner, and a client, for the worst cases of a boot and of a turn. The same rig ages
 * a flash on the host (aging.ts), and counts instructions on the board (bounds.ts).
 */
import { Call } from "../../core/client/call.ts";
import { Datagrams } from "../../core/client/datagrams.ts";
import { Session } from "../../core/client/session.ts";
import { type Command, REGISTER } from "../../core/command.ts";
import { STARTING } from "../../core/journal/status.ts";
import { DATAGRAM_BYTES, type Limits } from "../../core/limits.ts";
import type { Cipher, Flash } from "../../core/ports.ts";
import { DONE } from "../../core/reasons.ts";
import { LsmReplica } from "../../core/replica/lsm/replica.ts";
import { RESPONSE_REASON } from "../../core/wire/client-messages.ts";
import { BenchNetwork } from "./cluster.ts";
import { BenchNode, CLUSTER } from "./node.ts";

export const KEY_BYTES = 9;
/** A prime: the keys are written in an order that is not their own. */
export const STRIDE = 5003;
const REQUEST_BYTES = 128;
/** More turns than any wait takes. */
const TURNS_MAX = 200_000;

/** @returns the key with a number */
export function keyOf(number: number): Uint8Array {
	const key = new Uint8Array(KEY_BYTES);
	for (let at = KEY_BYTES - 1, rest = number; at >= 0; at--, rest = Math.floor(rest / 10)) key[at] = 48 + (rest % 10);
	return key;
}

/** @returns the key of the put with a number, among all keys of a full store */
export function scatteredKey(put: number, limits: Limits): Uint8Array {
	return keyOf((put * STRIDE) % limits.keys);
}

/** @returns the longest value that each key of a full store can have */
export function fullValue({ keys, liveBytes }: Limits): Uint8Array {
	return new Uint8Array(Math.floor((liveBytes * 15) / 16 / keys) - KEY_BYTES - 3);
}

export class RigNode extends BenchNode {
	/** What the meter has counted for all turns, and for the longest one. The constructor counts as a turn. */
	total = 0;
	longest = 0;
	private readonly meter: () => number;

	constructor(rig: Rig, id: number, flash: Flash, meter: () => number) {
		super(flash, rig.limits, {
			network: rig.networks[id - 1],
			clock: { milliseconds: () => rig.nowMs },
			entropy: { random32: () => Math.imul(++rig.draws, 0x9e3779b1) >>> 0 },
			trace: { event: () => undefined, memory: (bytes: number) => new ArrayBuffer(bytes) },
			cipher: rig.cipher,
			startsInSlices: true,
		});
		this.meter = meter;
		const start = meter();
		this.start(LsmReplica);
		this.count(start);
		while (this.replica.journalStatus === STARTING) this.turn();
	}

	/** @returns as `Replica.turn` */
	turn(): number {
		const start = this.meter();
		const idleMs = this.replica.turn();
		this.count(start);
		return idleMs;
	}

	private count(start: number): void {
		const counted = this.meter() - start;
		this.total += counted;
		if (counted > this.longest) this.longest = counted;
	}

	/** @returns the longest turn since the last call */
	takeLongest(): number {
		const { longest } = this;
		this.longest = 0;
		return longest;
	}
}

export class Rig {
	nowMs = 0;
	draws = 0;
	/** Of the voter, the learner and the client. */
	readonly networks: BenchNetwork[] = [];
	readonly limits: Limits;
	readonly cipher: Cipher;
	readonly voter: RigNode;
	/** Until it is set, the learner hears nothing. */
	learner: RigNode | null = null;
	/** Called after each round of turns. */
	onTurn: (() => void) | null = null;
	/** True if `run` waits for no answer. Then the voter always has as many commands as it takes, as from many clients. */
	isSaturated = false;
	readonly command: Command;
	/** The client's next request. */
	readonly call = new Call(REQUEST_BYTES);
	private readonly datagrams = new Datagrams(CLUSTER.clusterHigh, CLUSTER.clusterLow, 3, 4, REQUEST_BYTES);
	private readonly bytes = new Uint8Array(DATAGRAM_BYTES);
	private readonly meter: () => number;
	private waiting = 0;
	private openings = 0;

	/** Starts the voter. @param meter counts work, such as instructions */
	constructor(limits: Limits, cipher: Cipher, flash: Flash, meter: () => number) {
		this.limits = limits;
		this.cipher = cipher;
		this.meter = meter;
		for (let id = 1; id <= 3; id++) this.networks.push(new BenchNetwork(id, this.networks));
		this.voter = new RigNode(this, 1, flash, meter);
		this.command = this.voter.command;
		this.voter.replica.application = {
			answered: (_call, reason) => {
				if (reason !== DONE) throw new Error(`a command failed for reason ${reason}`);
				this.waiting--;
			},
		};
	}

	/** Gives the nodes turns until something is so. */
	until(isSo: () => boolean): void {
		const { networks } = this;
		for (let turns = 0; !isSo(); turns++) {
			if (turns > TURNS_MAX) throw new Error("the rig waits in vain");
			const idleMs = Math.min(this.voter.turn(), this.learner?.turn() ?? Infinity);
			if (this.learner === null) networks[1].count = 0;
			this.onTurn?.();
			this.nowMs += networks[0].count > 0 ? 1 : Math.max(idleMs, 1);
		}
	}

	startLearner(flash: Flash): RigNode {
		this.learner = new RigNode(this, 2, flash, this.meter);
		return this.learner;
	}

	/**
	 * Waits until the voter leads and has applied its log, or until the learner has applied its own. The learner does that
	 * alone, as if a heartbeat had committed all of it: the voter might send it a snapshot instead.
	 */
	applyLog(node = this.voter): void {
		const { raft } = node.member;
		const { lastIndex } = raft.log;
		if (node === this.voter) return this.until(() => raft.appliedIndex > lastIndex);
		for (raft.commitIndex = lastIndex; raft.appliedIndex < lastIndex; this.onTurn?.()) node.turn();
	}

	/** Opens the session of the commands. */
	register(): void {
		this.command.nonceLow = this.voter.member.raft.appliedIndex;
		this.run(REGISTER);
	}

	/** As `run`, in a new session that the same entry opens and nobody closes. */
	runOnce(operation: number, key: Uint8Array, value: Uint8Array): void {
		this.voter.openSession(++this.openings);
		this.run(operation, key, value);
	}

	/** Commits a command, in a record of its own unless the voter is saturated. */
	run(operation: number, key?: Uint8Array, value?: Uint8Array): void {
		this.until(() => this.voter.offer(operation, key, value) >= 0);
		this.waiting++;
		if (!this.isSaturated) this.until(() => this.waiting === 0);
	}

	/** Sends `call` to the voter, and waits for its answer. The cluster must have no key. */
	ask(): void {
		const { bytes, call, datagrams } = this;
		const network = this.networks[2];
		call.request++;
		network.send(1, 1, datagrams.datagram, datagrams.write(call, new Session(4), 0, 1, 0));
		this.until(() => network.count > 0);
		const kind = datagrams.read(bytes, network.receive(bytes));
		const reason = datagrams.response.fields[RESPONSE_REASON];
		if (kind < 0 || (call.firstLength > 0 && reason !== DONE)) throw new Error(`no answer, or reason ${reason}`);
	}
}
