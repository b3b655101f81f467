/** A subscription whose refusal names its topic. */
import type { IClientSubscribeOptions, MqttClient } from "mqtt";

export async function subscribe(client: MqttClient, filter: string, options?: IClientSubscribeOptions): Promise<void> {
	await client.subscribeAsync(filter, options).catch((error: Error) => {
		if (client.connected) error.message = `the broker refuses the topic ${filter}: ${error.message}`;
		throw error;
	});
}
