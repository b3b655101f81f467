/**
 * Lets a `Cluster` run in a process that is not a member. On a board, the calls of a `Cluster` wait in a short queue for
 * the board's own client. Here they go straight to a `Connection`, which has room for more calls and finds the leader.
 */
import { randomInt } from "node:crypto";
import { Calls, type Request } from "../../../core/application/calls";
import { CLOSED } from "../../../core/application/errors";
import type { Host, Remote } from "../../../core/application/host";
import { Runtime } from "../../../core/application/runtime";
import { COMMAND_OVERHEAD_BYTES } from "../../../core/client/limits";
import { U48_MAX } from "../../../core/command";
import { type Limits, PROFILE_L } from "../../../core/limits";
import { Alarm } from "../drivers/alarm";
import { NodeClock } from "../drivers/clock";
import { NodeEntropy } from "../drivers/entropy";
import { type Connection, LIMITS } from "./connection";

/** A client does not know the cluster's profile. So it sends whatever fits a request, and the cluster checks the sizes. */
const LARGEST: Limits = Object.freeze({
	...PROFILE_L,
	keyBytes: LIMITS.requestBytes,
	valueBytes: LIMITS.requestBytes,
	commandBytes: LIMITS.requestBytes + COMMAND_OVERHEAD_BYTES,
});

class DirectCalls extends Calls {
	readonly #host: RemoteHost;

	constructor(host: RemoteHost) {
		super(host);
		this.#host = host;
	}

	override add(request: Request): void {
		void this.#make(request).then(() => this.#host.wake());
	}

	async #make(request: Request): Promise<void> {
		const { connection } = this.#host;
		if (!connection.isOpen) return request.end(CLOSED, null);
		const { isEnded, reason } = await connection.call(
			undefined,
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
		this.calls = new DirectCalls(host);
	}
}

export class RemoteHost implements Host {
	/** Random, because it names the receipt of `update` and `add`, which no other process may share. */
	readonly id = randomInt(2 ** 32, U48_MAX);
	readonly node = null;
	readonly limits = LARGEST;
	readonly clock = new NodeClock();
	readonly entropy = new NodeEntropy();
	readonly remote: Remote;
	readonly connection: Connection;
	readonly runtime: Runtime;
	readonly #alarm = new Alarm(() => this.#turn());

	/** @param prefix of the receipt's key */
	constructor(connection: Connection, prefix: string) {
		this.connection = connection;
		this.remote = { link: { client: null, hasLeader: true }, prefix, sleep() {} };
		this.runtime = new RemoteRuntime(this);
	}

	print(line: string): void {
		this.connection.warn(line);
	}

	wake(): void {
		setImmediate(() => this.#turn());
	}

	/** Closes the socket and clears the timer, so that the process can end. Calls under way end as if they had timed out. */
	destroy(): void {
		this.connection.destroy();
		this.#alarm.clear();
	}

	#turn(): void {
		const idleMs = this.runtime.turn();
		if (this.connection.isOpen) this.#alarm.set(idleMs);
	}
}
