/**
 * A deterministic world for whole replicas: the shipping code over simulated ports. One seed
 * decides everything that happens. Nothing here is mocked above the ports: the codec, the flash
 * format, the sessions and the recovery are those that ship.
 */
import { Configuration, DRIFT_PER_MILLE, ROLE_NONE, ROLE_VOTER, ROLE_WITNESS } from "../../core/configuration.ts";
import type { MachineDescription } from "../../core/define-machine.ts";
import type { Identity } from "../../core/journal/identity.ts";
import type { Limits } from "../../core/limits.ts";
import { type Cipher, type Entropy, FLASH_WORN_TEXT, type Gauges, type Trace } from "../../core/ports.ts";
import { BUILD, type Build, speaks } from "../../core/raft/data/levels.ts";
import { LEADER } from "../../core/raft/data/role.ts";
import { formatNode, joiningConfiguration } from "../../core/replica/format.ts";
import { LsmReplica } from "../../core/replica/lsm/replica.ts";
import type { NodePorts } from "../../core/replica/node-ports.ts";
import type { StateMachine } from "../../core/state-machine.ts";
import { treeEngineOf } from "../../core/store/lsm/engine.ts";
import { Store } from "../../core/store/store.ts";
import { finishStart, type Pace, takeTurn } from "../flash/charges.ts";
import { SimulatedFlash } from "../flash/simulated-flash.ts";
import { type TreeLimits, treeFlashBytes } from "../options/engines.ts";
import { Links, type MessageFault, type NetworkFaults } from "../options/links.ts";
import { Random } from "../random.ts";
import { NEXT_BUILD, NEXT_LEVEL, STAYING_BUILD, teachNextLevel } from "./builds.ts";
import { EventQueue } from "./events.ts";
import { type Datagram, SimulatedNetwork } from "./network.ts";
import { SimulatedNode } from "./node.ts";
import { pathBytesMin, SEAL_BYTES } from "./path-bytes.ts";
import { writeInPieces } from "./pieces.ts";
import { Router } from "./router.ts";
import { SECRET } from "./sealing.ts";

export type { SimulatedNode } from "./node.ts";

export const CLUSTER_HIGH = 0x0ba15a00;
export const CLUSTER_LOW = 0x00c0ffee;
/** The home of node n is BASE_ADDRESS + n. */
export const BASE_ADDRESS = 0x0a4d0000;
export const PORT = 7000;
/** Longest time from power to the first turn, without the flash's own time. */
const RECOVERY_MS_MAX = 100;
/** The sector size of most boards' flash chips. */
const SECTOR_BYTES = 4096;
/** Where there are witnesses: of 1000 boards that are formatted to be added, this many are witnesses. */
const WITNESS_PERMILLE = 400;

/** What a simulated world consists of. */
export interface WorldOptions {
	readonly seed: number;
	readonly nodes: number;
	/** Number of witnesses, which are the last nodes; default 0. */
	readonly witnesses?: number;
	/** Number of further boards, which were formatted to be added. */
	readonly spares?: number;
	readonly limits: Limits;
	readonly flashBytes: number;
	/** Sector size of the flash, default 4096. */
	readonly sectorBytes?: number;
	readonly network: NetworkFaults;
	/** Settings of the configuration; default off. */
	readonly leaseMs?: number;
	readonly driftPerMille?: number;
	readonly quietAfterMs?: number;
	/** The level at which the cluster begins; default the highest. */
	readonly level?: number | undefined;
	/** True if the nodes raise a low `level` by themselves, as ours do. By default the cluster stays at it. */
	readonly raisesItself?: boolean;
	/** Clocks do not count pauses; the drivers report them. */
	readonly uncountedPauses?: boolean;
	/** Whether the nodes get hints about jobs, and about the router; default none. */
	readonly hasJobs?: boolean;
	readonly hasSpare?: boolean;
	/** Priorities by id - 1; default 0. */
	readonly priorities?: readonly number[];
	/** Longest election timeout of the configuration; default the usual one. */
	readonly electionMsMax?: number | undefined;
	/** The LSM tree of the board with an id, or null for an arena; default arenas. `limits` must have `commandKeys`. */
	readonly treeOf?: (id: number) => TreeLimits | null;
	/** If it is given, work takes time, and the nodes start in slices. */
	readonly pace?: Pace | null;
	/** If it is given, the cluster has a key, and this seals its frames. */
	readonly cipher?: Cipher;
	/** Makes the state machine of a node at each of its starts; default the key-value store. */
	readonly machine?: () => MachineDescription | StateMachine;
}

