/**
 * Lets a `Cluster` run in a process that is not a member. On a board, the calls of a `Cluster` wait in a short queue for
 * the board's own client. Here they go straight to a `Connection`, which has room for more calls and finds the leader.
 */
import { randomInt } from "node:crypto";
import { hostname } from "node:os";
import { type Caller, Calls, type Request } from "../../../application/access/call-queue.ts";
import type { Host, Remote } from "../../../application/access/host.ts";
import { Lease } from "../../../application/job/lease.ts";
import { CLOSED, ClusterError } from "../../../application/runtime/errors.ts";
import { Runtime } from "../../../application/runtime/runtime.ts";
import { COMMAND_OVERHEAD_BYTES } from "../../../core/client/limits.ts";
import { U48_MAX } from "../../../core/command.ts";
import { type Limits, PROFILE_L } from "../../../core/limits.ts";
import { BUSY } from "../../../core/reasons.ts";
import { Alarm } from "../drivers/alarm.ts";
import { NodeEntropy } from "../drivers/entropy.ts";
import { type Connection, LIMITS, TIMER_MS_MAX } from "./connection.ts";
import { withPrefix } from "./data.ts";
import { RemoteView } from "./remote-view.ts";

/** A client does not know the cluster's profile. So it sends whatever fits a request, and the cluster checks the sizes. */
const LARGEST: Limits = Object.freeze({
	...PROFILE_L,
	keyBytes: LIMITS.requestBytes,
	valueBytes: LIMITS.requestBytes,
	commandBytes: LIMITS.requestBytes + COMMAND_OVERHEAD_BYTES,
});

class DirectCalls extends Calls {
	readonly #host: RemoteHost;
	/** The requests that may not begin yet. */
	readonly #held: Request[] = [];

	constructor(host: RemoteHost, caller: Caller) {
		super(caller);
		this.#host = host;
	}

	override get timeoutMs(): number {
		return this.#host.connection.defaultTimeoutMs;
	}

	override add(request: Request, deadlineMs: number): void {
		request.deadlineMs = deadlineMs;
		if (request.mayBegin) void this.#make(request).then(() => this.#host.wake());
		else this.#held.push(request);
	}

	override turn(): void {
		for (const request of this.#held.splice(0)) {
			if (this.#host.runtime.nowMs >= request.deadlineMs) request.end(BUSY, null);
			else this.add(request, request.deadlineMs);
		}
	}

	async #make(request: Request): Promise<void> {
		const { connection } = this.#host;
		if (!connection.isOpen) return request.end(CLOSED, null);
		const { isEnded, reason } = await connection.call(
			Math.max(1, request.deadlineMs - connection.now()),
			(client, call) => request.begin(client, call),
			(call) => {
				// The client reuses the record of a call, so the request must read it now.
				if (call !== undefined) request.end(call.reason, call);
				return { isEnded: call !== undefined };
			},
		);
		if (!isEnded) request.end(reason, null);
	}
}

class RemoteRuntime extends Runtime {
	override readonly calls: Calls;

	constructor(host: RemoteHost) {
		super(host);
		this.calls = new DirectCalls(host, this.side);
	}

	/** An error is made when a datagram or a timer arrives, so its own stack has no line of the program. */
	override traced<Result>(call: Promise<Result>): Promise<Result> {
		const caller = new Error();
		return call.catch((error) => {
			if (error instanceof ClusterError) error.stack = String(caller.stack).replace(/^.*\n.*/, () => String(error));
			throw error;
		});
	}
}

export class RemoteHost implements Host {
	/** Random, because it names the receipt of `update` and `add`, which no other process may share. */
	readonly id = randomInt(2 ** 32, U48_MAX);
	readonly node = null;
	readonly limits = LARGEST;
	/** That of the connection, by which a lease counts from its request. */
	readonly clock = { milliseconds: () => this.connection.now() };
	readonly entropy = new NodeEntropy();
	readonly remote: Remote;
	readonly connection: Connection;
	readonly runtime: Runtime;
	readonly #alarm = new Alarm(() => this.#turn());
	#jumps = 0;
	#isWoken = false;

	/** @param prefix of the receipt's key */
	constructor(connection: Connection, prefix: string) {
		this.connection = connection;
		this.remote = {
			link: { client: null, hasLeader: true },
			prefix,
			label: `${hostname()} ${process.pid}`,
			view: (from, to) => new RemoteView(connection, from, to ?? withPrefix(from)[1], () => this.#turn()),
			sleep() {},
		};
		this.runtime = new RemoteRuntime(this);
	}

	print(line: string): void {
		this.connection.warn(line);
	}

	systemTimeMs(): number {
		return Date.now();
	}

	wake(): void {
		if (!this.#isWoken) setImmediate(() => this.#turn());
		this.#isWoken = true;
	}

	/** Closes the socket and clears the timer, so that the process can end. Calls under way end as if they had timed out. */
	destroy(): void {
		this.connection.destroy();
		this.#alarm.clear();
		// This also ends the waits that outlast `close`.
		this.runtime.closings = Infinity;
		this.wake();
	}

	#turn(): void {
		const { connection, runtime } = this;
		const { jumps } = connection;
		if (jumps !== this.#jumps) for (const one of runtime.activities) if (one instanceof Lease) one.hurry();
		this.#jumps = jumps;
		this.#isWoken = false;
		const idleMs = runtime.turn();
		if (connection.isOpen && !runtime.isIdle) this.#alarm.set(Math.min(idleMs, TIMER_MS_MAX));
	}
}
