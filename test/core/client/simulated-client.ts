/** The production client in the simulated world of whole replicas and network. */
import type { Call } from "../../../core/client/call.ts";
import { Client } from "../../../core/client/client.ts";
import type { ClientLimits } from "../../../core/client/limits.ts";
import { ClientEnd } from "../../../sim/world/client-end.ts";
import { CLUSTER_HIGH, CLUSTER_LOW, type World } from "../../../sim/world/world.ts";
import { type Answer, answerOf } from "./answer.ts";

const LIMITS: ClientLimits = Object.freeze({ members: 7, writes: 8, reads: 8, requestBytes: 640 });

export type SimulatedAnswer = Answer;

const bytesOf = (text: string): Uint8Array => Uint8Array.from(Buffer.from(text));

export class SimulatedClient {
	readonly client: Client;
	readonly #end: ClientEnd;
	readonly #waiting = new Map<number, (answer: SimulatedAnswer) => void>();
	#calls = 0;

	/** @param number number of the client, from 1: sets its address and, with the world's seed, its nonce */
	constructor(world: World, number: number, seed: number) {
		this.client = new Client(LIMITS, CLUSTER_HIGH, CLUSTER_LOW, seed, number << 16, seed + number);
		const onAnswer = (call: Call) => {
			const answered = this.#waiting.get(call.call);
			this.#waiting.delete(call.call);
			answered?.(answerOf(call, world.nowMs));
		};
		this.#end = new ClientEnd(world, number, onAnswer, LIMITS, this.client);
	}

	put(key: string, value: string, answered: (answer: SimulatedAnswer) => void): boolean {
		const [k, v] = [bytesOf(key), bytesOf(value)];
		return this.call((client, call) => client.put(call, k, 0, k.length, v, 0, v.length), answered);
	}

	compareAndPut(key: string, expected: number, value: string, answered: (answer: SimulatedAnswer) => void): boolean {
		const [k, v] = [bytesOf(key), bytesOf(value)];
		return this.call((client, call) => client.compareAndPut(call, expected, k, 0, k.length, v, 0, v.length), answered);
	}

	get(key: string, answered: (answer: SimulatedAnswer) => void): boolean {
		const k = bytesOf(key);
		return this.call((client, call) => client.get(call, k, 0, k.length), answered);
	}

	close(answered: (answer: SimulatedAnswer) => void): boolean {
		return this.call((client, call) => client.close(call), answered);
	}

	/** @returns false when the client refused the call at once; else it calls `answered` once */
	call(verb: (client: Client, call: number) => number, answered: (answer: SimulatedAnswer) => void): boolean {
		const call = ++this.#calls;
		const onBegun = () => this.#waiting.set(call, answered);
		return this.#end.begin(call, (client) => verb(client, call), onBegun);
	}
}