/** Observes the world; it hears of things that have already happened. It may throw an error if they are wrong. */
export interface Watcher {
	booted(node: SimulatedNode): void;
	/** The power failed between two turns, during a turn, or during a boot. */
	lostPower(node: SimulatedNode): void;
	turned(node: SimulatedNode): void;
	sent(node: SimulatedNode, bytes: Uint8Array, length: number): void;
	traced(node: SimulatedNode, event: number, a: number, b: number, c: number): void;
	/** @param node undefined when a client sent it */
	struck(fault: MessageFault, node: SimulatedNode | undefined): void;
}

/** Looks at a world, to show it. It changes nothing and draws no random number, so a seed's run stays the same. */
export interface Onlooker {
	/** The node may be different at the next `look`. */
	touched(node: SimulatedNode): void;
	/** Called after each event. */
	look(): void;
	/**
	 * A datagram has left.
	 * @param from and to: ids of nodes, 0 for any other end
	 * @param flightMs time until it arrives; null if it is lost
	 */
	carried(from: number, to: number, bytes: Uint8Array, flightMs: number | null): void;
	/** A person has caused a fault. @param text a sentence without its subject, which is the node; a whole one for id 0 */
	struck(id: number, text: string): void;
}

export class World {
	nowMs = 0;
	readonly random: Random;
	readonly nodes: SimulatedNode[] = [];
	readonly links: Links;
	readonly router: Router;
	watcher: Watcher | null = null;
	onlooker: Onlooker | null = null;
	/** Called for a node that stops because its build does not speak a level; null where that must not happen. */
	onLevelStop: ((node: SimulatedNode) => void) | null = null;
	messages = 0;
	/** Pauses that a clock did not count, and that its driver reported. */
	pausesReported = 0;
	/** Number of state bits that flipped in memory. */
	flips = 0;
	/** Number of events so far. */
	eventsDone = 0;
	/** What a node's clock shows when it boots. */
	clockStartMs = 0;
	private readonly events = new EventQueue();
	readonly options: WorldOptions;
	/** Clients and other ends of the network that are no nodes, by address. */
	private readonly strangers = new Map<number, { network: SimulatedNetwork; wake: () => void }>();

	constructor(options: WorldOptions) {
		this.options = options;
		this.random = new Random(options.seed);
		this.links = new Links(this.random, options.network);
		this.router = new Router(this.random);
		for (let id = 1; id <= options.nodes; id++) {
			const node = this.board();
			node.isWitness = this.isWitness(id);
			this.format(node);
		}
		for (let spare = 0; spare < (options.spares ?? 0); spare++) this.join();
	}

	/** True if members have priorities; each change of the members then draws new ones. */
	get hasPriorities(): boolean {
		return (this.options.priorities ?? []).length > 0;
	}

	/** The build with which each board begins. */
	get build(): Build {
		return this.options.raisesItself ? BUILD : STAYING_BUILD;
	}

	private board(): SimulatedNode {
		const { flashBytes, limits, sectorBytes = SECTOR_BYTES, treeOf } = this.options;
		const id = this.nodes.length + 1;
		const address = BASE_ADDRESS + id;
		const network = new SimulatedNetwork(address, PORT, this.transmit);
		const tree = treeOf?.(id) ?? null;
		const flash = new SimulatedFlash(flashBytes + treeFlashBytes(limits, tree, sectorBytes), sectorBytes);
		const node = new SimulatedNode(id, address, network, this, flash, tree);
		node.build = this.build;
		this.nodes.push(node);
		this.router.add(node);
		return node;
	}

