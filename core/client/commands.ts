/**
 * The client's side of a state machine of one's own (core/state-machine.ts). `Client.get` asks its `query`: the key is
 * the question, and the value is the answer.
 */
import { OPERATION_WRITE } from "../wire/client-messages";
import type { Client } from "./client";

/**
 * Sends a command to the leader, which proposes it. The answer carries the reply of the state machine.
 *
 * The client sends the command again until it has an answer, and the network may double it. No session protects it, as
 * one protects the writes of the key-value store. So the state machine must take a command twice without harm.
 */
export function propose(client: Client, call: number, bytes: Uint8Array, offset: number, length: number): number {
	return client.ask(call, client.question(OPERATION_WRITE).withFirst(bytes, offset, length));
}
