/**
 * Fairness among writers that read a key and then write it if it has not changed. A board with a slow link would lose
 * against a quick one every time. So the loser puts a ticket into its receipt (its idempotency record), and the other
 * writers let the loser go first:
 *
 *   quick board   ─ write ─ write ─ write ─ write ─┤ waits           ├─ write ─
 *   slow board    ─ read ──── write, fails ──── ticket ── read ──── write, whose stamp replaces the ticket
 *
 * A ticket is only a hint, and no write depends on it for its correctness.
 */
import { crc32c } from "../../core/bytes.ts";
import { OWN_PREFIX, RECEIPTS, spellingOf } from "../../core/client/keys.ts";
import { bytesOf, keyOf } from "../../core/client/recipes/names.ts";
import type { Entry } from "../access/view.ts";
import { ignoring, type Wait } from "../calls/waiting.ts";

/**
 * A writer that has lost a compare-and-swap asks other writers to let it go next by storing a ticket in the key of its
 * idempotency record. A ticket is this character, followed by a bit mask of the hashes of the keys to write.
 */
export const TICKET = "?";
/** How long a board delays its write for a competing writer that has asked to go first, but may have died since. */
const PATIENCE_MS = 2000;
const POLL_MS = 50;
/**
 * For this long after a write conflict, a board assumes that other writers still compete with it. For this long after
 * its own write, it checks before writing again whether another writer has asked to go first.
 */
const RECENT_MS = 5000;

function maskOf(keys: readonly Uint8Array[]): number {
	return keys.reduce((mask, key) => mask | (1 << (crc32c(0, key, 0, key.length) % 30)), 0);
}

export function ticketFor(keys: readonly Uint8Array[]): string {
	return TICKET + maskOf(keys).toString(36);
}

/**
 * Lists the prefixes to search for tickets (requests to write next) for `key`. A client that may write only under
 * some prefix of `key` keeps its ticket under that prefix. So `a/b/count` gives `a/receipt/` and `a/b/receipt/`,
 * besides the prefixes that members, unlimited clients and this board use.
 */
function foldersOf(key: Uint8Array, ownPrefix: string): Uint8Array[] {
	const prefixes = [...new Set([ownPrefix, OWN_PREFIX, ""])].map((prefix) => bytesOf(prefix));
	for (let at = key.indexOf(0x2f); at >= 0; at = key.indexOf(0x2f, at + 1)) prefixes.push(key.subarray(0, at + 1));
	return prefixes.map((prefix) => keyOf(prefix, RECEIPTS));
}

export class Tickets {
	/** When a conditional write of this board last failed because another writer was faster. */
	lostMs = -Infinity;
	private gaveWayMs = -Infinity;
	private wroteMs = -Infinity;
	/** Tickets (requests to write next) up to this revision are ignored, because their owners did not write in time. */
	private staleRevision = 0;

	hasLost(nowMs: number): boolean {
		return nowMs < this.lostMs + RECENT_MS;
	}

	/** Restarts the period in which `hasLost` reports a recently lost compare-and-swap, unless it has already ended. */
	prolong(nowMs: number): void {
		if (this.hasLost(nowMs)) this.lostMs = nowMs;
	}

	/** @returns true if this board has recently lost a write conflict, or has let another writer go first */
	isContested(nowMs: number): boolean {
		return this.hasLost(nowMs) || nowMs < this.gaveWayMs + RECENT_MS;
	}

	/**
	 * Waits for the writers that now have a ticket (a request to write next) for these keys, unless this board's own
	 * ticket is older. A board that has not written recently skips the check, because it cannot be starving another
	 * writer.
	 */
	async giveWay(wait: Wait, keys: readonly Uint8Array[], receipt: Entry | undefined): Promise<void> {
		const { runtime } = wait;
		if (keys.length === 0) return;
		const own = receipt && spellingOf(receipt.value).startsWith(TICKET) ? receipt.modRevision : Infinity;
		let ahead = runtime.nowMs < this.wroteMs + RECENT_MS ? await this.find(wait, keys, own - 1) : [];
		for (let endMs = runtime.nowMs + PATIENCE_MS; ahead.length > 0; this.gaveWayMs = runtime.nowMs) {
			await wait.pause(Math.min(POLL_MS * new Set(ahead).size, PATIENCE_MS / 2));
			const last = Math.max(...ahead);
			if (runtime.nowMs >= endMs) this.staleRevision = last;
			const left = await this.find(wait, keys, last);
			if (left.length < ahead.length) endMs = runtime.nowMs + PATIENCE_MS;
			ahead = left;
		}
		this.wroteMs = runtime.nowMs;
	}

	/** @returns the revisions, up to `last`, of the tickets (requests to write next) for these keys */
	private async find(wait: Wait, keys: readonly Uint8Array[], last: number): Promise<number[]> {
		const mask = maskOf(keys);
		const found: number[] = [];
		const visit = ({ modRevision, value }: Entry) => {
			if (modRevision <= this.staleRevision || modRevision > last || value[0] !== TICKET.charCodeAt(0)) return;
			if (Number.parseInt(spellingOf(value).slice(1), 36) & mask) found.push(modRevision);
		};
		const folders = foldersOf(keys[0], wait.runtime.prefix);
		const copy = wait.runtime.side.local();
		// A member reads its copy of the store directly, because the promises of `Wait.list` would take much of its memory.
		if (copy) for (const folder of folders) for (const entry of copy.entries(folder)) visit(entry);
		else await Promise.all(folders.map((one) => wait.list(one, visit).catch(ignoring("FORBIDDEN", "KEY_TOO_LARGE"))));
		return found;
	}
}
