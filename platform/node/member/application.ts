/** The module "balsa" on Node.js: an application beside a member in the same process (docs/client.md). */
import { existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { inspect } from "node:util";
import type { Host, OutputDriver } from "../../../application/access/host.ts";
import { Cluster } from "../../../application/cluster.ts";
import { type ClusterOptions, checkClusterOptions } from "../../../application/options.ts";
import { lookForProblems } from "../../../application/problems/reporter.ts";
import { troubleOf } from "../../../application/runtime/errors.ts";
import { Runtime } from "../../../application/runtime/runtime.ts";
import { TIMEOUT_MS } from "../../../core/client/timing.ts";
import type { Limits } from "../../../core/limits.ts";
import type { NodePorts } from "../../../core/replica/node-ports.ts";
import type { Replica } from "../../../core/replica/replica.ts";
import { Alarm } from "../drivers/alarm.ts";
import { NodeClock } from "../drivers/clock.ts";
import { NodeEntropy } from "../drivers/entropy.ts";
import { Refusal } from "../refusal.ts";
import { BalsaMember, flashPath, type MemberOptions } from "./member.ts";
import { NoteFile } from "./note-file.ts";
import { profileOfFile } from "./profile.ts";

/** How long a planned stop waits until the cluster has revoked the leases. Otherwise they end by themselves. */
const FAREWELL_MS = 1000;
const FAREWELL_LOOK_MS = 10;

type Program = NonNullable<NodePorts["program"]> & Pick<Host, "onUncaught">;

export interface NodeClusterOptions extends ClusterOptions {
	/** Only on Node.js, which needs it: the member that this process is, as for `BalsaMember.open`. */
	readonly member?: Omit<MemberOptions, "machine" | "guest">;
}

export class NodeHost implements Host {
	readonly id: number;
	readonly limits: Limits;
	readonly clock = new NodeClock();
	readonly entropy = new NodeEntropy();
	readonly runtime = new Runtime(this);
	readonly print: (line: string) => void;
	readonly note: NoteFile;
	/** `balsa serve --app` has simulated pins. */
	outputs?: OutputDriver;
	/** Rejects as `BalsaMember.open` does. */
	readonly opened: Promise<BalsaMember>;
	readonly #alarm = new Alarm(() => this.wake());
	readonly #program: Program;
	readonly #failed: MemberOptions["failed"];
	#member: BalsaMember | null = null;
	#hasEnded = false;
	#isHalted = false;

	/** @throws Refusal NO_DATA */
	constructor(options: MemberOptions, print: (line: string) => void, program: Program = {}) {
		const path = flashPath(options.data, options.id);
		if (!existsSync(path)) throw new Refusal("NO_DATA", `${path} does not exist; create it with \`balsa format\``);
		this.id = options.id;
		this.limits = profileOfFile(path).limits;
		this.print = print;
		this.note = new NoteFile(path);
		this.#program = program;
		this.#failed = options.failed;
		this.opened = this.#open(options, program);
	}

	get node(): Replica | null {
		return this.#member?.replica ?? null;
	}

	systemTimeMs(): number {
		return Date.now();
	}

	lookForProblems(): void {
		if (!this.#hasEnded) lookForProblems(this.runtime, this.#program.failure);
	}

	/** Without a supervisor, a crash ends the member as a failure of its node does. */
	onUncaught(thrown: unknown): boolean {
		if (this.#program.onUncaught && !this.#hasEnded) return this.#program.onUncaught(thrown);
		const goesOn = this.#hasEnded || troubleOf(thrown) !== undefined;
		if (goesOn) this.print(`nobody has caught ${thrown instanceof Error ? thrown : inspect(thrown)}`);
		else setImmediate(() => this.#hasEnded || this.#fail(thrown));
		return goesOn;
	}

	wake(): void {
		if (this.#member === null) setImmediate(() => this.#turn());
		else this.#member.wake();
	}

	/** Runs each `onStop`, and lets other members take over the application's tasks and the leadership. */
	async resign(): Promise<void> {
		await new Promise<void>((resolve) => this.runtime.windDown(resolve));
		const endMs = this.runtime.nowMs + FAREWELL_MS;
		while (!this.runtime.isIdle && this.runtime.nowMs < endMs) await sleep(FAREWELL_LOOK_MS);
		await this.#member?.resign();
	}

	/** Runs each `onStop`, and ends the member at once. */
	close(): void {
		this.#hasEnded = true;
		this.#member?.close();
		this.#member = null;
		this.#alarm.clear();
		this.runtime.closeAll();
	}

	/** As `close`, but the calls that wait never settle. So the program stops where it is, as at a board's restart. */
	halt(): void {
		this.close();
		this.#isHalted = true;
	}

	#fail(error: unknown): void {
		const failed = this.#failed;
		this.close();
		if (failed === undefined) throw error;
		failed(error);
	}

	async #open(options: MemberOptions, program: Program): Promise<BalsaMember> {
		const waitsToReturn = () => !this.#hasEnded && (options.waitsToReturn?.() ?? true);
		try {
			const member = await BalsaMember.open({
				...options,
				failed: (error) => this.#fail(error),
				waitsToReturn,
				guest: {
					program,
					jobs: this.runtime,
					share: (network) => this.runtime.share(network),
					turn: () => this.#turn(),
				},
			});
			if (this.#hasEnded) member.close();
			else this.#member = member;
			return member;
		} catch (error) {
			this.close();
			throw error;
		}
	}

	#turn(): void {
		if (this.#isHalted) return;
		const idleMs = this.runtime.turn();
		// After the end, only calls that wait for their time limit keep the process alive.
		if (!this.#hasEnded || idleMs <= TIMEOUT_MS) this.#alarm.set(idleMs);
	}
}

export class NodeCluster extends Cluster {
	/** Only on Node.js. Resolves when the member runs, and rejects as `BalsaMember.open` does. No call has to wait for it. */
	readonly opened: Promise<void>;
	readonly #host: NodeHost;

	constructor(options: NodeClusterOptions = {}) {
		const { member, ...others } = options;
		checkClusterOptions(others);
		if (!Array.isArray(member?.peers) || typeof member.data !== "string")
			throw new TypeError(
				"on Node.js a Cluster needs the option member: { id, peers, data }; `balsa serve --app FILE` runs a board's program",
			);
		const { machine } = others;
		const host = new NodeHost({ ...member, ...(machine && { machine }) }, (line) => console.error(line));
		super(host.runtime, machine === undefined);
		this.#host = host;
		this.opened = host.opened.then(() => {});
	}

	/** Only on Node.js. As `close`, and then hands leadership over and ends the member, so that the process can end. */
	async stop(): Promise<void> {
		this.close();
		await this.#host.resign();
		this.#host.close();
		await this.#host.opened.catch(() => {});
	}
}
