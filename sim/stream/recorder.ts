/** Turns a run of the simulator into the stream. */
import { APPEND_REQUEST, APPEND_RESPONSE, APPEND_RESPONSE_ROUND, APPEND_ROUND } from "../../core/raft/data/messages.ts";
import type { Operation } from "../history/history.ts";
import { isFaultName } from "../options/names.ts";
import type { Run } from "../run/run.ts";
import type { SimulatedNode } from "../world/node.ts";
import type { Onlooker } from "../world/world.ts";
import { Dissector } from "./dissector.ts";
import { keyViews, nodeView } from "./node-views.ts";
import { type Emit, type FlashView, type NodeView, type StreamEvent, trackOf } from "./stream.ts";
import { placesOf } from "./views.ts";

/** A node that takes no turn for longer than its flash can stall is shown as paused. */
const PAUSED_MS_MIN = 500;

export class Recorder implements Onlooker {
	private readonly run: Run;
	private readonly emit: Emit;
	private readonly dissector = new Dissector();
	private readonly changed: Set<SimulatedNode>;
	/** By track: the last state, as JSON. */
	private readonly states = new Map<string, string>();
	/** By id. */
	private readonly nodes: NodeView[] = [];
	private readonly flashes: FlashView[] = [];
	/** By id: the sector of the last program or erase. */
	private readonly sectors: number[] = [];
	/** By leader, follower and round: when the round's heartbeat left. */
	private readonly rounds = new Map<string, number>();
	/** Calls of clients: the open ones, and how many were seen and were done. */
	private open: Operation[] = [];
	private seen: number;
	private done = 0;
	private committed: number;

	/** Attaches itself to a run that has not begun. */
	constructor(run: Run, emit: Emit) {
		this.run = run;
		this.emit = emit;
		this.changed = new Set(run.world.nodes);
		this.committed = run.invariants.ledger.committed;
		// The calls of an aged run's past are not shown.
		this.seen = run.workload.history.operations.length;
		run.world.onlooker = this;
		run.trace.onStep = ({ node, text }) => {
			const isFault = isFaultName(text);
			emit({ type: "words", ms: this.ms, node, text: isFault ? `meets a fault: ${text}` : text, isFault });
		};
		for (const { flash, id } of run.world.nodes) {
			const others = flash.onOperation;
			flash.onOperation = (isErase, offset) => {
				this.sectors[id] = Math.floor(offset / flash.sectorSize);
				others?.(isErase, offset);
			};
		}
	}

	/** The stream's time. */
	get ms(): number {
		return this.run.world.nowMs - this.run.options.start.clockMs;
	}

	touched(node: SimulatedNode): void {
		this.changed.add(node);
	}

	struck(id: number, text: string): void {
		for (const node of this.run.world.nodes) this.touched(node);
		this.emit({ type: "words", ms: this.ms, node: id, text, isFault: true });
	}

	carried(from: number, to: number, bytes: Uint8Array, flightMs: number | null): void {
		const { dissector, ms, rounds } = this;
		this.emit({ type: "datagram", ms, from, to, kind: dissector.kindOf(bytes), flightMs });
		if (flightMs === null) return;
		const { fields, kind } = dissector.message;
		if (kind === APPEND_REQUEST && dissector.message.length === 0)
			rounds.set(`${from} ${to} ${fields[APPEND_ROUND]}`, ms);
		if (kind !== APPEND_RESPONSE) return;
		const round = `${to} ${from} ${fields[APPEND_RESPONSE_ROUND]}`;
		const sentMs = rounds.get(round);
		rounds.delete(round);
		if (sentMs !== undefined) this.emit({ type: "roundTrip", ms, value: ms + flightMs - sentMs });
	}

	look(): void {
		this.lookAtCalls();
		if (this.changed.size === 0) return;
		for (const node of this.changed) {
			this.lookAtNode(node);
			this.lookAtFlash(node);
		}
		this.changed.clear();
		const { links, nodes } = this.run.world;
		const cut: [number, number][] = [];
		for (const from of nodes) for (const to of nodes) if (links.isCut(from.home, to.home)) cut.push([from.id, to.id]);
		this.state({ type: "cuts", ms: this.ms, links: cut });
		this.lookAtLedger();
	}

	private lookAtNode(node: SimulatedNode): void {
		const { ms } = this;
		const { world } = this.run;
		const view = nodeView(node, ms, this.nodes[node.id]);
		const isPaused = node.replica !== null && node.resumeMs > world.nowMs + PAUSED_MS_MIN;
		this.nodes[node.id] = view;
		this.state({ type: "node", ms, ...view, role: isPaused ? "paused" : view.role });
		const member = node.replica?.member;
		if (member && node === world.leader() && member.raft.appliedIndex >= member.raft.termStartIndex)
			this.state({ type: "keys", ms, revision: member.store.revision, keys: keyViews(node, member, ms), note: "" });
	}

	private lookAtFlash({ flash, id, replica }: SimulatedNode): void {
		const before: FlashView | undefined = this.flashes[id];
		const places = replica?.member ? placesOf(replica.member.journal) : before;
		if (places === undefined) return;
		const erases = Array.from(flash.erases);
		// Torn bytes stay until their sector is erased.
		const old = before !== undefined && erases[before.torn] === before.erases[before.torn] ? before.torn : -1;
		this.flashes[id] = { ...places, id, erases, torn: flash.torn === "" ? old : this.sectors[id] };
		this.state({ type: "flash", ms: this.ms, ...this.flashes[id] });
	}

	private lookAtCalls(): void {
		const { operations } = this.run.workload.history;
		while (this.seen < operations.length) this.open.push(operations[this.seen++]);
		for (const { call, outcome } of this.open) {
			if (outcome !== "done") continue;
			this.done++;
			this.emit({ type: "latency", ms: this.ms, value: this.run.world.nowMs - call });
		}
		this.open = this.open.filter(({ returned }) => returned === null);
	}

	private lookAtLedger(): void {
		const { leaders, ledger } = this.run.invariants;
		const { checks, committed } = ledger;
		if (committed > this.committed) this.emit({ type: "commits", ms: this.ms, value: committed - this.committed });
		this.committed = committed;
		const counts = {
			"One leader a term": leaders.size,
			"Log matching": checks.entries,
			"Leader completeness": checks.leaders,
			"One applied history": checks.commits,
			"Linearizable so far": this.done,
			"Hashes equal": checks.states,
		};
		this.state({ type: "checks", ms: this.ms, counts });
	}

	/** Emits a state if it differs from the one before. */
	private state(event: StreamEvent): void {
		const [track, json] = [trackOf(event), JSON.stringify({ ...event, ms: 0 })];
		if (this.states.get(track) === json) return;
		this.states.set(track, json);
		this.emit(event);
	}
}
