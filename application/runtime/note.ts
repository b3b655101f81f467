/**
 * A text that a board keeps through a restart, in one of its settings, and the limits that spare their flash.
 *
 * Bad news is saved at once. So is any other change, unless that same kind of change keeps coming. It is then saved once it
 * has lasted, which at worst brings an ended fault or alarm back:
 *
 *   fault   ──┐█┌─┐█┌─ … ─┐█┌─┐█┌─┐█┌───────────────
 *   saved   ──┐█┌─┐█┌─ … ─┐█████████████████████┌───
 *             ├─ a burst ─┤         ├─ LASTING ─┤
 */
import type { Host } from "../access/host.ts";
import { TokenBucket } from "./token-bucket.ts";

export const LASTING_MS = 600_000;
/** Each kind of change is saved at once this many times in a row, and then once in KIND_PAUSE_MS. */
const KIND_BURST = 8;
const KIND_PAUSE_MS = 4 * 3_600_000;
/** Further kinds of change share the limit of the last one. */
const KINDS_MAX = 32;
/** A write costs one token, and one more for each TOKEN_BYTES. At this pace the flash lasts ten years. */
const WRITE_PAUSE_MS = 180_000;
const TOKEN_BYTES = 200;

export function readNote({ memos }: Host, key: string): string {
	return memos?.read(key) ?? "";
}

/** It is the bucket of its own writes, and keeps neither host nor key, because each object and field takes RAM. */
export class Note extends TokenBucket {
	declare private kinds?: { readonly kind: string; readonly bucket: TokenBucket }[];

	constructor() {
		super(WRITE_PAUSE_MS);
	}

	/** @returns true if a change of this kind may be saved at once, which then counts against its limit */
	admits(kind: string, nowMs: number): boolean {
		const kinds = (this.kinds = this.kinds?.filter(({ bucket }) => bucket.paidMs > nowMs) ?? []);
		if (kinds.length < KINDS_MAX && !kinds.some((one) => one.kind === kind))
			kinds.push({ kind, bucket: new TokenBucket(KIND_PAUSE_MS) });
		const { bucket } = kinds.find((one) => one.kind === kind) ?? kinds[KINDS_MAX - 1];
		if (nowMs < bucket.freeMs(KIND_BURST)) return false;
		bucket.spend(nowMs);
		return true;
	}

	/** @returns false if the settings are full, which refuse a write without an error */
	write(host: Host, key: string, text: string, nowMs: number): boolean {
		if (!host.memos || readNote(host, key) === text) return true;
		host.memos.write(key, text);
		this.spend(nowMs, 1 + text.length / TOKEN_BYTES);
		return readNote(host, key) === text;
	}
}
