/**
 * A process that sends datagrams to ports of this machine at a steady rate. It is separate so that the switch and the
 * clients of a test do not wait for it. It gets its orders as messages, and ends with its parent.
 */
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { directSocket } from "../../../platform/node/drivers/network.ts";

/** Each target gets `perSecond` of its datagrams, drawn at random. */
export interface Flood {
	readonly perSecond: number;
	readonly targets: readonly { readonly port: number; readonly datagrams: readonly Uint8Array[] }[];
	/** The flood ends after this many datagrams to each target. */
	readonly limit: number;
}

/** Datagrams sent to all targets together; and all that have ever come back, by their first byte. */
type Report = { readonly sent: number; readonly answers: ReadonlyMap<number, number> };

const LOOPBACK = "127.0.0.1";
/** Datagrams leave in bursts: to wake the switch and an emulator for each one would take the processors that the boards share. */
const PERIOD_MS = 10;
/** Datagrams that could not be sent in this time are skipped: a flood does not catch up. */
const DEBT_MS_MAX = 50;

export class Flooder {
	/** Numbers of the datagrams that came back until the last flood ended, by their first byte. */
	answers: Report["answers"] = new Map();
	readonly #child: ChildProcess;

	private constructor(child: ChildProcess) {
		this.#child = child;
	}

	static async start(): Promise<Flooder> {
		const child = fork(fileURLToPath(import.meta.url), [], {
			execArgv: [],
			serialization: "advanced",
			stdio: ["ignore", "inherit", "inherit", "ipc"],
		});
		await once(child, "message");
		return new Flooder(child);
	}

	/** Sends a whole flood. @returns the number of datagrams sent */
	async run(flood: Flood): Promise<number> {
		this.#child.send(flood);
		const [{ answers, sent }] = (await once(this.#child, "message")) as [Report];
		this.answers = answers;
		return sent;
	}

	close(): void {
		this.#child.kill("SIGKILL");
	}
}

class Sender {
	readonly #socket = directSocket();
	readonly #answers = new Map<number, number>();
	#flood: Flood | undefined;
	#perTarget = 0;
	#sent = 0;
	#lastMs = 0;
	#owed = 0;

	constructor() {
		this.#socket.on("error", () => {});
		this.#socket.on("message", ([first]) => this.#answers.set(first, (this.#answers.get(first) ?? 0) + 1));
		this.#socket.bind(0, LOOPBACK, () => this.#finish());
		setInterval(() => this.#send(), PERIOD_MS);
	}

	begin(flood: Flood): void {
		this.#flood = flood;
		this.#sent = this.#perTarget = this.#owed = 0;
		this.#lastMs = performance.now();
	}

	#finish(): void {
		this.#flood = undefined;
		process.send?.({ sent: this.#sent, answers: this.#answers } satisfies Report);
	}

	#send(): void {
		const flood = this.#flood;
		if (flood === undefined) return;
		const now = performance.now();
		this.#owed += (Math.min(now - this.#lastMs, DEBT_MS_MAX) * flood.perSecond) / 1000;
		this.#lastMs = now;
		const burst = Math.min(Math.floor(this.#owed), flood.limit - this.#perTarget);
		// One target after the other: the switch passes on together only what it finds waiting at a port.
		for (const { datagrams, port } of flood.targets)
			for (let at = 0; at < burst; at++)
				this.#socket.send(datagrams[Math.floor(Math.random() * datagrams.length)], port, LOOPBACK);
		this.#owed -= burst;
		this.#perTarget += burst;
		this.#sent += burst * flood.targets.length;
		if (this.#perTarget >= flood.limit) this.#finish();
	}
}

if (import.meta.main && process.send !== undefined) {
	const sender = new Sender();
	process.on("message", (flood: Flood) => sender.begin(flood));
	process.on("disconnect", () => process.exit(0));
}
