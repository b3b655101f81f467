/**
 * One clock for several processes of esp32sim, whose own clocks would drift apart further than leases allow. Each process
 * takes it for its circuit board, and asks it for leave to go on (its option `--board socket:`).
 */
import { createServer, type Socket } from "node:net";
import { createInterface } from "node:readline";

const STEP_MS = 10;
/** How far a chip may get ahead of the slowest. With a single step, each would mostly wait for the others. */
const AHEAD_MS = 50;
const NS_PER_MS = 1_000_000;

interface Runner {
	readonly poweredMs: number;
	/** The time that it has reached. */
	atMs: number;
	isWaiting: boolean;
}

export class Clock {
	/** The time of the slowest chip. It stands while none has power. */
	nowMs = 0;
	readonly server = createServer((socket) => this.#join(socket));
	readonly #chips = new Map<Socket, Runner>();

	#join(socket: Socket): void {
		const chip = { poweredMs: this.nowMs, atMs: this.nowMs, isWaiting: false };
		this.#chips.set(socket, chip);
		const lines = createInterface(socket).on("error", () => socket.destroy());
		lines.on("line", (line) => {
			const { type } = JSON.parse(line);
			if (type === "hello") allowStep(socket, chip, { type, version: 1, name: "clock", latency: null, uarts: [] });
			if (type !== "sync") return;
			chip.atMs += STEP_MS;
			chip.isWaiting = true;
			this.#advance();
		});
		socket.on("close", () => {
			this.#chips.delete(socket);
			if (this.#chips.size > 0) this.#advance();
		});
	}

	#advance(): void {
		this.nowMs = Math.min(...this.#chips.values().map(({ atMs }) => atMs));
		for (const [socket, chip] of this.#chips)
			if (chip.isWaiting && chip.atMs < this.nowMs + AHEAD_MS) allowStep(socket, chip, { type: "done" });
	}
}

function allowStep(socket: Socket, chip: Runner, message: object): void {
	chip.isWaiting = false;
	const untilNs = (chip.atMs - chip.poweredMs + STEP_MS) * NS_PER_MS;
	socket.write(`${JSON.stringify({ ...message, quiet_until: untilNs })}\n`);
}
