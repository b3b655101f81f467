/** Debian's Mosquitto on loopback, which the set-up has unpacked, and a client of it. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, writeFileSync } from "node:fs";
import { userInfo } from "node:os";
import { delimiter, join } from "node:path";
import { connectAsync, type IClientOptions, type MqttClient } from "mqtt";
import { BUILD } from "../../../host/paths.ts";
import { freePort } from "../../../scripts/harness/ports.ts";
import { Program } from "../../boards/program.ts";

const FOLDER = join(BUILD, "mosquitto");
const PROGRAM = join(FOLDER, "usr/sbin/mosquitto");
const CLIENTS = join(BUILD, "mosquitto-clients");

/** `npm test -- --all` allows no skipped test. */
export const HAS_MOSQUITTO = existsSync(PROGRAM) && existsSync(CLIENTS);

function environment(root = FOLDER): NodeJS.ProcessEnv {
	const folders = ["lib", "usr/lib"].map((name) => join(root, name)).filter(existsSync);
	const libraries = folders.flatMap((folder) => readdirSync(folder).map((name) => join(folder, name)));
	return { LD_LIBRARY_PATH: libraries.join(delimiter) };
}

/** @returns the path of a file of passwords for Mosquitto */
export function passwordFile(folder: string, user: string, password: string): string {
	const path = join(folder, "passwords");
	execFileSync(join(FOLDER, "usr/bin/mosquitto_passwd"), ["-c", "-b", path, user, password], { env: environment() });
	return path;
}

/** It keeps nothing on disk, so each boot has no retained messages. */
export class Mosquitto {
	readonly port: number;
	readonly #configuration: string;
	readonly #clients: MqttClient[] = [];
	#program: Program | undefined;

	private constructor(port: number, configuration: string) {
		this.port = port;
		this.#configuration = configuration;
	}

	/** @param lines of mosquitto.conf */
	static async start(folder: string, lines = ["allow_anonymous true"]): Promise<Mosquitto> {
		const port = await freePort();
		const broker = new Mosquitto(port, join(folder, `mosquitto-${port}.conf`));
		// As root, it would change to a user that cannot read the test's files.
		const all = [`user ${userInfo().username}`, `listener ${port} 127.0.0.1`, ...lines];
		writeFileSync(broker.#configuration, `${all.join("\n")}\n`);
		await broker.boot();
		return broker;
	}

	get url(): string {
		return `mqtt://127.0.0.1:${this.port}`;
	}

	async boot(): Promise<void> {
		const program = new Program(PROGRAM, ["-c", this.#configuration], environment());
		this.#program = program;
		await program.until(() => / running\n/.test(program.output) || program.child.exitCode !== null);
		if (program.child.exitCode !== null) throw new Error(program.output);
		// It answers at once, so quick time need not wait for it.
		program.child.unref();
	}

	async kill(): Promise<void> {
		for (const client of this.#clients.splice(0)) client.end(true);
		this.#program?.child.ref();
		this.#program?.child.kill("SIGKILL");
		await this.#program?.ended();
	}

	/** @returns a client that ends with the broker */
	async client(options: IClientOptions = {}): Promise<MqttClient> {
		const client = await connectAsync({ host: "127.0.0.1", port: this.port, reconnectPeriod: 0, ...options });
		this.#clients.push(client.on("error", () => {}));
		return client;
	}

	/** Runs a page's line with `mosquitto_sub` or `mosquitto_pub`, with this broker in place of the page's. */
	type(line: string): Program {
		const own = line.replace(/ -h \S+/, ` -h 127.0.0.1 -p ${this.port}`);
		assert.notEqual(own, line);
		return new Program("/bin/sh", ["-c", `exec ${own}`], { ...environment(CLIENTS), PATH: join(CLIENTS, "usr/bin") });
	}

	async publish(topic: string, payload: string | Buffer, retain = false): Promise<void> {
		const client = await this.client();
		await client.publishAsync(topic, payload, { qos: 1, retain });
		await client.endAsync();
	}

	/** @returns what a new subscriber gets, by topic, with payloads as latin1 */
	async retained(filter: string, options?: IClientOptions): Promise<Record<string, string>> {
		const client = await this.client(options);
		const found: Record<string, string> = {};
		client.on("message", (topic, payload, { retain }) => {
			if (retain) found[topic] = payload.toString("latin1");
		});
		await client.subscribeAsync(filter);
		// The broker answers this after it has sent the retained messages.
		await client.unsubscribeAsync(filter);
		await client.endAsync();
		return found;
	}
}
