/** Causes the faults, at random moments and in ambush, and counts them by the state of the struck node. */

import { cutsErase, cutsProgram, isTear, TORN_FAULTS, type TornFault } from "../flash/simulated-flash.ts";
import type { MessageFault } from "../options/links.ts";
import { type FaultName, IMPAIRING_FAULTS, isMessageFault } from "../options/names.ts";
import type { Options } from "../options/options.ts";
import type { SimulatedNode } from "../world/node.ts";
import { forget, mayForget } from "../world/returns.ts";
import type { World } from "../world/world.ts";
import { AddressStrikes } from "./address-strikes.ts";
import { Ambushes } from "./ambush.ts";
import { ClockStrikes } from "./clock-strikes.ts";
import { DrainStrikes } from "./drain-strikes.ts";
import { FlashStrikes } from "./flash-strikes.ts";
import { Forger } from "./forger.ts";
import { planStrikes } from "./hand-strikes.ts";
import { LinkStrikes } from "./link-strikes.ts";
import { Matrix } from "./matrix.ts";
import { MemoryStrikes } from "./memory-strikes.ts";
import { OddBoards } from "./odd-boards.ts";
import { OldImages } from "./old-images.ts";
import { RotStrikes } from "./rot-strikes.ts";
import { isInstalling, visitStates } from "./states.ts";
import { WeakSupply } from "./weak-supply.ts";

/**
 * Per mille of the program operations that lose power while a snapshot is installed or completed: many steps are half
 * done then.
 */
const INSTALL_CUT_PERMILLE = 60;
/** Per mille of the strikes that would leave no majority and are skipped. */
const NEEDED_PERMILLE = 950;
/** Longest time without power for a node that waits until the log has moved on, and how often it checks. */
const MISSED_MS_MAX = 15_000;
const MISSED_LOOK_MS = 250;
/** Faults that do not strike at the random moments of the others. */
const OWN_MOMENTS: readonly FaultName[] = Object.freeze(["cut in recovery", "lost answers", "steady delay"]);

/** The part of the clients that the nemesis uses. */
export interface Clients {
	readonly addresses: readonly number[];
	/** One of the clients loses everything that it knows, including its open calls. */
	restart(number: number): void;
	/** One of the clients is cut off for a while after it has sent its next write. */
	loseAnswers(number: number, durationMs: number): void;
}

export class Nemesis {
	readonly matrix = new Matrix();
	readonly addresses: AddressStrikes;
	private readonly strikers: readonly { strike(node: SimulatedNode, fault: FaultName): boolean }[];
	crashes = 0;
	private readonly world: World;
	private readonly options: Options;
	private readonly clients: Clients;
	private readonly say: (node: SimulatedNode, fault: FaultName) => void;
	private readonly points: FaultName[] = [];
	private active = true;
	private readonly ambushes: Ambushes;
	private readonly flashes: FlashStrikes;
	private readonly images: OldImages;
	private readonly rots: RotStrikes;
	private readonly links: LinkStrikes;
	private readonly clocks: ClockStrikes;
	readonly oddBoards: OddBoards;
	private readonly supply: WeakSupply;
	readonly drains: DrainStrikes;
	asksForMembers: () => void = () => undefined;

	/** @param say called for each fault that strikes a node */
	constructor(world: World, options: Options, clients: Clients, say: (node: SimulatedNode, fault: FaultName) => void) {
		this.world = world;
		this.say = say;
		this.options = options;
		this.clients = clients;
		for (const fault of options.faults)
			if (!OWN_MOMENTS.includes(fault) && !isMessageFault(fault)) this.points.push(fault);
		// Erases are rare, so faults that interrupt them must wait in ambush. Most records may not rot, and an image must be old.
		for (const fault of options.faults)
			if (cutsErase(fault) || fault === "rot" || fault === "restored image") this.points.push(fault, fault);
		this.ambushes = new Ambushes(world, options, this.points);
		this.flashes = new FlashStrikes(world, options);
		this.images = new OldImages(world, this.flashes);
		this.rots = new RotStrikes(world);
		this.links = new LinkStrikes(world, clients.addresses, options.limits);
		this.addresses = new AddressStrikes(world, options);
		this.strikers = [this.addresses, new Forger(world), new MemoryStrikes(world)];
		const struck = (fault: FaultName, node: SimulatedNode) => this.struck(fault, node);
		this.drains = new DrainStrikes(world, (node) => this.struck("all drained", node));
		this.clocks = new ClockStrikes(world, options, struck, () => this.anyNode());
		this.oddBoards = new OddBoards(world, options, struck);
		this.supply = new WeakSupply(world, (node) => this.struck("weak supply", node));
		for (const node of world.nodes) {
			node.flash.onOperation = (isErase, offset) => this.operated(node, isErase, offset);
			node.flash.onSilentFault = (fault) => this.struck(fault, node);
		}
		if (options.faults.includes("clock rate")) for (const node of world.nodes) this.clocks.setRate(node);
		if (this.points.length > 0) this.plan();
		if (options.faults.includes("lost answers")) this.planLostAnswers();
		planStrikes(world, options);
	}

