/**
 * The connection to the broker, over MQTT 5. Each connection has a new client and a clean session, so neither side has a
 * queue from which an old command or an old value could come.
 */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { connect, type IClientOptions, type IConnackPacket, type MqttClient, ReasonCodes } from "mqtt";
import { CommandFailure, refused } from "../terminal/exit.ts";
import type { Command } from "./commands.ts";
import { measureDelay } from "./delay.ts";
import { pause } from "./follow.ts";
import type { Retained } from "./retained.ts";
import { PING, Rival, type RivalOptions } from "./rival.ts";
import { subscribe } from "./subscribe.ts";
import { EXPIRY_SECONDS } from "./topics.ts";

export type Login = Pick<IClientOptions, "username" | "password" | "ca" | "cert" | "key">;

export interface State {
	readonly topic: string;
	readonly payload: Buffer;
	/** Whether the broker had retained it before this connection. */
	readonly isLeftOver: boolean;
	readonly isFromBridge: boolean;
}

export interface BrokerOptions extends RivalOptions {
	readonly url: URL;
	readonly login: Login;
	readonly retained: Retained;
	/** The filters for all topics of `retained`. */
	readonly filters: readonly string[];
	/** Gets what others publish on those topics, and what the broker had retained there before this connection. */
	readonly onState: (state: State) => void;
	/** Without it, the bridge does not subscribe to commands. */
	readonly onCommand: ((command: Command) => void) | undefined;
	readonly say: (line: string) => void;
	readonly warn: (line: string) => void;
}

const RETRY_MS = 1000;
const CONNECT_MS = 10_000;
/** The broker publishes the last will when the bridge has been silent for one and a half times this long. */
const KEEPALIVE_SECONDS = 20;
const GOODBYE_MS = 2000;
/** The broker does not pass a longer message on. The bridge could refuse one only after it had read all of it into memory. */
const PACKET_BYTES_MAX = 256 * 1024;
/** A topic that expires is published this often in its lifetime. */
const RENEWALS = 3;
/** How many published messages may wait for their acknowledgement, unless the broker allows fewer. */
const UNACKNOWLEDGED_MAX = 16;
/** A connection warns of this many refused topics, because a user without rights would get a line for each key. */
const NAMED_MAX = 10;
/** MQTT 5, 2.4: a bad user name or password, not authorized, and banned. */
const LOGIN_REFUSED = [0x86, 0x87, 0x8a];
/** The codes for an unsupported protocol version, in MQTT 5 and in MQTT 3.1.1. */
const VERSION_REFUSED = [0x84, 1];
/** Errors of a server that accepts the connection but expects another protocol, such as TLS. */
const HUNG_UP = ["ECONNRESET", "EPIPE", "EPROTO"];

type Failure = Error & { readonly code?: number | string };

/** @returns what to do about a failure that no later attempt would mend; undefined for any other */
function adviceOn({ code = "" }: Failure): string | undefined {
	if (typeof code === "string")
		return /CERT|SIGNATURE|SSL/.test(code) ? "check the address, --ca-file, --cert-file and --key-file" : undefined;
	if (VERSION_REFUSED.includes(code)) return "use a broker that speaks MQTT 5, as Mosquitto does since 1.6";
	return LOGIN_REFUSED.includes(code) ? "check --username, --password-file and the user's rights" : undefined;
}

/** @returns the likely cause of a failure for which `adviceOn` has no advice, and what to do */
function guessAt({ code }: Failure, url: URL, wasConnected: boolean): string {
	if (wasConnected) return "the broker may have stopped, or the network may have failed";
	if (code === "ENOTFOUND" || code === "EAI_AGAIN") return "check the broker's host name";
	if (!HUNG_UP.includes(`${code}`)) return "check that the broker runs there";
	return url.protocol === "mqtt:"
		? "that port may expect TLS: try mqtts://, or check the port"
		: "that port may not speak TLS, or may demand --cert-file: try mqtt://, or check the port";
}

