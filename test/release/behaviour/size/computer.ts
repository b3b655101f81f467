/**
 * Runs the `connect()` of any release on the network and the clock of simulated boards. The release's code is bundled,
 * so that its sockets, timers and random numbers can be replaced without touching those of the test.
 */
import crypto from "node:crypto";
import { EventEmitter } from "node:events";
import { createRequire } from "node:module";
import { join } from "node:path";
import { compileFunction } from "node:vm";
import { buildSync } from "esbuild";
import type * as Recipes from "../../../../host/exports/application-recipes";
import type * as Client from "../../../../host/exports/client";
import type { Boards } from "../../../../host/exports/testing";
import type { Datagram } from "../../../../host/testing/esp32/air";
import { settled } from "../../../../host/testing/promises";
import { addressName, addressNumber } from "../../../../platform/node/drivers/network";
import { Random } from "../../../../sim/random";

const ADDRESS = addressNumber("192.168.1.200");
const ENTRY = 'export * as client from "./client"; export * as recipes from "./application-recipes";';

interface Timer {
	readonly dueMs: number;
	readonly ring: () => void;
}

const bundles = new Map<string, string>();

function bundleOf(root: string): string {
	const resolveDir = join(root, "host/exports");
	const options = { bundle: true, format: "cjs", platform: "node", write: false, logLevel: "error" } as const;
	// host/paths.ts finds the package from its own folder.
	const define = { "import.meta.dirname": JSON.stringify(join(root, "host")) };
	if (!bundles.has(root))
		bundles.set(root, buildSync({ ...options, define, stdin: { contents: ENTRY, resolveDir } }).outputFiles[0].text);
	return bundles.get(root)!;
}

/** A computer beside the boards. */
export class Computer {
	readonly client: typeof Client;
	readonly recipes: typeof Recipes;
	readonly #boards: Boards;
	readonly #timers = new Set<Timer>();
	/** By port. */
	readonly #sockets = new Map<number, EventEmitter>();
	readonly #random = new Random(1);
	#dueMs = Infinity;
	#lastPort = 10_000;

	/** @param root of the release's sources */
	constructor(root: string, boards: Boards) {
		this.#boards = boards;
		const [modules, real] = [this.#modules(), createRequire(import.meta.url)];
		const scope = {
			module: { exports: {} as Pick<Computer, "client" | "recipes"> },
			require: (name: string) => modules[name.replace(/^node:/, "")] ?? real(name),
			performance: { now: () => boards.nowMs },
			Date: Object.assign(class extends Date {}, { now: () => Date.UTC(2026, 0, 1) + boards.nowMs }),
			setTimeout: (ring: () => void, delayMs: number) => this.#set(ring, Math.max(1, delayMs)),
			setImmediate: (ring: () => void) => this.#set(ring, 0),
			clearTimeout: (timer: Timer) => this.#timers.delete(timer),
		};
		compileFunction(bundleOf(root), Object.keys(scope))(...Object.values(scope));
		({ client: this.client, recipes: this.recipes } = scope.module.exports);
	}

	readonly delay = (milliseconds: number) => new Promise<void>((resolve) => this.#set(resolve, milliseconds));

	readonly connect = (machine: boolean) => {
		const members = this.#boards.all.map(({ chip, id }) => `${id}=${chip.address}`).join();
		return this.client.connect({ members, clusterId: this.#boards.all[0].chip.config["cluster"], machine, warn() {} });
	};

	/** Call it with each datagram of the network. */
	hear({ bytes, from, fromPort, to, toPort }: Datagram): void {
		const source = { address: addressName(from), port: fromPort };
		if (to === ADDRESS) this.#set(() => this.#sockets.get(toPort)?.emit("message", Buffer.from(bytes), source), 0);
	}

	/** Lets time pass for the boards and for the scripts. */
	async advance(milliseconds: number): Promise<void> {
		const boards = this.#boards;
		for (const endMs = boards.nowMs + milliseconds; boards.nowMs < endMs; ) {
			await settled();
			if (boards.nowMs < this.#dueMs) await boards.until(() => boards.nowMs >= Math.min(this.#dueMs, endMs), Infinity);
			for (const timer of [...this.#timers])
				if (timer.dueMs <= boards.nowMs && this.#timers.delete(timer)) timer.ring();
			this.#dueMs = Math.min(...Array.from(this.#timers, ({ dueMs }) => dueMs));
		}
	}

	#set(ring: () => void, delayMs: number): Timer {
		const timer = { dueMs: this.#boards.nowMs + delayMs, ring, unref: () => timer };
		this.#timers.add(timer);
		this.#dueMs = Math.min(this.#dueMs, timer.dueMs);
		return timer;
	}

	#socket(): EventEmitter {
		const [socket, fromPort] = [new EventEmitter(), ++this.#lastPort];
		this.#sockets.set(fromPort, socket);
		return Object.assign(socket, {
			bind: () => this.#set(() => socket.emit("listening"), 0),
			close: () => this.#sockets.delete(fromPort),
			send: (bytes: Uint8Array, toPort: number, address: string) =>
				this.#boards.network.send({ from: ADDRESS, fromPort, to: addressNumber(address), toPort, bytes }),
		});
	}

	#modules(): Record<string, object> {
		const random = this.#random;
		const getRandomValues = (words: Uint32Array) => words.map(() => random.next());
		return {
			crypto: {
				...crypto,
				randomBytes: (length: number) => Buffer.from(getRandomValues(new Uint32Array(length))),
				randomInt: (least: number) => least + random.next(),
				webcrypto: { getRandomValues },
			},
			dgram: { createSocket: () => this.#socket() },
			perf_hooks: { performance: { now: () => this.#boards.nowMs } },
			"timers/promises": { setTimeout: (milliseconds: number) => this.delay(Math.max(1, milliseconds)) },
		};
	}
}