	/** Ends all faults; the caller repairs the damage. */
	stop(): void {
		this.active = false;
		this.ambushes.stop();
		this.clocks.stop();
		this.oddBoards.stop();
		this.supply.stop();
	}

	private plan(): void {
		const { random } = this.world;
		this.world.after(random.between(1, 2 * this.options.faultMs), () => {
			if (!this.active) return;
			const fault = this.points[random.below(this.points.length)];
			// A wiped flash stays lost for the rest of the run, so this fault waits for its moment.
			const lies = (fault === "wiped flash" || random.chance(700)) && this.ambushes.lie(fault);
			if (!lies && fault !== "wiped flash") this.strike(fault, this.anyNode());
			this.plan();
		});
	}

	/** This fault has its own pace, because the others are rare in a run that has it. */
	private planLostAnswers(): void {
		const { random } = this.world;
		this.world.after(random.between(1, 3000), () => {
			if (!this.active) return;
			this.matrix.count("lost answers");
			this.clients.loseAnswers(random.below(this.clients.addresses.length), random.between(1000, 3000));
			this.planLostAnswers();
		});
	}

	/** Chooses the leader more often than others, because Raft is about the end of a leader's term. */
	private anyNode(): SimulatedNode {
		const { nodes, random } = this.world;
		const leader = random.chance(400) ? this.world.leader() : undefined;
		if (leader !== undefined) return leader;
		return nodes[random.below(nodes.length)];
	}

	/** Call this when a node has power again and recovers. */
	booted(node: SimulatedNode): void {
		this.oddBoards.booted(node);
		this.turned(node);
	}

	/** Call this after each turn: an ambush checks whether its moment has come. */
	turned(node: SimulatedNode): void {
		this.oddBoards.turned(node);
		this.supply.turned(node);
		if (!this.active) this.flashes.acceptWear(node);
		const fault = this.ambushes.spring(node, (name) => !isTear(name));
		if (fault === null) return;
		// The strike must not happen in the middle of the turn that reports the state.
		this.world.after(0, () => {
			if (this.active) this.strike(fault, node);
		});
	}

	/** Some states end with the turn, so faults that interrupt a flash operation strike inside the turn. */
	private operated(node: SimulatedNode, isErase: boolean, offset: number): void {
		const mayCut = !isErase && this.active && (isInstalling(node) || this.flashes.isFinishing(node, offset));
		const fault =
			mayCut && this.world.random.chance(INSTALL_CUT_PERMILLE)
				? this.anyTornProgram()
				: this.ambushes.spring(node, isErase ? cutsErase : cutsProgram);
		if (fault === null) return;
		// Strikes at once, or a little later, when the next of several steps has begun.
		const { random } = this.world;
		node.flash.arm(random, fault as TornFault, isErase || random.chance(800) ? 0 : random.below(20));
	}

	private anyTornProgram(): FaultName | null {
		const torn = this.points.filter(cutsProgram);
		return torn.length === 0 ? null : torn[this.world.random.below(torn.length)];
	}

	/** Call this when a fault of the network has struck a datagram of a node or client. */
	struckMessage(fault: MessageFault, node: SimulatedNode | undefined): void {
		if (node === undefined) this.matrix.count(fault);
		else this.struck(fault, node);
	}

