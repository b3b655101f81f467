/** The member that a client board talks to. It runs in the same engine, and takes all of its memory at its start. */
import { Command, PUT, REGISTER } from "../../../core/command.ts";
import { ENTRY_COMMAND } from "../../../core/entry.ts";
import { PROFILE_A } from "../../../core/limits.ts";
import type { Network } from "../../../core/ports.ts";
import { DONE } from "../../../core/reasons.ts";
import type { Member } from "../../../core/replica/member.ts";
import { Replica } from "../../../core/replica/replica.ts";
import { OPERATION_WRITE } from "../../../core/wire/client-messages.ts";
import { NATIVE_CIPHER } from "../../../platform/native/cipher.ts";
import type { Plan } from "../../../platform/qemu/chip/plan";
import { BoardEntropy } from "../../../platform/qemu/entropy.ts";
import { BoardFlash } from "../../../platform/qemu/flash.ts";
import { DEFAULT_PORT } from "../../board/identity.ts";

const STEP_MS = 20;
const START_MS_MAX = 60_000;

/** One end of a cable. */
class Socket implements Network {
	sourceAddress = 1;
	readonly sourcePort = DEFAULT_PORT;
	readonly waiting: Uint8Array[] = [];
	other!: Socket;

	receive(buffer: Uint8Array): number {
		const datagram = this.waiting.shift() ?? [];
		buffer.set(datagram);
		return datagram.length;
	}

	send(address: number, _port: number, buffer: Uint8Array, length: number): void {
		this.sourceAddress = address;
		this.other.waiting.push(buffer.slice(0, length));
	}
}

export class ServingMember {
	/** The client's. */
	readonly socket = new Socket();
	onReadable = (): void => {};
	private readonly node: Replica;
	/** The member has started so long before the client. */
	private aheadMs = 0;

	constructor(clock: { readonly nowMs: number }, { key, value }: NonNullable<Plan["record"]>) {
		const network = new Socket();
		[network.other, this.socket.other] = [this.socket, network];
		const ports = {
			network,
			flash: new BoardFlash(),
			clock: { milliseconds: () => this.aheadMs + clock.nowMs },
			entropy: new BoardEntropy(),
			trace: { event() {} },
			gauges: { gauge: () => 0 },
			cipher: NATIVE_CIPHER,
		};
		this.node = new Replica(ports, PROFILE_A);
		const session = this.apply({ operation: REGISTER }, [], []);
		this.apply({ operation: PUT, session, sequence: 1 }, key, value);
	}

	get revision(): number {
		return (this.node.member as Member).store.revision;
	}

	turn(): void {
		this.node.turn();
		if (this.socket.waiting.length > 0) this.onReadable();
	}

	private runUntil(isDone: () => boolean): void {
		for (; !isDone(); this.aheadMs += STEP_MS) {
			if (this.aheadMs > START_MS_MAX) throw new Error("the member does not start");
			this.node.turn();
		}
	}

	/** @returns the command's index in the log */
	private apply(fields: Partial<Command>, key: readonly number[], value: readonly number[]): number {
		const { raft, requests } = this.node.member as Member;
		const command = Object.assign(new Command(), fields, { keyLength: key.length, valueLength: value.length });
		const bytes = new Uint8Array(PROFILE_A.commandBytes);
		const length = command.write(bytes, 0, bytes.length, Uint8Array.from(key), Uint8Array.from(value));
		const call = requests.calls.openLocal(OPERATION_WRITE);
		// `Replica.propose` is for applications, and refuses a client's record.
		this.runUntil(() => raft.propose(ENTRY_COMMAND, bytes, 0, length, call) === DONE);
		this.runUntil(() => raft.appliedIndex === raft.log.lastIndex);
		return raft.appliedIndex;
	}
}
