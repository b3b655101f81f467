/**
 * A member of a cluster inside a Node.js process: the same replica as on boards, over a UDP socket and a flash file from
 * `balsa format`.
 *
 *   const member = await BalsaMember.open({ id: 4, data: "/var/lib/balsa", peers });
 *   await member.resign(); // before a planned end
 *   member.close();
 */
import { join } from "node:path";
import { performance } from "node:perf_hooks";
import { setTimeout as sleep } from "node:timers/promises";
import { NOBODY } from "../../../core/configuration.ts";
import type { MachineDescription } from "../../../core/define-machine.ts";
import { EVENT_STATE_SIZE } from "../../../core/events.ts";
import type { Identity } from "../../../core/journal/identity.ts";
import { statusName } from "../../../core/journal/status.ts";
import type { Network, Trace } from "../../../core/ports.ts";
import { LEADER } from "../../../core/raft/data/role.ts";
import { LsmReplica } from "../../../core/replica/lsm/replica.ts";
import type { Member } from "../../../core/replica/member.ts";
import type { NodePorts } from "../../../core/replica/node-ports.ts";
import type { Replica } from "../../../core/replica/replica.ts";
import type { StateMachine } from "../../../core/state-machine.ts";
import { eventText } from "../../../core/text/event-text.ts";
import { WORK_PER_TURN } from "../../../core/work.ts";
import { Alarm } from "../drivers/alarm.ts";
import { NODE_CIPHER } from "../drivers/cipher.ts";
import { NodeClock } from "../drivers/clock.ts";
import { type ClusterId, clusterIdText } from "../drivers/cluster-id.ts";
import { NodeEntropy } from "../drivers/entropy.ts";
import { NodeFlash } from "../drivers/flash.ts";
import { NodeGauges } from "../drivers/gauges.ts";
import { WARN } from "../drivers/names.ts";
import { type Endpoint, NodeNetwork } from "../drivers/network.ts";
import { Peers } from "../drivers/peers.ts";
import { Refusal } from "../refusal.ts";
import { adviceAbout } from "./later-format.ts";
import { profileOfFile } from "./profile.ts";

/** Node.js is at least so many times as fast as the engine of an ESP32. */
const SPEED = 100;

/** The options of `BalsaMember.open`. */
export interface MemberOptions {
	/** The id of this member, as given to `balsa format`. */
	readonly id: number;
	/** The members, this one included, by IPv4 address or host name. It listens at its own address. */
	readonly peers: readonly Endpoint[];
	/** Folder with the flash image `ID.flash`. */
	readonly data: string;
	/** When given, the flash must belong to this cluster. */
	readonly clusterId?: ClusterId;
	/** What the members replicate, in its state before the first command; by default the key-value store. */
	readonly machine?: MachineDescription | StateMachine;
	readonly trace?: Trace;
	/** @internal For the module `balsa`, which shares the member's socket and gets a turn after each of the member's. */
	readonly guest?: Pick<NodePorts, "program" | "jobs"> & { share(network: Network): Network; turn(): void };
	/** True if frames between members are authenticated but not encrypted. All members must agree. */
	readonly integrityOnly?: boolean;
	/**
	 * Lets a member that may have forgotten a promise return by itself (docs/internals/design.md#amnesia). `open` then
	 * waits for the leader, as long as this answers true. Without it, `open` refuses such a member by the name of its
	 * damage.
	 */
	readonly waitsToReturn?: () => boolean;
	/** Called when an assertion or an error of the disk has stopped the member. */
	readonly failed?: (error: unknown) => void;
	/**
	 * Hears of a peer whose host name has no address, and of a `machine` whose state nears the size of a snapshot. By
	 * default `process.emitWarning` does.
	 */
	readonly warn?: (text: string) => void;
}

/** How often a member that resigns looks whether another one leads. */
const RESIGN_LOOK_MS = 10;
/** How often a member that waits to return looks at its network. */
const RETURN_LOOK_MS = 50;

/** @returns the path of a member's flash image in a folder */
export function flashPath(data: string, id: number): string {
	return join(data, `${id}.flash`);
}

export class BalsaMember {
	readonly replica: Replica;
	/** UDP port at which the member listens. */
	readonly port: number;
	readonly #flash: NodeFlash;
	readonly #network: NodeNetwork;
	readonly #clock: NodeClock;
	readonly #guest: MemberOptions["guest"];
	readonly #failed: (error: unknown) => void;
	readonly #alarm = new Alarm(() => this.#schedule());
	#isScheduled = false;
	#isOpen = true;
	readonly #peers: Peers;
	#running: Member;

	private constructor(
		replica: Replica,
		running: Member,
		{ clock, flash, network }: { clock: NodeClock; flash: NodeFlash; network: NodeNetwork },
		peers: Peers,
		{ failed, guest }: MemberOptions,
	) {
		this.#guest = guest;
		this.#peers = peers;
		peers.follow(replica);
		this.replica = replica;
		this.#running = running;
		this.#flash = flash;
		this.#network = network;
		this.#clock = clock;
		this.port = network.port;
		this.#failed =
			failed ??
			((error) => {
				throw error;
			});
		network.onReadable = () => this.#schedule();
		this.#schedule();
	}

