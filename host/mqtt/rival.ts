/**
 * Keeps a second bridge from disturbing the first. Both have one client id, so the broker would disconnect the first.
 * The status "online" does not prove that a bridge runs, because it outlasts a power cut. So a new bridge connects under
 * another id first, and asks on `topics.bridge`. Only a running bridge answers.
 *
 * A bridge of another cluster must never take over, because it would obey commands that were not meant for its boards.
 * The answer names the cluster, and `topics.clusterId` names it while no bridge runs.
 */
import type { MqttClient } from "mqtt";
import { parseClusterId } from "../../platform/node/drivers/cluster-id.ts";
import { type CommandFailure, refused } from "../terminal/exit.ts";
import { pause } from "./follow.ts";
import { subscribe } from "./subscribe.ts";
import type { Topics } from "./topics.ts";

export const PING = "ping";
export const PONG = "pong";

const PING_MS = 1000;
/** After this many unanswered pings, the status "online" counts as left over from a bridge that has died. */
const PINGS_AT_START = 3;
/** A bridge that has answered before may miss this many pings, so that it can restart without being replaced. */
const PINGS_AFTER_RIVAL = 15;

export interface RivalOptions {
	readonly topics: Topics;
	/** The id of this bridge's cluster. */
	readonly cluster: string;
	/** The id of a cluster whose topics this one may take. */
	readonly replacedCluster: string | undefined;
}

export class Rival {
	readonly #options: RivalOptions;
	readonly #onHeard: () => void;
	#wasHeard = false;

	constructor(options: RivalOptions, onHeard: () => void) {
		this.#options = options;
		this.#onHeard = onHeard;
	}

	/**
	 * MQTT does not say how soon a retained message comes, so the subscription stays. If the topics turn out to be another
	 * cluster's only later, the client emits the CommandFailure.
	 * @returns whether the broker has already said whose topics these are
	 * @throws CommandFailure if they are another cluster's
	 */
	async checkOwner(client: MqttClient): Promise<boolean> {
		const { clusterId } = this.#options.topics;
		let [hasOwner, refusal] = [false, undefined as CommandFailure | undefined];
		client.on("message", (topic, payload, { retain }) => {
			if (topic !== clusterId || !retain || parseClusterId(`${payload}`) === undefined) return;
			[hasOwner, refusal] = [true, this.#refusalBy(`${payload}`)];
			if (refusal !== undefined) client.emit("error", refusal);
		});
		await subscribe(client, clusterId);
		// Most brokers answer this after they have sent the retained message.
		await subscribe(client, clusterId);
		if (refusal !== undefined) throw refusal;
		return hasOwner;
	}

	/**
	 * Resolves when no other bridge answers, or when the client has lost its connection.
	 * If the bridge of another cluster answers, the client emits a CommandFailure.
	 * @param mustAsk whether to ask even if the status is not "online"
	 */
	async outwait(client: MqttClient, signal: AbortSignal, mustAsk: boolean): Promise<void> {
		const { bridge, status } = this.#options.topics;
		let pings = mustAsk ? PINGS_AT_START : 0;
		if (this.#wasHeard) pings = PINGS_AFTER_RIVAL;
		client.on("message", (topic, payload, { properties }) => {
			if (topic === status && `${payload}` === "online") pings = Math.max(pings, PINGS_AT_START);
			if (topic !== bridge || `${payload}` !== PONG) return;
			const refusal = this.#refusalBy(`${properties?.userProperties?.["cluster"]}`);
			if (refusal !== undefined) return void client.emit("error", refusal);
			[pings, this.#wasHeard] = [PINGS_AFTER_RIVAL, true];
			this.#onHeard();
		});
		await subscribe(client, status);
		// Most brokers answer this after they have sent the retained status.
		await subscribe(client, bridge);
		for (; pings > 0 && client.connected && !signal.aborted; pings--) {
			// Wait for the acknowledgement, so that a silent broker is not mistaken for a silent bridge.
			await client.publishAsync(bridge, PING, { qos: 1 });
			await pause(PING_MS, signal);
		}
		if (pings === 0) this.#wasHeard = false;
	}

	/** Answers the ping of a new bridge. */
	answer(client: MqttClient): void {
		const { cluster, topics } = this.#options;
		client.publish(topics.bridge, PONG, { properties: { userProperties: { cluster } } });
	}

	/** Whether another bridge has answered, and has not been silent for long since. */
	get isThere(): boolean {
		return this.#wasHeard;
	}

	/** @returns undefined if this bridge may follow one of that cluster */
	#refusalBy(other: string): CommandFailure | undefined {
		const { cluster, replacedCluster, topics } = this.#options;
		if (other === cluster || other === replacedCluster) return undefined;
		return refused(
			`TOPIC_TAKEN: ${topics.base}/ at this broker belongs to the cluster ${other}; give this bridge its own --topic. If this cluster replaces that one, as after a restore, add --replace-cluster ${other}`,
		);
	}
}
