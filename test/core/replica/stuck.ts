/** A cluster with data, and two bad days on which its leaders come and go without a snapshot. */
import assert from "node:assert/strict";
import { ENTRY_COMMAND } from "../../../core/entry.ts";
import { PROFILE_A } from "../../../core/limits.ts";
import { CALM } from "../../../sim/options/links.ts";
import { World, type WorldOptions } from "../../../sim/world/world.ts";
import { commandOf, Tally } from "../../sim/tally.ts";

export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
const COMMANDS = 20;
const BUG = "a bug in apply";

export class StuckSite {
	world: World;
	/** While it is true, `apply` throws at the last command. */
	private hasBug = false;
	private commands = 0;
	private readonly options: WorldOptions;

	/** @param Kind the world of another release */
	constructor(options: Partial<WorldOptions> = {}, Kind = World) {
		const machine = () => {
			const tally = new Tally();
			const apply = tally.apply.bind(tally);
			tally.apply = (index, type, ...rest) => {
				if (this.hasBug && type === ENTRY_COMMAND && tally.revision === COMMANDS) throw new Error(BUG);
				return apply(index, type, ...rest);
			};
			return tally;
		};
		this.options = { seed: 1, nodes: 3, limits: PROFILE_A, flashBytes: 256 * 1024, network: CALM, machine, ...options };
		this.world = new Kind(this.options);
		this.boot();
		while (this.commands < COMMANDS) this.assertServes();
	}

	get members() {
		return this.world.nodes.flatMap(({ replica }) => replica?.member ?? []);
	}

	/** Gives power to the nodes that have none. */
	boot(): void {
		for (const node of this.world.nodes) if (node.replica === null) this.world.boot(node);
	}

	crash(): void {
		for (const node of this.world.nodes) if (node.replica !== null) this.world.crash(node);
	}

	/** Moves the flashes to boards of another release, which have no power yet. */
	flash(Kind: typeof World): void {
		this.crash();
		const { nodes } = this.world;
		this.world = new Kind(this.options);
		for (const [at, { flash }] of nodes.entries()) this.world.nodes[at].flash.bytes.set(flash.bytes);
	}

	/** The members have been up for days. Then each datagram takes 0.75 s for so long. */
	delay(forMs: number): void {
		const { world } = this;
		for (const node of world.nodes) node.clock.jump(72 * HOUR_MS);
		Object.assign(world.links.faults, { delayMsMin: 750, delayMsMax: 750 });
		world.run(world.nowMs + forMs);
		world.calm();
	}

	/**
	 * A command makes `apply` throw for so long, and each node that stops starts again.
	 * @param uptimeMs is added to the clock after each boot, so that the hours which a node may wait pass at once
	 */
	throwInApply(forMs: number, uptimeMs = 0): void {
		const { world } = this;
		const untilMs = world.nowMs + forMs;
		this.hasBug = true;
		assert.ok(this.propose());
		while (world.nowMs < untilMs) {
			try {
				world.run(untilMs);
			} catch (error) {
				const node = world.nodes.find(({ failure }) => failure === BUG);
				if (node === undefined) throw error;
				node.failure = "";
				world.crash(node);
				world.boot(node);
				node.clock.jump(uptimeMs);
			}
		}
		this.hasBug = false;
	}

	private propose(): boolean {
		const command = commandOf(this.commands);
		const isTaken = (this.world.leader()?.replica?.propose(command, 0, command.length) ?? 0) > 0;
		if (isTaken) this.commands++;
		return isTaken;
	}

	/** @returns true if each running member has applied all commands and a new one within three election timeouts */
	serves(): boolean {
		const { world } = this;
		const untilMs = world.nowMs + 3 * world.configuration().electionMsMax;
		const hasCommitted = () => {
			const raft = world.leader()?.replica?.member?.raft;
			return raft !== undefined && raft.commitIndex >= raft.termStartIndex;
		};
		const hasAll = () => this.members.every(({ machine }) => machine.revision === this.commands);
		return world.runUntil(() => hasCommitted() && this.propose(), untilMs) && world.runUntil(hasAll, untilMs);
	}

	assertServes(): void {
		assert.ok(this.serves(), "the cluster does not commit in the usual time");
		assert.equal(new Set(this.members.map(({ machine }) => machine.stateHash())).size, 1);
	}
}
