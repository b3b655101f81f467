/** The emulated board as the host of an application. host/cluster/application-lines.ts reads what it prints. */
import { Cluster } from "../../core/application/cluster";
import { ClusterError } from "../../core/application/errors";
import type { Host } from "../../core/application/host";
import { type ClusterOptions, checkClusterOptions } from "../../core/application/options";
import * as recipes from "../../core/application/recipes/all";
import { Runtime } from "../../core/application/runtime";
import { STARTING } from "../../core/journal/status";
import type { Limits } from "../../core/limits";
import type { Replica } from "../../core/replica/replica";
import { runJobs, seedRandom } from "../../platform/qemu/application/natives";
import program from "../../platform/qemu/application/program";
import { BoardWiring } from "../../platform/qemu/application/wiring";
import { print, setTurn } from "../../platform/qemu/board";
import { BoardClock } from "../../platform/qemu/clock";
import { BoardEntropy } from "../../platform/qemu/entropy";
import { firmwareBeside } from "../application/firmware";
import { messageOf } from "../esp32/text";
import { announce, boardId, portsOf } from "../qemu-node";
import { ConsoleTrace } from "../shared/events";

/** A program may wait for something before it makes its `Cluster`. After this time the console says what is missing. */
const CLUSTER_MS = 3000;

export class EmulatedBoard implements Host {
	readonly id = boardId();
	node: Replica | null = null;
	readonly limits: Limits;
	readonly clock = new BoardClock();
	readonly entropy = new BoardEntropy();
	private readonly kind: typeof Replica;
	private readonly runtime = new Runtime(this);
	private readonly wiring = new BoardWiring((line) => this.print(line));
	private readonly timers = this.wiring.platform.timers;
	readonly firmware = firmwareBeside(this.runtime, this.timers);
	private readonly events = new ConsoleTrace(print);
	private readonly onUnhandled = (reason: unknown) => this.print(`nobody has caught ${messageOf(reason)}`);
	/** What `trace` has got since its last line ended; null for nothing. */
	private traced: string | null = null;
	private isAnnounced = false;
	private isWoken = false;

	/** @param kind the class that runs these limits */
	constructor(kind: typeof Replica, limits: Limits) {
		this.kind = kind;
		this.limits = limits;
	}

	start(): void {
		const { timers } = this;
		print("firmware: starts the application");
		seedRandom();
		setTurn(() => this.turn());
		timers.set(() => program(this.modules(), (...texts) => this.trace(texts.join(""))).catch((why) => this.crash(why)));
		timers.set(() => this.node ?? this.print("the node waits until the program calls new Cluster()"), CLUSTER_MS);
	}

	print(text: string): void {
		for (const line of text.split("\n")) print(`application: ${line}`);
	}

	wake(): void {
		this.isWoken = true;
	}

	/** host/build/board-modules.ts has the same names. */
	private modules(): object {
		const board = this;
		class BoardCluster extends Cluster {
			constructor(options: ClusterOptions = {}) {
				board.startNode(options);
				super(board.runtime, options.machine === undefined);
			}
		}
		return {
			balsa: { default: BoardCluster, ClusterError },
			"balsa/recipes": recipes,
			"mc/config": { default: {} },
			"./wiring": { default: this.wiring },
			timer: { default: this.timers },
		};
	}

	private startNode(options: ClusterOptions): void {
		if (this.node !== null) throw new Error("a board has only one Cluster; pass the first one around");
		checkClusterOptions(options);
		const ports = portsOf(this.events, true);
		const shared = { network: this.runtime.share(ports.network), firmware: this.firmware };
		this.node = new this.kind({ ...ports, ...shared }, this.limits, options.machine);
		this.wake();
	}

	/** An exception in a timer restarts the board, as on a chip. */
	private crash(thrown: unknown): void {
		this.timers.set(() => {
			throw thrown;
		});
	}

	private trace(text: string): void {
		const all = (this.traced ?? "") + text;
		const end = all.lastIndexOf("\n");
		if (end >= 0) this.print(all.slice(0, end));
		this.traced = all.slice(end + 1) || null;
	}

	/** @returns milliseconds until the next turn at the latest */
	private turn(): number {
		const { node, onUnhandled, timers } = this;
		this.isWoken = false;
		const nodeMs = node === null ? Infinity : node.turn();
		if (!this.isAnnounced && node !== null && node.journalStatus !== STARTING) {
			this.isAnnounced = true;
			announce(node, this.events);
		}
		const runtimeMs = this.runtime.turn();
		runJobs(onUnhandled);
		const pollMs = this.wiring.poll();
		timers.fire();
		runJobs(onUnhandled);
		if (this.traced !== null) this.trace("\n");
		return this.isWoken ? 0 : Math.min(nodeMs, runtimeMs, pollMs, timers.idleMs);
	}
}
