/** `balsa serve --app`: runs the file of a board's application beside the member, with simulated hardware whose pins print. */
import { Cluster } from "../../../application/cluster.ts";
import { type ClusterOptions, checkClusterOptions } from "../../../application/options.ts";
import * as recipes from "../../../application/recipes/all.ts";
import { ClusterError } from "../../../application/runtime/errors.ts";
import { RESET_POWER_ON } from "../../../core/text/resets.ts";
import { Supervisor } from "../../../firmware/application/supervisor.ts";
import { framesOf, messageOf } from "../../../firmware/board/text.ts";
import { NodeHost } from "../../../platform/node/member/application.ts";
import { type BalsaMember, flashPath, type MemberOptions } from "../../../platform/node/member/member.ts";
import { NoteFile } from "../../../platform/node/member/note-file.ts";
import { Refusal } from "../../../platform/node/refusal.ts";
import { SimulatedOutputs } from "../../../platform/simulated/outputs.ts";
import { provided } from "../../../platform/simulated/provided.ts";
import { Timers } from "../../../platform/simulated/timers.ts";
import { Wiring } from "../../../platform/simulated/wiring.ts";
import { sendAlerts } from "../../exports/alerts.ts";
import { servePage } from "../../exports/page.ts";
import type { Output } from "../../terminal/output.ts";
import { compileProgram, type Program, programPath } from "../../testing/program.ts";
import { SimulatedJobs } from "./simulated-jobs.ts";

/** The resolution of the application's timers. */
const STEP_MS = 10;
const ADVICE = "for other modules, write a program for Node.js that imports balsa (docs/application.md)";

type Served = Pick<BalsaMember, "replica" | "running" | "port" | "resign" | "close">;
type Options = MemberOptions & Required<Pick<MemberOptions, "failed">>;
export type Open = (options: Options) => Promise<Served>;

/** A crash ends the process, as does a program that ends without a `Cluster`. So does a restart, and there is no setting. */
function supervisorOf(timers: Timers, print: (line: string) => void, restart: () => void): Supervisor {
	const platform = { timers, firmware: { state: () => 0 }, print, restart };
	return new Supervisor(platform, { read: () => "", write() {} }, RESET_POWER_ON);
}

class Application {
	readonly #options: Options;
	readonly #output: Output;
	readonly #startMs = performance.now();
	readonly #timers = new Timers({
		milliseconds: () => performance.now() - this.#startMs,
		delay: (milliseconds) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, milliseconds),
	});
	readonly #steps = setInterval(() => this.#step(), STEP_MS);
	readonly #wiring = this.#newWiring();
	readonly #supervisor = supervisorOf(
		this.#timers,
		(line) => this.#print(line),
		() => this.#fail(new Error("the top level of the program has not finished; start it again")),
	);
	readonly #jobPins = new Set<number>();
	#hasPlainPins = false;
	#host: NodeHost | null = null;
	#locate = (text: string) => text;

	constructor(options: Options, output: Output) {
		this.#options = options;
		this.#output = output;
	}

	/** @returns when the program has made its `Cluster`. Its default export may go on forever */
	start(program: Program): Promise<NodeHost> {
		this.#locate = program.locate;
		return new Promise((resolve, reject) => {
			const Own = this.#clusterClass(resolve);
			const modules = provided({
				Cluster: Own,
				ClusterError,
				recipes,
				sendAlerts,
				servePage,
				timers: this.#timers,
				wiring: this.#wiring,
			});
			const trace = (...texts: unknown[]) => this.#output.out(program.locate(texts.join("")));
			const ended = program.run(modules, { __proto__: null, trace, globalThis: Object.create(globalThis) });
			const refusal = new Refusal("NO_CLUSTER", "the program must call `new Cluster()` before its default export ends");
			const onEnd = (error: unknown) => {
				this.#locateStack(error);
				// This does nothing once the `Cluster` is made.
				reject(error);
			};
			ended.then(({ result }) => Promise.resolve(result).then(() => onEnd(refusal), onEnd), onEnd);
			this.#supervisor.start(() => ended, Own);
		});
	}

	onUncaught(error: unknown): void {
		this.#locateStack(error);
		this.#supervisor.onUncaught(error);
	}

	#locateStack(error: unknown): void {
		if (error instanceof Error) Reflect.set(error, "stack", this.#locate(error.stack ?? ""));
	}

	close(): void {
		clearInterval(this.#steps);
		this.#host?.close();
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

	#clusterClass(made: (host: NodeHost) => void): new () => Cluster {
		const makeHost = ({ machine }: ClusterOptions) => {
			this.#supervisor.expectFirst();
			const failed = (error: unknown) => this.#fail(error);
			this.#host = new NodeHost(
				{ ...this.#options, failed, ...(machine && { machine }) },
				(line) => this.#print(line),
				this.#supervisor,
			);
			this.#supervisor.attach(this.#host.runtime, {});
			const { runtime } = this.#host;
			this.#host.outputs = new SimulatedOutputs(this.#wiring, () => runtime.nowMs);
			const note = new NoteFile(flashPath(this.#options.data, this.#options.id), "jobs");
			runtime.begin(new SimulatedJobs(runtime, note, () => this.#hasPlainPins));
			made(this.#host);
			return this.#host;
		};
		return class extends Cluster {
			constructor(options: ClusterOptions = {}) {
				checkClusterOptions(options);
				super(makeHost(options).runtime, options.machine === undefined);
			}
		};
	}

	#step(): void {
		try {
			this.#timers.fire(STEP_MS);
		} catch (error) {
			if (this.#supervisor.survives(error)) return;
			for (const frame of framesOf(error)) this.#print(`  ${this.#locate(frame)}`);
			this.#fail(error);
		}
	}

	/** Ends the member, where a board would restart. */
	#fail(error: unknown): void {
		this.close();
		this.#options.failed(error);
	}

	#print(line: string): void {
		this.#output.out(`${line}\n`);
	}
}

/** @returns a function like `BalsaMember.open`. An exception that would restart a board goes to `failed`, after each `onStop` */
export function opener(file: string, output: Output): Open {
	// The program starts a second time if its member takes the cluster's profile.
	let latest: Application | undefined;
	process.on("unhandledRejection", (error) => latest?.onUncaught(error));
	return async (options) => {
		const program = await (async () => compileProgram(programPath(file), ADVICE))().catch((error) => {
			throw new Refusal("BAD_PROGRAM", messageOf(error));
		});
		const application = new Application(options, output);
		latest = application;
		try {
			const host = await application.start(program);
			const { port, replica, running } = await host.opened;
			return { port, replica, running, resign: () => host.resign(), close: () => application.close() };
		} catch (error) {
			application.close();
			throw error;
		}
	};
}
