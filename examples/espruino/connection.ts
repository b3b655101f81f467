/** A client of core/client with a UDP socket of Espruino, its timer, and a callback for each call. */
import type { Call } from "../../core/client/call.ts";
import { Client } from "../../core/client/client.ts";
import type { Verb } from "../../core/client/recipes/driver.ts";
import { DATAGRAM_BYTES } from "../../core/limits.ts";
import { DONE } from "../../core/reasons.ts";
import { bytesOf, createSocket, random32, type Socket, textOf, wallMs } from "./espruino.ts";

export interface Options {
	/** The cluster's id, 16 hexadecimal digits. */
	readonly cluster: string;
	/** All members that may lead, with IPv4 addresses. */
	readonly members: readonly { readonly id: number; readonly address: string; readonly port: number }[];
}

/** The call is valid only until the callback begins another one. It is absent after an immediate refusal. */
export type Answered = (reason: number, call?: Call) => void;

export class Connection {
	readonly client: Client;
	/** By the number of a call: what gets its answer. */
	readonly waiting: { [call: number]: Answered } = {};
	calls = 0;
	private readonly members: Options["members"];
	private readonly socket: Socket;
	private timer: ReturnType<typeof setTimeout> | undefined;
	private offsetMs = -wallMs();

	constructor({ cluster, members }: Options) {
		if (cluster.length !== 16) throw new Error("the cluster's id needs 16 hexadecimal digits");
		const limits = { members: members.length, writes: 2, reads: 4, requestBytes: 640 };
		const half = (at: number) => parseInt(cluster.slice(at, at + 8), 16);
		this.client = new Client(limits, half(0), half(8), random32(), random32(), random32());
		this.members = members;
		// The socket wants an address as text, so the client gets the member's place in the list.
		for (let at = 0; at < members.length; at++) this.client.members.set(members[at].id, at, members[at].port);
		// Espruino puts the sender's address in the same buffer.
		this.socket = createSocket(DATAGRAM_BYTES + 16);
		this.socket.on("message", (text) => this.input(() => this.client.receive(bytesOf(text), text.length)));
	}

	/** Milliseconds that never go back, although `setTime` may set the board's clock back. */
	nowMs(): number {
		const now = wallMs();
		this.offsetMs = Math.max(this.offsetMs, this.client.attempts.nowMs - now);
		return now + this.offsetMs;
	}

	call(verb: Verb, answered: Answered): void {
		this.input(() => {
			const reason = verb(this.client, ++this.calls);
			if (reason === DONE) this.waiting[this.calls] = answered;
			else setTimeout(() => answered(reason), 0);
		});
	}

	/** Gives the client the time and an input, and then takes its outputs. */
	input(give: () => void): void {
		const { client } = this;
		client.tick(this.nowMs());
		give();
		while (client.nextDatagram())
			this.socket.send(
				textOf(client.datagram, 0, client.datagramLength),
				client.sendPort,
				this.members[client.sendAddress].address,
			);
		if (this.timer !== undefined) clearTimeout(this.timer);
		const waitMs = client.nextDeadlineMs() - client.attempts.nowMs;
		this.timer = waitMs === Infinity ? undefined : setTimeout(() => this.input(() => {}), waitMs);
		for (let call = client.nextAnswer(); call !== null; call = client.nextAnswer()) {
			const answered = this.waiting[call.call];
			delete this.waiting[call.call];
			answered(call.reason, call);
		}
	}
}