/** Runs `begin` once the client has connected. @returns why the connection has ended, or what `begin` has thrown */
function untilLost(
	client: MqttClient,
	signal: AbortSignal,
	begin: (packet: IConnackPacket) => Promise<void>,
): Promise<Failure> {
	let stop = (): void => {};
	return new Promise<Failure>((resolve) => {
		stop = () => resolve(Object.assign(new Error("the connection has ended"), { code: "ECONNRESET" }));
		signal.addEventListener("abort", stop);
		client.on("error", resolve).on("close", stop);
		client.on("disconnect", ({ reasonCode = 0 }) =>
			resolve(new Error(`the broker has ended the connection: ${ReasonCodes[reasonCode as 0]}`)),
		);
		client.on("connect", (packet) => begin(packet).catch(resolve));
	}).finally(() => signal.removeEventListener("abort", stop));
}

export class Broker {
	readonly #options: BrokerOptions;
	readonly #rival: Rival;
	/**
	 * Marks the messages of this process, so that it can ignore them when they come back. MQTT's option No Local would do
	 * that too, but some brokers would then also hide the retained messages of an earlier run.
	 */
	readonly #run = randomBytes(4).toString("hex");
	readonly #marked = { qos: 1, retain: true, properties: { userProperties: { run: this.#run } } } as const;
	readonly #expirySeconds: number;
	/** Whether the broker has accepted the latest connection. */
	#wasConnected = false;
	#hasServed = false;
	#lastWarning = "";

	constructor(options: BrokerOptions, expirySeconds = EXPIRY_SECONDS) {
		const { topics } = options;
		const why = `another bridge serves ${topics.base}/ at this broker, so this one waits until that has ended`;
		this.#options = options;
		this.#expirySeconds = expirySeconds;
		this.#rival = new Rival(options, () => this.#warn(`${why}. To run both, give each its own --topic`));
	}

	/**
	 * Stays connected until the signal.
	 * @throws CommandFailure if the broker refuses the bridge from the start, or if the topics are another cluster's
	 */
	async run(signal: AbortSignal): Promise<void> {
		const { retained, topics } = this.#options;
		const renew = () => retained.renew((topic) => topics.expires(topic));
		const timer = setInterval(renew, (1000 * this.#expirySeconds) / RENEWALS);
		await this.#stayConnected(signal).finally(() => clearInterval(timer));
	}

	async #stayConnected(signal: AbortSignal): Promise<void> {
		const { url } = this.#options;
		while (!signal.aborted) {
			const failure = (await this.#awaitTurn(signal)) ?? (await this.#serve(signal));
			if (signal.aborted) return;
			if (failure instanceof CommandFailure) throw failure;
			const advice = adviceOn(failure);
			// If the host name has several addresses, the error has a code but no message.
			// Node.js adds advice behind a semicolon, about options that the command does not have.
			const why = `NO_BROKER: ${url.href}: ${failure.message.split(";")[0].trim() || failure.code}`;
			if (advice !== undefined && !this.#hasServed) throw refused(`${why}; ${advice}`);
			this.#warn(`${why}; ${advice ?? guessAt(failure, url, this.#wasConnected)}. The bridge keeps trying`);
			await pause(RETRY_MS, signal);
		}
	}

	/** Prints a warning unless it repeats the last one, so that an outage does not print a line for each attempt. */
	#warn(line: string): void {
		if (line !== this.#lastWarning) this.#options.warn(line);
		this.#lastWarning = line;
	}

	#connect(identity: Pick<IClientOptions, "clientId" | "will">): MqttClient {
		const { login, url } = this.#options;
		const isSecure = url.protocol === "mqtts:";
		this.#wasConnected = false;
		return connect({
			...identity,
			...login,
			protocol: isSecure ? "mqtts" : "mqtt",
			host: url.hostname.replace(/[[\]]/g, ""),
			port: Number(url.port || (isSecure ? 8883 : 1883)),
			protocolVersion: 5,
			clean: true,
			reconnectPeriod: 0,
			connectTimeout: CONNECT_MS,
			keepalive: KEEPALIVE_SECONDS,
			properties: { maximumPacketSize: PACKET_BYTES_MAX },
		}).on("connect", () => (this.#wasConnected = true));
	}

	/** Waits while another bridge runs. @returns why the wait was cut short; undefined if this bridge may serve */
	async #awaitTurn(signal: AbortSignal): Promise<Failure | undefined> {
		const client = this.#connect({ clientId: `${this.#options.topics.id}-${this.#run}` });
		const failure = await untilLost(client, signal, async () => {
			const hasOwner = await this.#rival.checkOwner(client);
			// A broker that has restarted may have forgotten the owner, so a newcomer gives that bridge time to return.
			await this.#rival.outwait(client, signal, !hasOwner && !this.#hasServed);
			client.end();
		});
		client.end(true);
		// A broker that refuses this temporary client id, or the ping, may still accept the bridge itself.
		return this.#rival.isThere || signal.aborted || failure instanceof CommandFailure ? failure : undefined;
	}

	/** Serves one connection. @returns why it has ended */
	async #serve(signal: AbortSignal): Promise<Failure> {
		const { id, status } = this.#options.topics;
		// The client id is always the same, so the broker ends a dead earlier connection at once. Otherwise the last will
		// of that connection could arrive later, and replace the new "online".
		const client = this.#connect({
			clientId: id,
			will: { topic: status, payload: Buffer.from("offline"), qos: 1, retain: true },
		});
		const failure = await untilLost(client, signal, ({ properties }) =>
			this.#begin(client, properties?.receiveMaximum),
		);
		this.#options.retained.onDue = () => {};
		if (signal.aborted && client.connected) await this.#leave(client);
		client.end(true);
		return failure;
	}

