/**
 * The verbs of a story. A story decides what breaks, and which election timer ends first. Whole replicas do the rest, under
 * the simulator's invariants. Each step waits for what its words say, so a story fails when it is no longer true.
 */
import { bytesOf } from "../../core/client/recipes/names.ts";
import { PUT } from "../../core/command.ts";
import { Configuration } from "../../core/configuration.ts";
import { type Limits, PROFILE_S } from "../../core/limits.ts";
import { LEADER } from "../../core/raft/data/role.ts";
import type { Raft } from "../../core/raft/raft.ts";
import { RECEIVER_AT } from "../../core/wire/frame.ts";
import { strike } from "../faults/hand-strikes.ts";
import { hexOf } from "../history/history.ts";
import { CALM } from "../options/links.ts";
import { drawOptions, type Options } from "../options/options.ts";
import type { PaletteFault } from "../options/palette.ts";
import type { Run } from "../run/run.ts";
import { Dissector } from "../stream/dissector.ts";
import { PLAYGROUND } from "../stream/link.ts";
import type { DatagramKind, Emit } from "../stream/stream.ts";
import type { SimulatedClient } from "../world/client.ts";
import { PORT, type World } from "../world/world.ts";

export interface Script {
	readonly nodes: number;
	/** Boards that wait to be added. */
	readonly spares?: number;
	readonly limits?: Limits;
	readonly play: (stage: Stage) => void;
}

const WAIT_MS_MAX = 20_000;
/** While one node is to win an election, the timers of the others keep at least this long. */
const HELD_MS = 400;
const JUDGE_STEPS_MAX = 10_000;

/** @returns a run in which nothing happens by itself, with a network that is slow enough to watch */
export function stageOptions(nodes: number, spares: number, limits: Limits = { ...PROFILE_S, members: 7 }): Options {
	return {
		...drawOptions(PLAYGROUND.seed, { nodes, clients: 0, only: [] }),
		spares,
		limits,
		sectorBytes: 4096,
		flashBytes: 32 * 4096,
		network: { ...CALM, delayMsMin: 50, delayMsMax: 60 },
	};
}

export class Stage {
	readonly world: World;
	private readonly run: Run;
	private readonly emit: Emit;
	private readonly client: SimulatedClient;
	/** The only node whose election timer may end; 0 for all. */
	private favourite = 0;

	constructor(run: Run, emit: Emit) {
		this.run = run;
		this.emit = emit;
		this.world = run.world;
		this.client = run.workload.addClient();
	}

	/** @throws Error if an invariant breaks, or something does not happen as the story says */
	perform(play: Script["play"]): void {
		this.run.nemesis.stop();
		for (const node of this.world.nodes) this.world.boot(node);
		play(this);
		this.wait(500);
		this.run.attendance.judge(this.run.workload.history.operations, 0, JUDGE_STEPS_MAX);
	}

	/** Begins a step. @param text two sentences */
	say(text: string): void {
		this.world.onlooker?.look();
		this.emit({ type: "step", ms: this.world.nowMs, text });
	}

	/** Shows that a node's application has switched something. */
	drive(id: number, name: string, isOn: boolean): void {
		const { nowMs: ms } = this.world;
		this.emit({ type: "outputs", ms, id, on: isOn ? [name] : [] });
		this.emit({
			type: "words",
			ms,
			node: id,
			text: `the ${name} is ${isOn ? "on" : "off"}`,
			isFault: false,
			isOwn: true,
		});
	}

	raft(id: number): Raft {
		const raft = this.world.nodes[id - 1].replica?.member?.raft;
		if (raft === undefined) throw new Error(`story: node ${id} does not run`);
		return raft;
	}

	expect(what: string, isSo: boolean): void {
		if (!isSo) throw new Error(`story: it is not true that ${what}`);
	}

	until(what: string, isSo: () => boolean): void {
		this.expect(what, this.runUntil(isSo, WAIT_MS_MAX));
	}

