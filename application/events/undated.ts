/** Remembers the uptime of the events that a board has listed without a time of day, to add that once its clock is set. */
import { THE_SITE } from "../../core/wire/problems.ts";
import { type Cause, isSameSubject, type Line, serialOf, stampOf } from "./lines.ts";
import { type Edit, linesOf, type Shards } from "./room.ts";

/** The time 0 in as many digits as a true time has, so that the true one fits into its shard later. */
const NO_TIME = ".000000";

interface Stamp extends Cause {
	readonly text: string;
	readonly uptimeMs: number;
}

/** A write may have failed, and another board may have used its serial number. */
function isIn(stamp: Stamp, line: Line): boolean {
	const isOwn = isSameSubject(stamp, line) && (line.board === stamp.board || line.board === THE_SITE);
	return isOwn && (line.begin === stamp.text || line.end === stamp.text);
}

export class Undated {
	private stamps: Stamp[] = [];

	/** @returns the stamp to write for this begin or end */
	add(shards: Shards, { board, kind, name }: Cause, serial: number, uptimeMs: number): string {
		const text = serial.toString(36) + NO_TIME;
		this.keepListed(shards);
		this.stamps.push({ board, kind, name, text, uptimeMs });
		return text;
	}

	/**
	 * @param bootMs the time of day at the uptime 0
	 * @returns a shard with its true times; undefined if none lacks any
	 */
	date(shards: Shards, bootMs: number): Edit | undefined {
		this.keepListed(shards);
		const { stamps } = this;
		if (stamps.length === 0) return undefined;
		const dated = (line: Line, text: string) => {
			const stamp = stamps.find((one) => one.text === text && isIn(one, line));
			return stamp ? stampOf(serialOf(text), bootMs + stamp.uptimeMs) : text;
		};
		const shard = shards.findIndex((lines) => lines?.some((line) => isIn(stamps[0], line)));
		const lines = shards[shard] as Line[];
		return { shard, lines: lines.map((one) => ({ ...one, begin: dated(one, one.begin), end: dated(one, one.end) })) };
	}

	private keepListed(shards: Shards): void {
		const lines = linesOf(shards);
		this.stamps = this.stamps.filter((stamp) => lines.some((line) => isIn(stamp, line)));
	}
}
