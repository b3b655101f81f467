/** Damage to a node's flash from outside, except for power cuts in the middle of an operation. */
import { type Layout, planLayout } from "../../core/journal/medium/layout.ts";
import type { Limits } from "../../core/limits.ts";
import { drain } from "../../core/raft/hand-over.ts";
import type { SilentFault } from "../flash/simulated-flash.ts";
import type { Options } from "../options/options.ts";
import type { SimulatedNode } from "../world/node.ts";
import { mayForget } from "../world/returns.ts";
import type { World } from "../world/world.ts";
import { drawTableByte } from "./table-strikes.ts";

const HARD_STATE_SECTORS = 2;
const BLANK = 0xff;

export class FlashStrikes {
	private readonly world: World;
	private readonly limits: Limits;

	constructor(world: World, options: Options) {
		this.world = world;
		this.limits = options.limits;
	}

	private layoutOf({ flash, tree }: SimulatedNode): Layout {
		return planLayout(flash, tree === null ? this.limits : { ...this.limits, ...tree });
	}

	/** @returns true if a running node programs the header of a snapshot there, which it does last */
	isFinishing(node: SimulatedNode, offset: number): boolean {
		const snapshots = node.replica?.member?.journal.snapshots;
		return snapshots !== undefined && (offset === snapshots.offsetOf(0) || offset === snapshots.offsetOf(1));
	}

	/** Makes every operation slow for a while. */
	slowDown({ flash }: SimulatedNode): void {
		const { random } = this.world;
		flash.programMs = random.between(0, 8);
		flash.eraseMs = random.between(10, flash.stallMsMax);
		this.world.after(random.between(100, 8000), () => {
			flash.programMs = 0;
			flash.eraseMs = 0;
		});
	}

	/** Simulates asynchronous storage: for some time nothing becomes durable, and everything else continues. */
	holdWrites(node: SimulatedNode, holdMs: number): void {
		const member = node.replica?.member ?? null;
		if (member === null) return;
		member.writer.isHeld = true;
		node.impair(this.world.nowMs + holdMs);
		this.world.after(holdMs, () => {
			member.writer.isHeld = false;
			if (node.replica?.member === member) this.world.wake(node, 0);
		});
	}

	/** Erases one of the two copies of the hard state, or both. */
	loseHardState(node: SimulatedNode, copies = 1): void {
		const { flash } = node;
		const { hardStateA, hardStateB } = this.layoutOf(node);
		const first = copies === 2 || this.world.random.below(2) === 0 ? hardStateA : hardStateB;
		const start = first * flash.sectorSize;
		flash.bytes.fill(BLANK, start, start + copies * HARD_STATE_SECTORS * flash.sectorSize);
	}

	/**
	 * Destroys something without which a node cannot run: its hard state, or a block of keys in its snapshot.
	 * @param stop takes the node's power, or returns false if the cluster cannot bear the loss
	 */
	destroy(node: SimulatedNode, stop: () => boolean): void {
		const { random } = this.world;
		const byte = drawTableByte(node, random, false);
		if (!stop()) return;
		if (byte < 0) this.loseHardState(node, 2);
		else node.flash.bytes[byte] ^= 1 << random.below(8);
	}

	/** Arms a fault that the flash does not report, if the node and the cluster can bear it. */
	strikeSilently(node: SimulatedNode, fault: SilentFault): void {
		const { flash } = node;
		const { random } = this.world;
		const { hardStateA, hardStateB, log, sectors, snapshots, spare } = this.layoutOf(node);
		node.mayStop = true;
		if (fault === "lost write") return flash.loseNext();
		// The node has one spare sector, which misdirected bytes may use up too.
		if (flash.stuck.size > 0) return;
		if (fault === "stuck sector") {
			const isSpareFree = node.replica?.member?.journal.medium.isWorn === false && !node.hasStrays;
			if (isSpareFree) flash.stuck.add(random.between(log, spare));
		} else if (mayForget(this.world, node)) {
			node.hasStrays = true;
			const starts = [0, hardStateA, hardStateB, log, snapshots, sectors];
			flash.misdirect(
				random,
				starts.map((sector) => sector * flash.sectorSize),
			);
		}
	}

	/** Ends the drain of a node whose flash is worn out, as an operator does who has no other board. */
	acceptWear(node: SimulatedNode): void {
		const member = node.replica?.member;
		if (!member?.requests.isWorn || !member.raft.isDraining) return;
		drain(member.raft, false);
		this.world.wake(node, 0);
	}
}
