/** The Wi-Fi network of a test, which can be split, and can lose and delay datagrams. */
import type { Random } from "../../sim/random";
import type { Board } from "./board";
import { Air, type Datagram } from "./esp32/air";

/** How late a datagram comes at most, in a network that loses some. */
const DELAY_MS_MAX = 1500;

export class TestNetwork extends Air {
	boards: readonly Board[] = [];
	/** The board that runs now; null for a device that is none, and that reaches all boards. */
	sender: Board | null = null;
	/** Boards reach each other if both are in it, or neither. */
	apart: ReadonlySet<Board> = new Set();
	/** Of a thousand datagrams, so many are lost, and as many come late. */
	lossPerMille = 0;
	private late: { readonly dueMs: number; readonly board: Board; readonly datagram: Datagram }[] = [];
	private readonly random: Random;

	constructor(random: Random) {
		super();
		this.random = random;
	}

	override send(datagram: Datagram): void {
		const { apart, boards, devices, lossPerMille, random, sender } = this;
		// The chips are the first devices.
		for (let at = boards.length; at < devices.length; at++) devices[at].hear(datagram);
		for (const board of boards) {
			if (sender !== null && apart.has(board) !== apart.has(sender)) continue;
			if (lossPerMille === 0 || !random.chance(2 * lossPerMille)) board.chip.hear(datagram);
			else if (random.chance(500)) this.late.push({ dueMs: this.nowMs + random.below(DELAY_MS_MAX), board, datagram });
		}
	}

	/** Delivers the datagrams whose delay is over. */
	deliver(): void {
		if (this.late.length === 0) return;
		for (const { board, datagram, dueMs } of this.late) if (dueMs <= this.nowMs) board.chip.hear(datagram);
		this.late = this.late.filter(({ dueMs }) => dueMs > this.nowMs);
	}

	/** True if most boards have power and an address, and reach each other without losses. */
	get hasMajority(): boolean {
		const joined = this.boards.filter(({ chip }) => chip.address !== "");
		const apart = joined.filter((board) => this.apart.has(board)).length;
		return this.lossPerMille === 0 && 2 * Math.max(apart, joined.length - apart) > this.boards.length;
	}
}