	/** Call this before a node loses its power for good. */
	lostPower(node: SimulatedNode): void {
		this.crashes++;
		node.lastIndex = node.replica?.member?.raft.log.lastIndex ?? node.lastIndex;
		for (const other of this.images.lostPower(node)) {
			this.world.crash(other);
			this.bootLater(other);
		}
		const { torn } = node.flash;
		if (torn === "") return;
		this.struck(torn, node);
		if (node.replica === null) this.struck("cut in recovery", node);
		if (this.active) this.bootLater(node);
	}

	struck(fault: FaultName, node: SimulatedNode): void {
		this.matrix.count(fault);
		if (!isMessageFault(fault)) this.say(node, fault);
		// A node without power has no state, and neither has one that was never formatted.
		const isTorn = fault === node.flash.torn || fault === "cut in recovery";
		if (node.isWiped || (node.replica === null && !isTorn)) return;
		visitStates(node, this.options.limits.commandBytes, (state) => this.matrix.countIn(fault, state));
	}

	private bootLater(node: SimulatedNode): void {
		const { random } = this.world;
		if (random.chance(600)) return this.bootBehind(node, this.world.nowMs + MISSED_MS_MAX);
		this.bootSoon(node);
	}

	private bootSoon(node: SimulatedNode): void {
		const { random } = this.world;
		const delayMs = random.chance(200) ? random.between(2000, 10_000) : random.between(1, 1500);
		this.world.after(delayMs, () => this.active && this.boot(node));
	}

	/**
	 * The node stays without power until the leader's log begins after the node's last entry, so that only a snapshot
	 * can bring it up to date. It does not wait if the cluster cannot continue without it.
	 */
	private bootBehind(node: SimulatedNode, limitMs: number): void {
		this.world.after(MISSED_LOOK_MS, () => {
			if (!this.active) return;
			const log = this.world.leader()?.replica?.member?.raft.log;
			const isBehind = log !== undefined && log.baseIndex > node.lastIndex;
			if (isBehind || !this.hasMajority() || this.world.nowMs > limitMs) this.boot(node);
			else this.bootBehind(node, limitMs);
		});
	}

	/** @returns true if a majority has power and no lasting fault */
	private hasMajority(): boolean {
		return 2 * this.world.nodes.filter((node) => this.isImpaired(node)).length < this.world.nodes.length;
	}

	private isImpaired(node: SimulatedNode): boolean {
		return (
			node.replica === null ||
			node.isWiped ||
			node.isForgetful ||
			node.oddity !== "" ||
			node.impairedUntilMs > this.world.nowMs
		);
	}

	private boot(node: SimulatedNode): void {
		if (node.replica !== null) return;
		const { random } = this.world;
		node.flash.powerOn();
		if (this.options.faults.includes("cut in recovery") && random.chance(300)) {
			const kind = TORN_FAULTS[random.below(TORN_FAULTS.length)];
			node.flash.arm(random, kind, random.below(cutsErase(kind) ? 2 : 4));
		}
		this.world.bootOn(node);
		if (node.replica !== null) node.flash.disarm();
	}

	/** Causes a fault, if it can happen to this node now. */
	private strike(fault: FaultName, node: SimulatedNode): void {
		if (IMPAIRING_FAULTS.includes(fault) && this.isNeeded(node)) return;
		switch (fault) {
			case "one-way cut":
			case "slow link":
				this.struck(fault, node);
				return this.links.harm(node, fault);
			case "narrow path":
				this.struck(fault, node);
				return this.links.narrow(node);
			case "one-way isolation":
				this.struck(fault, node);
				return this.links.isolate(node);
			case "partition":
				this.struck(fault, node);
				return this.links.partition(node);
			case "client restart":
				this.struck(fault, node);
				return this.clients.restart(this.world.random.below(this.clients.addresses.length));
			case "clock rate":
				return this.clocks.setRate(node);
			case "all drained":
				return this.drains.drainForAWhile();
			case "weak supply":
				return this.supply.strike();
			default:
				if (this.strikers.some((striker) => striker.strike(node, fault))) return this.struck(fault, node);
				if (node.replica !== null && !node.isWiped) this.strikeBoard(fault, node);
		}
	}

	/**
	 * Usually leaves a majority that can continue: without one, nothing happens that could go wrong.
	 * @returns true for a node without which there would be no majority
	 */
	private isNeeded(node: SimulatedNode): boolean {
		const { nodes, random } = this.world;
		if (this.isImpaired(node)) return false;
		const impaired = nodes.filter((each) => this.isImpaired(each)).length;
		return 2 * (impaired + 1) > nodes.length && random.chance(NEEDED_PERMILLE);
	}

