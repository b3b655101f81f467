/**
 * The connection to the broker, over MQTT 5. Each connection has a new client and a clean session, so neither side has a
 * queue from which an old command or an old value could come.
 */
import { once } from "node:events";
import { connect, type IClientOptions, type MqttClient, ReasonCodes } from "mqtt";
import { refused } from "../terminal/exit";
import { pause } from "./follow";
import type { Retained } from "./retained";
import type { Topics } from "./topics";

export type Login = Pick<IClientOptions, "username" | "password" | "ca" | "cert" | "key">;

export interface BrokerOptions {
	readonly url: URL;
	readonly login: Login;
	readonly topics: Topics;
	readonly retained: Retained;
	/** The filters for all topics of `retained`. */
	readonly filters: readonly string[];
	/** Gets the levels after `topics.commands`. Without it, the bridge does not subscribe to commands. */
	readonly onCommand: ((levels: string, payload: Buffer, isRetained: boolean) => void) | undefined;
	readonly say: (line: string) => void;
	readonly warn: (line: string) => void;
}

const RETRY_MS = 1000;
const CONNECT_MS = 10_000;
/** The broker publishes the last will after one and a half times this silence. */
const KEEPALIVE_SECONDS = 20;
const GOODBYE_MS = 2000;
/** Messages without an acknowledgement, unless the broker allows fewer. */
const UNACKNOWLEDGED_MAX = 16;
/** MQTT 5, 2.4: a bad user name or password, not authorized, and banned. */
const LOGIN_REFUSED = [0x86, 0x87, 0x8a];
/** The same table, and the code of MQTT 3.1.1. */
const VERSION_REFUSED = [0x84, 1];

type Failure = Error & { readonly code?: number | string };

/** @returns what to do about a failure that no later attempt would mend; undefined for any other */
function adviceOn({ code = "" }: Failure): string | undefined {
	if (typeof code === "string")
		return /CERT|SIGNATURE|SSL/.test(code) ? "check the address, --ca-file, --cert-file and --key-file" : undefined;
	if (VERSION_REFUSED.includes(code)) return "use a broker that speaks MQTT 5, as Mosquitto does since 1.6";
	return LOGIN_REFUSED.includes(code) ? "check --username, --password-file and the user's rights" : undefined;
}

export class Broker {
	readonly #options: BrokerOptions;
	#hasServed = false;
	#lastWarning = "";

	constructor(options: BrokerOptions) {
		this.#options = options;
	}

	/** Stays connected until the signal. @throws CommandFailure if the broker refuses the bridge from the start */
	async run(signal: AbortSignal): Promise<void> {
		const { href } = this.#options.url;
		while (!signal.aborted) {
			const failure = await this.#serve(signal);
			if (signal.aborted) return;
			const advice = adviceOn(failure);
			// A host name with several addresses fails with a code alone.
			const why = `NO_BROKER: ${href}: ${failure.message.trim() || failure.code}`;
			if (advice !== undefined && !this.#hasServed) throw refused(`${why}; ${advice}`);
			this.#warn(`${why}; ${advice ?? "check that the broker runs there"}. The bridge keeps trying`);
			await pause(RETRY_MS, signal);
		}
	}

	/** An outage takes one line, not one for each attempt. */
	#warn(line: string): void {
		if (line !== this.#lastWarning) this.#options.warn(line);
		this.#lastWarning = line;
	}

	#connect(): MqttClient {
		const { login, topics, url } = this.#options;
		const isSecure = url.protocol === "mqtts:";
		return connect({
			...login,
			protocol: isSecure ? "mqtts" : "mqtt",
			host: url.hostname.replace(/[[\]]/g, ""),
			port: Number(url.port || (isSecure ? 8883 : 1883)),
			protocolVersion: 5,
			// With the same id, the broker ends a dead connection at once. Its last will cannot follow the new "online".
			clientId: topics.id,
			clean: true,
			reconnectPeriod: 0,
			connectTimeout: CONNECT_MS,
			keepalive: KEEPALIVE_SECONDS,
			will: { topic: topics.status, payload: Buffer.from("offline"), qos: 1, retain: true },
		});
	}

	/** Serves one connection. @returns why it has ended */
	async #serve(signal: AbortSignal): Promise<Failure> {
		const client = this.#connect();
		let stop = (): void => {};
		const failure = await new Promise<Failure>((resolve) => {
			stop = () => resolve(new Error("the connection has ended (does another bridge have the same --topic?)"));
			signal.addEventListener("abort", stop);
			client.on("error", resolve).on("close", stop);
			client.on("disconnect", ({ reasonCode = 0 }) =>
				resolve(new Error(`the broker has ended the connection: ${ReasonCodes[reasonCode as 0]}`)),
			);
			client.on("message", (topic, payload, { retain }) => this.#hear(topic, payload, retain));
			client.on("connect", ({ properties }) => this.#begin(client, properties?.receiveMaximum).catch(resolve));
		});
		signal.removeEventListener("abort", stop);
		this.#options.retained.onDue = () => {};
		if (signal.aborted && client.connected) await this.#leave(client);
		client.end(true);
		return failure;
	}

	async #begin(client: MqttClient, receiveMaximum = UNACKNOWLEDGED_MAX): Promise<void> {
		const { filters, onCommand, retained, say, topics, url } = this.#options;
		// `rap` keeps the flag of a retained message that arrives at once, and `nl` leaves out the bridge's own messages.
		const wanted = [...filters, ...(onCommand === undefined ? [] : [`${topics.commands}#`])];
		await client.subscribeAsync(wanted, { qos: 0, nl: true, rap: true });
		let room = Math.min(receiveMaximum, UNACKNOWLEDGED_MAX);
		const publish = () => {
			const message = room > 0 ? retained.next() : undefined;
			if (message === undefined) return;
			room--;
			client.publish(...message, { qos: 1, retain: true }, (error) => {
				if (retained.onDue !== publish) return;
				if (error) this.#warn(`the broker refuses a topic: ${error.message}; check the user's rights (docs/mqtt.md)`);
				room++;
				publish();
			});
			publish();
		};
		retained.onDue = publish;
		retained.resend([topics.cluster, topics.status]);
		[this.#hasServed, this.#lastWarning] = [true, ""];
		say(`connected to ${url.href}; the keys are under ${topics.base}/state/`);
	}

	#hear(topic: string, payload: Buffer, isRetained: boolean): void {
		const { onCommand, retained, topics } = this.#options;
		// The filter for commands also matches the topic without its last slash.
		if (`${topic}/`.startsWith(topics.commands)) onCommand?.(topic.slice(topics.commands.length), payload, isRetained);
		else retained.hear(topic, payload);
	}

	/** A broker publishes no last will after an orderly end. If it does not answer in time, the last will does the job. */
	async #leave(client: MqttClient): Promise<void> {
		const closed = once(client.stream, "close", { signal: AbortSignal.timeout(GOODBYE_MS) });
		client.publish(this.#options.topics.status, "offline", { qos: 1, retain: true }, () => client.end());
		await closed.catch(() => client.stream.destroy());
	}
}
