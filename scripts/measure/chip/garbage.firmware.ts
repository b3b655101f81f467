/** Counts what 10,000 writes allocate in the SDK's own engine: five nodes with a key. */
import { NATIVE_CIPHER } from "../../../platform/native/cipher.ts";
import { measure, SHAPES } from "../../../sim/bench/run.ts";

/** Of platform/moddable/host/main.c. */
declare function print(line: string): void;
declare function used(ofChunks: boolean): number;

export default function main(): void {
	const none = () => 0;
	const [slots, chunkBytes] = [() => used(false), () => used(true)];
	const meter = { runtime: "the SDK's XS, default image", ticks: none, slots, chunkBytes, collections: none };
	print(measure(meter, SHAPES[0], 256, 10_000, () => ({}), { cipher: NATIVE_CIPHER, integrityOnly: false }));
}