	/**
	 * Opens the flash and starts the member.
	 * @throws Refusal by name: LOCKED, BAD_FLASH, the journal's status, OTHER_CLUSTER, OTHER_MEMBER,
	 * OTHER_PROFILE; Error of the system for the file or the port
	 */
	static async open(options: MemberOptions): Promise<BalsaMember> {
		const peers = await Peers.resolve(options.id, options.peers, options.warn);
		const { own } = peers;
		const path = flashPath(options.data, options.id);
		const { limits, partitionBytes } = profileOfFile(path);
		if (limits.treeSectors !== undefined && options.machine !== undefined)
			throw new Refusal(
				"OTHER_PROFILE",
				`${path} is of profile F, which holds only the store. Keep this file with its keys, and format another one with M or L`,
			);
		const flash = new NodeFlash(path, { size: partitionBytes });
		let network: NodeNetwork | undefined;
		const clock = new NodeClock();
		try {
			network = await NodeNetwork.open(own.address, own.port);
			const replica = new LsmReplica(
				{
					network: options.guest?.share(network) ?? network,
					flash,
					clock,
					entropy: new NodeEntropy(),
					trace: traceOf(options),
					gauges: new NodeGauges(),
					program: options.guest?.program ?? {},
					...(options.guest?.jobs && { jobs: options.guest.jobs }),
					cipher: NODE_CIPHER,
					integrityOnly: options.integrityOnly === true,
					workPerTurn: SPEED * WORK_PER_TURN,
				},
				limits,
				options.machine,
			);
			await untilReturned(replica, options);
			return new BalsaMember(replica, identified(replica, flash, options), { clock, flash, network }, peers, options);
		} catch (error) {
			network?.close();
			flash.close();
			throw error;
		}
	}

	/** The member that the replica runs, or ran last. It is another one after a return in the next incarnation. */
	get running(): Member {
		return (this.#running = this.replica.member ?? this.#running);
	}

	/**
	 * Hands leadership over before a planned stop, so that clients need not wait for an election. It takes at most an
	 * election timeout, and returns at once if the member does not lead or is the only voter.
	 */
	async resign(): Promise<void> {
		const { raft } = this.running;
		if (raft.role !== LEADER || raft.configuration.voters() < 2) return;
		const endMs = performance.now() + raft.configuration.electionMsMax;
		this.replica.drain();
		this.#schedule();
		// Wait until the member hears the next leader, because its election may need this member's vote.
		while (this.#isOpen && (raft.role === LEADER || raft.leader === NOBODY) && performance.now() < endMs)
			await sleep(RESIGN_LOOK_MS);
	}

	/** Asks for a turn soon. Call it after a call of `replica`. */
	wake(): void {
		this.#schedule();
	}

	/** Stops the member at once, and closes its socket and its flash file. For a planned stop, await `resign` first. */
	close(): void {
		if (!this.#isOpen) return;
		this.#isOpen = false;
		this.#alarm.clear();
		this.#peers.close();
		this.#network.close();
		this.#flash.close();
	}

	// An immediate and not a microtask, so that Node.js reads its sockets between two turns.
	#schedule(): void {
		if (this.#isScheduled || !this.#isOpen) return;
		this.#isScheduled = true;
		setImmediate(() => this.#turn());
	}

	#turn(): void {
		this.#isScheduled = false;
		if (!this.#isOpen) return;
		let idleMs: number;
		try {
			if (this.#clock.stood()) this.replica.paused();
			this.#peers.refresh(this.running.raft.configuration.index);
			idleMs = this.replica.turn();
			this.#guest?.turn();
		} catch (error) {
			this.close();
			this.#failed(error);
			return;
		}
		if (idleMs === 0) this.#schedule();
		else this.#alarm.set(idleMs);
	}
}

function traceOf({ id, trace, warn = WARN }: MemberOptions): Trace {
	return {
		event(event, a, b, c) {
			trace?.event(event, a, b, c);
			if (event === EVENT_STATE_SIZE) warn(`member ${id} ${eventText(event, a, b, c, null)}`);
		},
		memory: (bytes) => new ArrayBuffer(bytes),
	};
}

/** @returns the running member; throws a Refusal if it is not the one in the options */
function identified(replica: Replica, flash: NodeFlash, options: MemberOptions): Member {
	const { journalStatus, member } = replica;
	if (member === null)
		throw new Refusal(
			statusName(journalStatus),
			`${flashPath(options.data, options.id)} holds no member that can run: ${adviceAbout(flash, journalStatus)}`,
		);
	checkIdentity(member.journal, options);
	return member;
}

/** Runs a member that has forgotten a promise, until the cluster has taken it back in its next incarnation. */
async function untilReturned(replica: Replica, options: MemberOptions): Promise<void> {
	const { waitsToReturn } = options;
	if (waitsToReturn === undefined || replica.returning === null) return;
	checkIdentity(replica.returning, options);
	while (replica.returning !== null && waitsToReturn()) {
		replica.turn();
		await sleep(RETURN_LOOK_MS);
	}
}

/** @throws Refusal if the flash belongs to another member than the one in the options */
function checkIdentity(journal: Identity, options: MemberOptions): void {
	const { clusterId } = options;
	if (clusterId !== undefined && clusterIdText(journal) !== clusterIdText(clusterId))
		throw new Refusal(
			"OTHER_CLUSTER",
			"the flash belongs to another cluster: give its own --cluster-id, or another --data",
		);
	if (journal.id !== options.id)
		throw new Refusal("OTHER_MEMBER", `the flash belongs to member ${journal.id}: give --id ${journal.id}`);
}