	/** Causes a fault on a board that has power and was not wiped. */
	private strikeBoard(fault: FaultName, node: SimulatedNode): void {
		if (isTear(fault)) return this.armFlash(node, fault);
		switch (fault) {
			case "crash":
			case "change among the dead":
				if (fault !== "crash") this.asksForMembers();
				return this.crash(node, fault);
			case "other limits":
				if (this.oddBoards.misbuild(node)) this.crash(node, fault);
				return;
			case "pause":
				return this.pause(node);
			case "clock jump":
				return this.clocks.jump(node);
			case "impatience":
				return this.clocks.losePatience(node);
			case "slow flash":
				this.struck(fault, node);
				return this.flashes.slowDown(node);
			case "held write":
				return this.holdWrites(node);
			case "missing hard state copy":
				// A node that stopped before its first write has not yet replaced the copy that was lost before.
				if ((node.replica?.member ?? null) === null) return;
				this.crash(node, fault);
				return this.flashes.loseHardState(node);
			case "wiped flash":
				return this.wipe(node);
			case "forgotten promises":
				return this.flashes.destroy(node, () => this.forget(node, fault));
			case "rot":
				return this.rot(node);
			case "misdirected write":
			case "lost write":
			case "stuck sector":
				return this.flashes.strikeSilently(node, fault);
			case "restored image":
				if (this.images.keep(node)) this.restart(node);
				else if (this.images.isReady(node) && this.forget(node, fault)) this.images.restore(node);
				return;
		}
	}

	/** A node reads old entries only when it starts, or when it sends them. So it often starts again after the rot. */
	private rot(node: SimulatedNode): void {
		const rotten = this.rots.strike(node, (each) => this.struck("rot", each));
		if (rotten.length === 1 && (this.isNeeded(node) || this.world.random.chance(200))) return;
		for (const each of rotten) this.world.crash(each);
		for (const each of rotten) this.bootSoon(each);
	}

	/** @param fault the fault that the crash is a part of */
	private crash(node: SimulatedNode, fault: FaultName): void {
		this.struck(fault, node);
		this.restart(node);
	}

	private restart(node: SimulatedNode): void {
		this.world.crash(node);
		this.bootLater(node);
	}

	private pause(node: SimulatedNode): void {
		this.struck("pause", node);
		const { random } = this.world;
		const pauseMs = random.chance(600) ? random.between(1, 300) : random.between(300, 4000);
		node.impair(this.world.nowMs + pauseMs);
		this.world.pause(node, pauseMs);
	}

	private armFlash(node: SimulatedNode, kind: TornFault): void {
		const { random } = this.world;
		node.flash.arm(random, kind, cutsErase(kind) ? 0 : random.below(8));
	}

	private holdWrites(node: SimulatedNode): void {
		const { random } = this.world;
		this.struck("held write", node);
		if (!this.points.includes("one-way isolation") || random.chance(500))
			return this.flashes.holdWrites(node, random.between(1, [60, 60, 400, 3000][random.below(4)]));
		// The node also hears no other: it asks for pre-votes while its writes are still to come.
		const holdMs = random.between(2500, 4500);
		this.flashes.holdWrites(node, holdMs);
		this.ambushes.awaitState(this.points.filter(isTear), "pre-candidate");
		this.world.after(random.between(100, 1000), () => {
			if (!this.active) return;
			this.struck("one-way isolation", node);
			this.links.cutOff(node, true, holdMs + random.between(100, 2000));
		});
	}

	private wipe(node: SimulatedNode): void {
		const { nodes } = this.world;
		const lost = nodes.filter((each) => each.isWiped || each.oddity !== "").length;
		// No majority would survive more lost flashes.
		if (node.oddity !== "" || 2 * (lost + 1) >= nodes.length) return;
		this.crash(node, "wiped flash");
		node.isWiped = true;
		node.flash.wipe();
	}

	/** The node loses its promises. A majority must remember them. @returns false if it does not */
	private forget(node: SimulatedNode, fault: "forgotten promises" | "restored image"): boolean {
		if (!mayForget(this.world, node)) return false;
		this.crash(node, fault);
		forget(node);
		return true;
	}
}