	private identity(node: SimulatedNode): Identity {
		const { id, incarnation } = node;
		return { clusterHigh: CLUSTER_HIGH, clusterLow: CLUSTER_LOW, id, incarnation };
	}

	/** @returns a new board, without power, that was formatted to be added */
	join(): SimulatedNode {
		const node = this.board();
		this.formatBlank(node);
		return node;
	}

	/** A board without power begins its next incarnation: its flash is emptied, and the board waits to be added. */
	renew(node: SimulatedNode): void {
		if (node.replica !== null) throw new Error("a running node is never formatted");
		node.incarnation++;
		node.isWiped = false;
		this.formatBlank(node);
	}

	private formatBlank(node: SimulatedNode): void {
		node.joins = true;
		node.isWitness = (this.options.witnesses ?? 0) > 0 && this.random.chance(WITNESS_PERMILLE);
		this.format(node, joiningConfiguration(this.identity(node), node.isWitness));
	}

	/** Formats a board without power, in its present incarnation. @param configuration default: the cluster's first */
	format(node: SimulatedNode, configuration = this.configuration()): void {
		node.flash.disarm();
		node.flash.powerOn();
		node.flash.wipe();
		const secrets = this.options.cipher === undefined ? [] : [SECRET];
		formatNode(node.flash, node.limitsIn(this.options.limits), this.identity(node), configuration, 0, secrets);
	}

	/** @returns the configuration that every first node was formatted with */
	configuration(): Configuration {
		const { driftPerMille = DRIFT_PER_MILLE, leaseMs = 0, limits, priorities = [], quietAfterMs = 0 } = this.options;
		const configuration = new Configuration(limits.members);
		configuration.electionMsMax = this.options.electionMsMax ?? configuration.electionMsMax;
		configuration.level = this.options.level ?? configuration.level;
		configuration.leaseMs = leaseMs;
		configuration.driftPerMille = driftPerMille;
		configuration.quietAfterMs = quietAfterMs;
		for (let id = 1; id <= this.options.nodes; id++) {
			const role = this.isWitness(id) ? ROLE_WITNESS : ROLE_VOTER;
			configuration.add(id, 1, role, BASE_ADDRESS + id, PORT, ROLE_NONE, priorities[id - 1] ?? 0);
		}
		return configuration;
	}

	/** True for a witness among the first nodes. */
	private isWitness(id: number): boolean {
		return id > this.options.nodes - (this.options.witnesses ?? 0);
	}

	/** Adds an end of the network that is no node; `wake` is called when a datagram reached it. */
	addStranger(address: number, port: number, wake: () => void): SimulatedNetwork {
		const network = new SimulatedNetwork(address, port, this.transmit);
		this.strangers.set(address, { network, wake });
		return network;
	}

	/** Plans something to happen. */
	after(delayMs: number, run: () => void): void {
		this.events.add(this.nowMs + delayMs, run);
	}

	/** Gives a node power; it may lose it again before it has recovered. */
	boot(node: SimulatedNode): void {
		if (node.replica !== null) throw new Error("the node has power already");
		node.flash.powerOn();
		this.bootOn(node);
	}

	/** Continues `boot`, if a cut during recovery was planned after the power came. */
	bootOn(node: SimulatedNode): void {
		const { limits } = this.options;
		node.boots++;
		node.hasTurned = false;
		node.resumeMs = this.nowMs;
		node.clock.start(this.clockStartMs);
		try {
			const replica = new LsmReplica(this.portsOf(node), node.limitsIn(limits), this.options.machine?.(), node.build);
			finishStart(replica, node.flash);
			node.replica = replica;
			if (node.build === NEXT_BUILD) teachNextLevel(node.replica);
			const machine = node.replica.member?.machine;
			// Every second node with an arena writes its snapshots in pieces.
			if (machine instanceof Store && treeEngineOf(machine) === null && node.id % 2 === 1)
				writeInPieces(machine, () => this.flips === 0);
		} catch (error) {
			if (node.flash.isOff || this.hasStopped(node, error)) return this.crash(node);
			this.fail(node, error);
		}
		// A recovery reads the whole journal, which takes time; the inbox fills meanwhile.
		node.resumeMs = this.nowMs + node.flash.busyMs + this.random.between(0, RECOVERY_MS_MAX);
		node.flash.busyMs = 0;
		this.onlooker?.touched(node);
		this.watcher?.booted(node);
		this.wake(node, 0);
	}

