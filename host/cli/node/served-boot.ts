/** One boot of `balsa serve --app`: the member, and a board's program with simulated hardware whose pins print. */
import { setImmediate } from "node:timers/promises";
import { Cluster } from "../../../application/cluster.ts";
import { type ClusterOptions, checkClusterOptions } from "../../../application/options.ts";
import * as recipes from "../../../application/recipes/all.ts";
import { ClusterError } from "../../../application/runtime/errors.ts";
import * as machineModule from "../../../core/define-machine.ts";
import { Supervisor } from "../../../firmware/application/supervisor.ts";
import type { TextStore } from "../../../firmware/board/settings.ts";
import { framesOf, messageOf } from "../../../firmware/board/text.ts";
import { NodeHost } from "../../../platform/node/member/application.ts";
import { type BalsaMember, flashPath, type MemberOptions } from "../../../platform/node/member/member.ts";
import { NoteFile } from "../../../platform/node/member/note-file.ts";
import { Refusal } from "../../../platform/node/refusal.ts";
import { SimulatedOutputs } from "../../../platform/simulated/outputs.ts";
import { provided } from "../../../platform/simulated/provided.ts";
import { Timers } from "../../../platform/simulated/timers.ts";
import { Wiring } from "../../../platform/simulated/wiring.ts";
import { isPlainProgram } from "../../build/project.ts";
import { sendAlerts } from "../../exports/alerts.ts";
import { servePage } from "../../exports/page.ts";
import type { Output } from "../../terminal/output.ts";
import type { Program } from "../../testing/program.ts";
import { SimulatedJobs } from "./simulated-jobs.ts";

/** The resolution of the program's timers. */
const STEP_MS = 10;

/** What outlasts a boot. */
export interface ServedBoard {
	readonly program: Program;
	/** Its `failed` ends the process. */
	readonly options: MemberOptions & Required<Pick<MemberOptions, "failed">>;
	readonly output: Output;
	readonly settings: TextStore;
	onOpened(member: BalsaMember): void;
	/** @param error what has caused the restart, if that is a crash */
	restart(error: unknown): void;
}

export class Boot {
	readonly supervisor: Supervisor;
	readonly #board: ServedBoard;
	readonly #startMs = performance.now();
	readonly #timers = new Timers({
		milliseconds: () => performance.now() - this.#startMs,
		delay: (milliseconds) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, milliseconds),
	});
	readonly #wiring = this.#newWiring();
	readonly #jobPins = new Set<number>();
	#hasPlainPins = false;
	#hasMember = false;
	#steps: NodeJS.Timeout | undefined;
	/** Undefined before the first `Cluster`, and after `halt`. */
	#host: NodeHost | undefined;

	constructor(board: ServedBoard, resetReason: number) {
		const platform = {
			timers: this.#timers,
			firmware: { state: () => 0 },
			isPlain: () => isPlainProgram(board.program.ownCode),
			print: (line: string) => this.#print(line),
			restart: () => board.restart(this.supervisor.failure?.error),
		};
		this.#board = board;
		this.supervisor = new Supervisor(platform, board.settings, resetReason);
	}

	/** @throws Refusal if the member's flash cannot be read */
	start(): void {
		const Own = this.#clusterClass();
		this.#steps = setInterval(() => this.#step(), STEP_MS);
		this.supervisor.start(() => this.#run(Own), Own);
	}

	/** Points the stack of an error to the files and lines of the program's source. */
	locate(error: unknown): unknown {
		if (error instanceof Error) Reflect.set(error, "stack", this.#board.program.locate(error.stack ?? ""));
		return error;
	}

	async resign(): Promise<void> {
		await this.#host?.resign();
	}

	/** Runs each `onStop`, and then no more of the program. @returns when the flash and the port are free again */
	async halt(): Promise<void> {
		const host = this.#host;
		this.#host = undefined;
		clearInterval(this.#steps);
		host?.halt();
		await host?.opened.catch(() => {});
		// Node.js reports the program's last uncaught rejections meanwhile.
		await setImmediate();
	}

	async #run(Own: new () => Cluster): Promise<{ result: unknown }> {
		const { output, program } = this.#board;
		const [timers, wiring] = [this.#timers, this.#wiring];
		const modules = provided({
			Cluster: Own,
			ClusterError,
			machine: machineModule,
			recipes,
			sendAlerts,
			servePage,
			timers,
			wiring,
		});
		const trace = (...texts: unknown[]) => output.out(program.locate(texts.join("")));
		try {
			const { result } = await program.run(modules, { __proto__: null, trace, globalThis: Object.create(globalThis) });
			await result;
		} catch (error) {
			throw this.locate(error);
		}
		if (!this.#hasMember || this.supervisor.isAhead)
			this.#board.options.failed(
				new Refusal("NO_CLUSTER", "the program must call `new Cluster()` before its default export ends"),
			);
		return { result: undefined };
	}

	#newWiring(): Wiring {
		return new Wiring({
			timers: this.#timers,
			ticks: () => Math.floor(performance.now() - this.#startMs),
			dateMs: () => Date.now(),
			zoneSeconds: (dateMs) => -60 * new Date(dateMs).getTimezoneOffset(),
			onJobOutput: (pin) => this.#jobPins.add(pin),
			onOutput: (pin, level, isNew) => {
				this.#hasPlainPins ||= !this.#jobPins.has(pin);
				if (isNew) this.#print(`pin ${pin} is ${level}`);
			},
			onMistake: (explanation) => this.#print(`mistake: ${explanation}`),
		});
	}

	#clusterClass(): new () => Cluster {
		const { supervisor } = this;
		const open = (options: ClusterOptions) => this.#open(options).runtime;
		return class extends Cluster {
			constructor(options: ClusterOptions = {}) {
				supervisor.expectFirst();
				checkClusterOptions(options);
				const ahead = supervisor.handOver(options);
				super(ahead ?? open(options), options.machine === undefined, ahead === null);
			}
		};
	}

	/** Starts the member. It has no use for the option `radio`. */
	#open(given: ClusterOptions): NodeHost {
		const { onOpened, options } = this.#board;
		const { machine } = given;
		const host = new NodeHost(
			{ ...options, ...(machine && { machine }) },
			(line) => this.#print(line),
			this.supervisor,
		);
		const { runtime } = host;
		this.#host = host;
		this.#hasMember = true;
		this.supervisor.attach(runtime, given);
		host.outputs = new SimulatedOutputs(this.#wiring, () => runtime.nowMs);
		const note = new NoteFile(flashPath(options.data, options.id), "jobs");
		runtime.begin(new SimulatedJobs(runtime, note, () => this.#hasPlainPins));
		// A member that was still waiting to return fails by the halt.
		host.opened.then(onOpened, (error) => this.#host && options.failed(error));
		return host;
	}

	#step(): void {
		try {
			this.#timers.fire(STEP_MS);
		} catch (error) {
			if (this.supervisor.survives(error)) return;
			this.#print(`uncaught ${messageOf(error)}`);
			for (const frame of framesOf(error)) this.#print(`  ${this.#board.program.locate(frame)}`);
			this.#board.restart(error);
		}
	}

	#print(line: string): void {
		this.#board.output.out(`${line}\n`);
	}
}
