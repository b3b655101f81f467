/**
 * Keeps a second bridge from disturbing the first. Both have one client id, so the broker would disconnect the first.
 * The status "online" does not prove that a bridge runs, because it outlasts a power cut. So a new bridge connects under
 * another id first, and asks on `topics.bridge`. Only a running bridge answers.
 */
import type { MqttClient } from "mqtt";
import { pause } from "./follow";
import type { Topics } from "./topics";

export const PING = "ping";
export const PONG = "pong";

const PING_MS = 1000;
/** After this many unanswered pings, the status "online" counts as left over from a bridge that has died. */
const PINGS_AT_START = 3;
/** A bridge that has answered before may miss this many pings, so that it can restart without being replaced. */
const PINGS_AFTER_RIVAL = 15;

export class Rival {
	readonly #topics: Topics;
	readonly #onHeard: () => void;
	#wasHeard = false;

	constructor(topics: Topics, onHeard: () => void) {
		this.#topics = topics;
		this.#onHeard = onHeard;
	}

	/** Resolves when no other bridge answers, or when the client has lost its connection. */
	async outwait(client: MqttClient, signal: AbortSignal): Promise<void> {
		const { bridge, status } = this.#topics;
		let pings = this.#wasHeard ? PINGS_AFTER_RIVAL : 0;
		client.on("message", (topic, payload) => {
			if (topic === status && `${payload}` === "online") pings = Math.max(pings, PINGS_AT_START);
			if (topic !== bridge || `${payload}` !== PONG) return;
			[pings, this.#wasHeard] = [PINGS_AFTER_RIVAL, true];
			this.#onHeard();
		});
		await client.subscribeAsync(status);
		// The broker answers this after it has sent the retained status.
		await client.subscribeAsync(bridge);
		for (; pings > 0 && client.connected && !signal.aborted; pings--) {
			// Wait for the acknowledgement, so that a silent broker is not mistaken for a silent bridge.
			await client.publishAsync(bridge, PING, { qos: 1 });
			await pause(PING_MS, signal);
		}
		if (pings === 0) this.#wasHeard = false;
	}

	/** Whether another bridge has answered, and has not been silent for long since. */
	get isThere(): boolean {
		return this.#wasHeard;
	}
}