	private portsOf(node: SimulatedNode): NodePorts {
		const entropy: Entropy = { random32: () => this.random.next() };
		const trace: Trace = {
			event: (event, a, b, c) => this.watcher?.traced(node, event, a, b, c),
			memory: (bytes) => new ArrayBuffer(bytes),
		};
		const gauges: Gauges = { gauge: () => 0 };
		const { cipher, hasJobs, hasSpare, pace } = this.options;
		const ports = { network: node.network, flash: node.flash, clock: node.clock, entropy, trace, gauges, ...pace };
		const hints = { ...(hasJobs && { jobs: node }), ...(hasSpare && { spare: this.radioOf(node) }) };
		return { ...ports, ...hints, ...(cipher && { cipher }) };
	}

	/** @returns what a board with the spare path knows of the others. The path itself is not simulated */
	private radioOf(node: SimulatedNode): NonNullable<NodePorts["spare"]> {
		const peerAt = (slot: number) => this.nodes.find(({ id }) => id === node.replica?.member?.raft.slots.ids[slot]);
		const isHeard = (peer?: SimulatedNode) => Boolean(peer?.replica && !this.links.isCut(peer.home, node.home));
		return {
			channel: 1,
			reaches: (slot) => isHeard(peerAt(slot)),
			hasRouter: (slot) => peerAt(slot)?.hasRouter === true,
		};
	}

	/** Takes a node's power, between two turns or in the middle of one (see `SimulatedFlash.cutSoon`). */
	crash(node: SimulatedNode): void {
		this.watcher?.lostPower(node);
		node.replica = null;
		node.wakeMs = Infinity;
		node.network.clear();
		this.onlooker?.touched(node);
	}

	/** The node takes no turn for this long and its inbox fills. Its clock goes on, unless it counts no pauses. */
	pause(node: SimulatedNode, milliseconds: number): void {
		if (this.options.uncountedPauses) node.clock.stand(Math.max(node.resumeMs, this.nowMs));
		node.resumeMs = Math.max(node.resumeMs, this.nowMs + milliseconds);
		this.onlooker?.touched(node);
	}

	/** Ends the network's faults. Narrow paths stay if everything that cannot be divided gets through. */
	calm(): void {
		this.links.calm();
		this.links.widenBelow(pathBytesMin(this.options.limits) + (this.options.cipher === undefined ? 0 : SEAL_BYTES));
	}

	/** Ends every fault of a node that has not ended by itself. */
	mend(node: SimulatedNode): void {
		const member = node.replica?.member;
		node.flash.disarm();
		node.flash.programMs = 0;
		node.flash.eraseMs = 0;
		node.clock.setRate(1000);
		node.resumeMs = Math.min(node.resumeMs, this.nowMs);
		if (member !== null && member !== undefined) member.writer.isHeld = false;
		node.wakeMs = Infinity;
		if (node.replica !== null) this.wake(node, 0);
	}

	/** Runs until the world's clock shows `untilMs`. */
	run(untilMs: number): void {
		while (this.events.nextMs() <= untilMs) this.step();
		this.nowMs = untilMs;
	}

	/** Runs until `condition` holds, checked after every event. @returns false if it did not hold until `untilMs` */
	runUntil(condition: () => boolean, untilMs: number): boolean {
		while (!condition()) {
			if (this.events.nextMs() > untilMs) {
				this.nowMs = untilMs;
				return false;
			}
			this.step();
		}
		return true;
	}

	private step(): void {
		const event = this.events.take();
		if (event === undefined) return;
		this.nowMs = event.timeMs;
		this.eventsDone++;
		event.run();
		this.onlooker?.look();
	}

