/** What a run of a chip's image is to do. host/build/chip/image.ts writes this module. */
export interface Plan {
	readonly minutes: number;
	/** The run reports its memory once for each of so many periods of equal length. */
	readonly periods: number;
	/** What the pools have beyond the chip's, for the stand-ins. */
	readonly room: { readonly slots: number; readonly chunkBytes: number };
	/** What `balsa adopt` would have left in the chip's NVS. */
	readonly settings: Readonly<Record<string, string>>;
	/** For a client board: its record in the store of the member that serves it. */
	readonly record?: { readonly key: readonly number[]; readonly value: readonly number[] };
}

declare const plan: Plan;
export default plan;
