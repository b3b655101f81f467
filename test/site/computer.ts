/**
 * A computer beside simulated boards, on which the real command `balsa` runs. The command is bundled, so that it gets the
 * boards' network, clock and serial lines, and seeded random numbers. Only its files are real.
 */
import crypto from "node:crypto";
import { EventEmitter } from "node:events";
import { createRequire } from "node:module";
import os from "node:os";
import { join } from "node:path";
import { compileFunction } from "node:vm";
import { buildSync } from "esbuild";
import type { main } from "../../host/cli/main.ts";
import { ROOT } from "../../host/paths.ts";
import type { Datagram } from "../../host/testing/esp32/air.ts";
import type { Chip } from "../../host/testing/esp32/chip.ts";
import type { TestNetwork } from "../../host/testing/network.ts";
import { addressName, addressNumber } from "../../platform/node/drivers/network.ts";
import type { Random } from "../../sim/random.ts";

interface Timer {
	readonly dueMs: number;
	readonly ring: () => void;
}

/** A command that was started. */
export interface Invocation {
	out: string;
	errors: string;
	/** Undefined while it runs. */
	exitCode?: number;
}

const realModule = createRequire(import.meta.url);
let load: ReturnType<typeof compileFunction> | undefined;

function bundle(): string {
	return buildSync({
		entryPoints: [join(ROOT, "host/cli/main.ts")],
		...({ bundle: true, format: "cjs", platform: "node", write: false, logLevel: "error" } as const),
		// Commander must see the simulated environment. The other libraries serve commands that no operator needs here.
		packages: "external",
		alias: { commander: realModule.resolve("commander") },
		external: ["*/serial-port.ts"],
		define: { "import.meta.dirname": JSON.stringify(join(ROOT, "host")) },
	}).outputFiles[0].text;
}

/** Stands for `SerialPort`. */
class Cable {
	readonly #chip: Chip;
	readonly #console: Chip["onOutput"];
	readonly #received: Buffer[] = [];

	constructor(chip: Chip) {
		this.#chip = chip;
		this.#console = chip.onOutput;
		chip.onOutput = (bytes) => this.#received.push(bytes) && this.#console(bytes);
	}