	wait(milliseconds: number): void {
		this.runUntil(() => false, milliseconds);
	}

	private runUntil(isSo: () => boolean, limitMs: number): boolean {
		this.world.onlooker?.look();
		return this.world.runUntil(() => {
			for (const { clock, id, replica } of this.world.nodes) {
				const raft = replica?.member?.raft;
				if (raft && this.favourite !== 0 && id !== this.favourite)
					raft.electionDeadlineMs = Math.max(raft.electionDeadlineMs, clock.milliseconds() + HELD_MS);
			}
			return isSo();
		}, this.world.nowMs + limitMs);
	}

	/** From now on, only this node's election timer ends. */
	favour(id: number): void {
		if (this.favourite === 0) this.tick();
		this.favourite = id;
	}

	/** Timers are held after events, so there must be events while all nodes sleep. */
	private tick(): void {
		this.world.after(HELD_MS / 2, () => this.tick());
	}

	elect(id: number): void {
		this.favour(id);
		this.until(`node ${id} leads`, () => this.raft(id).role === LEADER);
	}

	/** Waits until these nodes have committed the leader's whole log. */
	settle(...ids: number[]): void {
		const lastIndex = () => this.world.leader()?.replica?.member?.raft.log.lastIndex;
		this.until(`nodes ${ids} catch up`, () => ids.every((id) => this.raft(id).commitIndex === lastIndex()));
	}

	strike(fault: PaletteFault, ...ids: number[]): void {
		for (const id of ids) strike(this.world, this.run.options, fault, this.world.nodes[id - 1]);
	}

	/** From now on, the network loses these datagrams and no others. */
	lose(isLost: (kind: DatagramKind, to: number) => boolean): void {
		const dissector = new Dissector();
		this.world.links.loses = (bytes) => isLost(dissector.kindOf(bytes), bytes[RECEIVER_AT]);
	}

	/** From now on, entries reach all nodes but these. */
	starve(...ids: number[]): void {
		this.lose((kind, to) => kind === "append" && ids.includes(to));
	}

	/** A client writes a key, and gets its answer. */
	put(key: string, value: string): void {
		const hex = (text: string) => hexOf(bytesOf(text), 0, text.length);
		const call = this.client.ask({ operation: "put", key: hex(key), value: hex(value) });
		this.until(`${key} is written`, () => this.run.workload.history.operations[call].outcome === "done");
	}

	/** A leader appends entries of about 200 bytes. They are puts of no open session, so they change no key. */
	append(id: number, count: number): void {
		const node = this.world.nodes[id - 1];
		// CBOR: [PUT, 1, 1, "x", 200 bytes].
		const command = Uint8Array.of(0x85, PUT, 1, 1, 0x41, 0x78, 0x58, 200, ...new Uint8Array(200));
		for (let i = 0; i < count; i++)
			this.expect(`node ${id} appends`, (node.replica?.propose(command, 0, command.length) ?? -1) >= 0);
		this.world.wake(node, 0);
		this.wait(600);
	}

	/** Changes the members, and waits until that is committed. @param roles a ROLE of core/configuration.ts by id - 1 */
	change(...roles: number[]): void {
		const leader = this.world.leader();
		if (leader === undefined) throw new Error("story: no node leads");
		const raft = this.raft(leader.id);
		const { index } = raft.configuration;
		const next = new Configuration(roles.length);
		for (const { home, id } of this.world.nodes) if (roles[id - 1] > 0) next.add(id, 1, roles[id - 1], home, PORT);
		next.copyNumbers(raft.configuration);
		this.until("the leader accepts the change", () => (leader.replica?.changeConfiguration(next, index) ?? -1) >= 0);
		this.world.wake(leader, 0);
		this.until("the change is committed", () => {
			const { commitIndex, configuration } = raft;
			return configuration.index > index && !configuration.isJoint() && commitIndex >= configuration.index;
		});
	}
}
