/** crypto.c when the chip's heap is empty, and gauges.c when that of XS is full of garbage (drivers.test.ts). */
import { heapUsedBytes } from "../../../platform/moddable/natives";
import { print } from "../../../platform/qemu/board";
import { equal } from "../../core/bytes-cases.ts";
import { denyBlock } from "./model/heap";
import { authenticate, derive, open, seal } from "./model/psa";

const TEXT = new Uint8Array(1400).fill(7);
const TEXT_AT = 16;

/** Denies a call each of its blocks in turn. @param call returns what the native returned */
function survives(what: string, call: () => unknown): void {
	let others = 0;
	for (; ; others++) {
		denyBlock(others);
		const outcome = call();
		const wasDenied = denyBlock(-1);
		equal(outcome === false, wasDenied, `${what}, block ${others}`);
		if (!wasDenied) break;
	}
	equal(others > 0, true, `${what} allocates`);
}

function losesOnlyDatagram(): void {
	const key = new Uint8Array(16);
	const frame = new Uint8Array(TEXT_AT + TEXT.length + 8);
	const hash = new Uint8Array(40);
	// The library starts in its first call.
	authenticate(key, TEXT, 0, 1, hash, 0, 8);
	// More keys than the library has room for, so that a leak shows.
	for (key[0] = 0; key[0] < 40; key[0]++) {
		survives("seal", () => seal(key, 0, frame, 3, 3, TEXT_AT, TEXT, 0, TEXT.length));
		let opened = frame;
		survives("open", () => open(key, 0, (opened = frame.slice()), 3, 3, TEXT_AT, TEXT.length, 0));
		equal(opened.subarray(0, TEXT.length).join(), TEXT.join(), "the text");
		survives("authenticate", () => authenticate(key, TEXT, 0, TEXT.length, hash, 0, 8));
		survives("derive", () => derive(key, key, key, hash));
	}
}

function countsNoGarbage(): void {
	const before = heapUsedBytes();
	const kept = [new Uint8Array(20_000)];
	equal(heapUsedBytes() - before >= 20_000, true, "what is alive counts");
	kept.pop();
	equal(heapUsedBytes() - before < 1000, true, "garbage does not count");
}

export default function main(): void {
	losesOnlyDatagram();
	countsNoGarbage();
	print("done");
}