	readonly read = () => Buffer.concat(this.#received.splice(0));
	readonly write = (bytes: Uint8Array) => this.#chip.type(bytes);
	readonly close = () => (this.#chip.onOutput = this.#console);
}

export function serialPortOf({ id }: { readonly id: number }): string {
	return `/simulated/tty${id}`;
}

export class Computer {
	readonly environment: Record<string, string> = {};
	/** The commands hear their signals here. */
	readonly signals = new EventEmitter();
	readonly #network: TestNetwork;
	readonly #random: Random;
	readonly #main: typeof main;
	readonly #timers = new Set<Timer>();
	/** By port. */
	readonly #sockets = new Map<number, EventEmitter>();
	#lastPort = 10_000;

	constructor(network: TestNetwork, random: Random) {
		this.#network = network;
		this.#random = random;
		const modules = this.#modules();
		const now = () => network.startMs + network.nowMs;
		const scope = {
			module: { exports: {} as { main: typeof main } },
			require: (name: string) => modules[name.replace(/^node:|^\..*\//, "") as "os"] ?? realModule(name),
			process: modules.process,
			performance: modules.perf_hooks.performance,
			Date: class extends Date {
				static override now = now;
				constructor(value: number | string = now()) {
					super(value);
				}
			},
			setTimeout: (ring: () => void, delayMs: number) => this.#set(ring, Math.max(1, delayMs)),
			setImmediate: (ring: () => void) => this.#set(ring, 0),
			clearTimeout: (timer: Timer) => this.#timers.delete(timer),
			fetch: undefined,
		};
		load ??= compileFunction(bundle(), Object.keys(scope));
		load(...Object.values(scope));
		this.#main = scope.module.exports.main;
		network.computer = this;
	}

	get address(): string {
		return `${this.#network.subnet}.200`;
	}

	/** The command runs while time passes for the boards. */
	start(words: readonly string[]): Invocation {
		const call: Invocation = { out: "", errors: "" };
		const output = {
			out: (text: unknown) => void (call.out += text),
			error: (line: string) => void (call.errors += `${line}\n`),
		};
		this.#set(async () => (call.exitCode = await this.#main(words, output)), 0);
		return call;
	}

	hear({ bytes, from, fromPort, to, toPort }: Datagram): void {
		if (!this.#sockets.has(toPort) || to !== addressNumber(this.address)) return;
		const source = { address: addressName(from), port: fromPort };
		this.#set(() => this.#sockets.get(toPort)?.emit("message", Buffer.from(bytes), source), 0);
	}

	run(): boolean {
		for (const timer of this.#timers) {
			if (timer.dueMs > this.#network.nowMs) continue;
			this.#timers.delete(timer);
			timer.ring();
			return true;
		}
		return false;
	}

	#set(ring: () => void, delayMs: number): Timer {
		const timer = { dueMs: this.#network.nowMs + delayMs, ring, unref: () => timer };
		this.#timers.add(timer);
		return timer;
	}

	#sleep(milliseconds: number, value: unknown, { signal }: { signal?: AbortSignal } = {}): Promise<unknown> {
		return new Promise((resolve, reject) => {
			this.#set(() => resolve(value), Math.max(1, milliseconds));
			signal?.addEventListener("abort", () => reject(signal.reason));
		});
	}

	#socket(onMessage = () => {}): EventEmitter {
		const socket = new EventEmitter().on("message", onMessage);
		let port = 0;
		return Object.assign(socket, {
			bind: (at?: { port?: number }, onBound = () => {}) => {
				this.#sockets.set((port = at?.port ?? ++this.#lastPort), socket);
				this.#set(() => socket.emit("listening"), 0);
				return socket.once("listening", onBound);
			},
			address: () => ({ port }),
			setMulticastInterface() {},
			close: () => this.#sockets.delete(port),
			send: (buffer: Uint8Array, ...rest: [number, string, (() => void)?]) => {
				// An offset and a length may come first.
				const [offset = 0, length = buffer.length] = rest.splice(0, rest.length > 3 ? 2 : 0).map(Number);
				const [toPort, address, onSent] = rest;
				const [from, to] = [this.address, address].map(addressNumber);
				this.#network.send({
					from,
					fromPort: port,
					to,
					toPort,
					bytes: new Uint8Array(buffer.subarray(offset, offset + length)),
				});
				if (onSent) this.#set(onSent, 0);
			},
		});
	}

	#modules() {
		const [network, random] = [this.#network, this.#random];
		const getRandomValues = (words: Uint32Array) => words.map(() => random.next());
		function SerialPort(path: string): Cable {
			return new Cable(network.boards.filter((board) => serialPortOf(board) === path)[0].chip);
		}
		return {
			// The boards' addresses must never reach a real network.
			...{ http: {}, https: {}, net: { isIPv4: realModule("node:net").isIPv4 } },
			"dns/promises": { lookup: async (address: string) => ({ address }) },
			crypto: {
				...crypto,
				randomBytes: (length: number) => Buffer.from(getRandomValues(new Uint32Array(length))),
				randomInt: (bound: number) => random.below(bound),
				webcrypto: { getRandomValues },
			},
			dgram: { createSocket: (_: unknown, onMessage?: () => void) => this.#socket(onMessage) },
			os: { ...os, networkInterfaces: () => ({ wifi: [{ family: "IPv4", address: this.address }] }) },
			perf_hooks: { performance: { now: () => network.nowMs } },
			process: { ...process, env: this.environment, on: this.signals.on.bind(this.signals) },
			"serial-port.ts": { SerialPort },
			"timers/promises": { setTimeout: this.#sleep.bind(this) },
		};
	}
}
