/** The emulated board as the host of an application that runs beside a node. */
import { Cluster } from "../../core/application/cluster";
import type { Host, OutputDriver, TimeSocket } from "../../core/application/host";
import { type ClusterOptions, checkClusterOptions } from "../../core/application/options";
import { Runtime } from "../../core/application/runtime";
import { STARTING } from "../../core/journal/status";
import type { Limits } from "../../core/limits";
import type { Replica } from "../../core/replica/replica";
import { outputDrive } from "../../platform/qemu/application/natives";
import { counter, print, RESET_REASON, setTurn } from "../../platform/qemu/board";
import { BoardClock } from "../../platform/qemu/clock";
import { BoardEntropy } from "../../platform/qemu/entropy";
import { SimulatedTimeServer } from "../../platform/simulated/time-server";
import { firmwareBeside } from "../application/firmware";
import { Supervisor } from "../application/supervisor";
import { announce, boardId, portsOf } from "../qemu-node";
import { ConsoleTrace } from "../shared/events";
import { Program, say } from "./program";
import { RETAINED } from "./retained";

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
	private readonly program = new Program((platform) => new Supervisor(platform, RETAINED, counter(RESET_REASON)));
	readonly firmware = firmwareBeside(this.runtime, this.program.timers);
	private readonly events = new ConsoleTrace(print);
	private isAnnounced = false;
	private isWoken = false;

	/** @param kind the class that runs these limits */
	constructor(kind: typeof Replica, limits: Limits) {
		this.kind = kind;
		this.limits = limits;
	}

	get outputs(): OutputDriver {
		return { open: (pin, offLevel) => this.program.wiring.openForJob(pin, offLevel), drive: outputDrive };
	}

	get timeSocket(): TimeSocket {
		return new SimulatedTimeServer(this.program.wiring.platform);
	}

	start(): void {
		const board = this;
		this.program.start(
			class extends Cluster {
				constructor(options: ClusterOptions = {}) {
					board.startNode(options);
					super(board.runtime, options.machine === undefined);
				}
			},
		);
		this.program.timers.set(() => this.node ?? say("the node waits until the program calls new Cluster()"), CLUSTER_MS);
		setTurn(() => this.turn());
	}

	print(text: string): void {
		say(text);
	}

	wake(): void {
		this.isWoken = true;
	}

	private startNode(options: ClusterOptions): void {
		if (this.node !== null) throw new Error("a board has only one Cluster; pass the first one around");
		checkClusterOptions(options);
		const { supervisor } = this.program;
		supervisor.attach(this.runtime, options);
		if (supervisor.pauseMs > 0) return;
		const ports = portsOf(this.events, true);
		const shared = { network: this.runtime.share(ports.network), firmware: this.firmware, program: supervisor };
		this.node = new this.kind({ ...ports, ...shared, jobs: this.runtime }, this.limits, options.machine);
		this.wake();
	}

	/** @returns milliseconds until the next turn at the latest */
	private turn(): number {
		const { node } = this;
		this.isWoken = false;
		const nodeMs = node === null ? Infinity : node.turn();
		if (!this.isAnnounced && node !== null && node.journalStatus !== STARTING) {
			this.isAnnounced = true;
			announce(node, this.events);
		}
		const runtimeMs = this.runtime.turn();
		const programMs = this.program.turn();
		return this.isWoken ? 0 : Math.min(nodeMs, runtimeMs, programMs);
	}
}