	/** @returns the node that leads the highest term, or undefined */
	leader(): SimulatedNode | undefined {
		let found: SimulatedNode | undefined;
		let term = 0;
		for (const node of this.nodes) {
			const raft = node.replica?.member?.raft;
			if (raft === undefined || raft.role !== LEADER || raft.term <= term) continue;
			found = node;
			term = raft.term;
		}
		return found;
	}

	/** Plans a turn of the node, unless an earlier one is planned. */
	wake(node: SimulatedNode, delayMs: number): void {
		const wakeMs = Math.max(this.nowMs + delayMs, node.resumeMs);
		if (wakeMs >= node.wakeMs) return;
		node.wakeMs = wakeMs;
		this.events.add(wakeMs, () => {
			if (node.wakeMs === wakeMs) this.turn(node);
		});
	}

	private turn(node: SimulatedNode): void {
		node.wakeMs = Infinity;
		const replica = node.replica;
		if (replica === null) return;
		if (node.resumeMs > this.nowMs) return this.wake(node, 0);
		node.hasTurned = true;
		this.onlooker?.touched(node);
		if (node.clock.stands) {
			node.clock.goOn(node.resumeMs);
			replica.paused();
			this.pausesReported++;
		}
		let idleMs = 0;
		try {
			idleMs = takeTurn(replica, node.flash, Boolean(this.options.pace));
		} catch (error) {
			if (node.flash.isOff || this.hasStopped(node, error)) return this.crash(node);
			this.fail(node, error);
		}
		node.resumeMs = this.nowMs + node.flash.busyMs;
		node.flash.busyMs = 0;
		this.watcher?.turned(node);
		// A turn takes time, so that a busy node does not stop the world.
		this.wake(node, Math.max(node.clock.inWorldTime(idleMs), 1));
	}

	/**
	 * True if the node stopped for an allowed reason. Either its flash got a new fault since the last such stop, and it
	 * restarts as a board does. Or its build met a cluster of the next level.
	 */
	private hasStopped(node: SimulatedNode, error: unknown): boolean {
		if (node.mayStop && error instanceof Error && error.message.endsWith(FLASH_WORN_TEXT)) {
			node.mayStop = false;
			this.after(0, () => node.replica === null && this.boot(node));
			return true;
		}
		const isLevel = error instanceof Error && error.message.endsWith("of a level that this build does not speak");
		if (!isLevel || this.onLevelStop === null || speaks(node.build, NEXT_LEVEL)) return false;
		this.onLevelStop(node);
		return true;
	}

	private fail(node: SimulatedNode, error: unknown): never {
		node.failure = error instanceof Error ? error.message : String(error);
		throw error;
	}

	private readonly transmit = (address: number, _port: number, datagram: Datagram): void => {
		const { bytes, fromAddress, fromPort } = datagram;
		const sender = this.router.boardAt(fromAddress);
		this.messages++;
		if (sender !== undefined) this.watcher?.sent(sender, bytes, bytes.length);
		const busyMs = sender === undefined ? 0 : sender.flash.busyMs;
		const receiver = this.router.boardAt(address);
		if (receiver === undefined) this.router.route(address, bytes);
		let flightMs: number | null = null;
		this.links.carry(
			sender?.home ?? fromAddress,
			receiver?.home ?? address,
			bytes,
			(delayMs, arrived, isStray) => {
				const from = isStray ? this.router.anyAddress(this.nodes) : fromAddress;
				const copy = { fromAddress: from, fromPort, bytes: arrived };
				flightMs ??= busyMs + delayMs;
				this.after(busyMs + delayMs, () => this.deliver(address, copy));
			},
			(fault) => this.watcher?.struck(fault, sender),
		);
		this.onlooker?.carried(sender?.id ?? 0, receiver?.id ?? 0, bytes, flightMs);
	};

	private deliver(address: number, datagram: Datagram): void {
		const node = this.router.boardAt(address);
		if (node !== undefined) {
			if (node.replica === null) return;
			node.network.arrive(datagram);
			this.wake(node, 0);
			return;
		}
		const stranger = this.strangers.get(address);
		if (stranger === undefined) return;
		stranger.network.arrive(datagram);
		stranger.wake();
	}
}
