/**
 * The keys (shards) that record what the boards have posted. Each line has a problem's state (entry.ts) and its id:
 *
 *   +2 ALARM cellar
 *   ?3 NO_ANSWER
 *
 * The first key is never deleted, and the others hold the lines that do not fit into it. A line that the store refuses
 * stays in RAM, and is shared through the leader (gossip.ts).
 */

import { bytesOf } from "../../core/client/recipes/names.ts";
import type { Host } from "../access/host.ts";
import { NO_STATE, type View } from "../access/view.ts";
import { isInherited } from "../member/inherited.ts";
import type { Writer } from "../problems/writer.ts";
import { textOf } from "../runtime/data.ts";
import { END_MS, type Entry, isSent, type State, UNCERTAIN, UNSENT } from "./entry.ts";
import type { Ledger } from "./ledger.ts";
import { POSTED } from "./records.ts";

/** A shard may stay unchanged for years, so only the usual step of a recovery shows that it is inherited. */
const JUMP_MIN = 1_000_000_000;
const SHARDS = 6;

/** The revision and size of a shard, as last read. */
interface Shard {
	readonly revision: number;
	readonly bytes: number;
	readonly lines: number;
}

const UNREAD: Shard = Object.freeze({ revision: 0, bytes: 0, lines: 0 });

function linesOf(entries: readonly Entry[]): Uint8Array {
	return bytesOf(entries.flatMap(({ id, state }) => (state === UNSENT ? [] : state + id)).join("\n"));
}

export class Shards {
	/** True if no shard has room for another problem. */
	areFull = false;
	/** False once one of the keys is known to be written by this cluster, and not by the one that it was restored from. */
	areStale = true;
	private readonly ledger: Ledger;
	private readonly shards = new Array<Shard>(SHARDS).fill(UNREAD);
	private readonly first = bytesOf(POSTED);
	private readonly later = bytesOf(`${POSTED}/0`);
	/** The store's revision when the board last finished reading all shards. */
	private revision = NO_STATE;

	constructor(ledger: Ledger) {
		this.ledger = ledger;
	}

	/**
	 * The record of sent posts is split over several store keys, the shards.
	 * @returns key number `at`, in a buffer that the next call overwrites
	 */
	private keyOf(at: number): Uint8Array {
		this.later[this.later.length - 1] = 0x30 + at;
		return at === 0 ? this.first : this.later;
	}

	/**
	 * Reads one changed shard, and only one, to keep the turn short. It reads this board's own write first, even if another
	 * board has replaced it. Otherwise two boards that disagree could each repeat their write without end.
	 * @returns false if none has changed
	 */
	read(view: View, writer: Writer, host: Host, nowMs: number): boolean {
		for (let at = 0; at < SHARDS && view.revision !== this.revision; at++) {
			if ((view.find(this.keyOf(at))?.modRevision ?? 0) === this.shards[at].revision) continue;
			const found = writer.successorOf(this.shards[at].revision) ?? view.get(this.keyOf(at));
			const { modRevision: revision, value } = found ?? { modRevision: 0, value: new Uint8Array(0) };
			const lines = new Map<string, State>();
			// After a restore from a backup or a forced recovery, distrust the stored list of sent posts, because the
			// old cluster may have sent more after writing it.
			const isStale = isInherited(host, view.revision - revision, JUMP_MIN);
			this.areStale &&= isStale;
			for (const line of textOf(value).match(/^[+?*#=]\d+ \w+ .*$/gm) ?? [])
				lines.set(line.slice(1), isStale ? UNCERTAIN : (line[0] as State));
			this.shards[at] = { revision, bytes: value.length, lines: lines.size };
			this.ledger.read(at, lines, this.revision === NO_STATE, nowMs);
			return true;
		}
		this.revision = view.revision;
		return false;
	}

	/**
	 * Writes the next change to the stored list of problems that the owner was notified of. New problems are added last
	 * and singly, so that a full store, which refuses them, does not refuse the other changes too.
	 */
	write(writer: Writer, bytesMax: number, nowMs: number): void {
		const { entries } = this.ledger;
		let added: Entry | undefined;
		let surplus = 0;
		for (let at = 0; at < SHARDS; at++) surplus += this.shards[at].lines;
		for (let at = 0; at < entries.length; at++) {
			const { recorded, shard = 0, status, statusMs, state } = entries[at];
			if (recorded !== UNSENT) surplus--;
			if (state === recorded) continue;
			if (recorded !== UNSENT) return this.offer(writer, shard);
			// Record a delivered post in the store at once. If delivery is uncertain, wait, because another board may
			// be about to record that it has delivered the same post.
			if (isSent(state)) added = entries[at];
			else if (status !== "active" && nowMs >= statusMs + END_MS / 2) added ??= entries[at];
		}
		this.areFull = false;
		if (surplus > 0) this.dropDoubles(writer);
		else if (added) this.add(writer, added, bytesMax);
	}

	/** Removes the duplicates that arise when two boards record the same problem under different store keys. */
	private dropDoubles(writer: Writer): void {
		const shard = this.shards.findIndex(({ lines }, at) => lines > this.entriesOf(at).length);
		this.offer(writer, shard);
	}

	private add(writer: Writer, added: Entry, bytesMax: number): void {
		const room = bytesMax - linesOf([added]).length - 1;
		const at = this.shards.findIndex(({ bytes }) => bytes <= room);
		this.areFull = at < 0;
		if (at >= 0) this.offer(writer, at, added);
	}

	private entriesOf(shard: number): Entry[] {
		return this.ledger.entries.filter((entry) => entry.shard === shard && entry.recorded !== UNSENT);
	}

	private offer(writer: Writer, at: number, added?: Entry): void {
		const value = linesOf(this.entriesOf(at).concat(added ?? []));
		writer.offer(this.keyOf(at).slice(), this.shards[at].revision, value.length === 0 && at > 0 ? null : value);
	}
}