	async #begin(client: MqttClient, receiveMaximum = UNACKNOWLEDGED_MAX): Promise<void> {
		const { retained, say, topics, url } = this.#options;
		// The broker may have refused the client of `awaitTurn`, or another bridge may have been quicker.
		await this.#rival.checkOwner(client);
		await this.#subscribe(client);
		const properties = { ...this.#marked.properties, messageExpiryInterval: this.#expirySeconds };
		const expiring = { ...this.#marked, properties };
		const named = new Set<string>();
		const warnOf = (topic: string, { message }: Error) => {
			if (named.has(topic) || named.size >= NAMED_MAX) return;
			named.add(topic);
			this.#warn(`the broker refuses the topic ${topic}: ${message}; check the user's rights (docs/mqtt.md)`);
		};
		let room = Math.min(receiveMaximum, UNACKNOWLEDGED_MAX);
		const publish = () => {
			const message = room > 0 ? retained.next() : undefined;
			if (message === undefined) return;
			room--;
			client.publish(...message, topics.expires(message[0]) ? expiring : this.#marked, (error) => {
				if (retained.onDue !== publish) return;
				if (error) warnOf(message[0], error);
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

	async #subscribe(client: MqttClient): Promise<void> {
		const { filters, onCommand, onState, topics } = this.#options;
		const delayMs = measureDelay(client);
		client.on("message", (topic, payload, { properties, retain }) => {
			const run = properties?.userProperties?.["run"];
			// The filter for commands also matches the topic without its last slash.
			if (`${topic}/`.startsWith(topics.commands))
				onCommand?.({ levels: topic.slice(topics.commands.length), payload, isRetained: retain, ageMs: delayMs() });
			else if (topic === topics.bridge) {
				if (`${payload}` === PING) this.#rival.answer(client);
			} else if (retain || run !== this.#run)
				onState({ topic, payload, isLeftOver: retain, isFromBridge: run !== undefined });
		});
		// The bridge also works for a user who lacks the right to this topic.
		client.subscribe(topics.bridge, () => {});
		for (const filter of filters) await subscribe(client, filter);
		// Without `rap` (retain as published), the broker would clear the retain flag of a command that it forwards live.
		if (onCommand !== undefined) await subscribe(client, `${topics.commands}#`, { qos: 0, rap: true });
	}

	/** Publishes "offline" and disconnects. If the broker does not answer in time, the last will says "offline" instead. */
	async #leave(client: MqttClient): Promise<void> {
		const closed = once(client.stream, "close", { signal: AbortSignal.timeout(GOODBYE_MS) });
		client.publish(this.#options.topics.status, "offline", this.#marked, () => client.end());
		await closed.catch(() => client.stream.destroy());
	}
}
