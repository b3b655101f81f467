/** The folders that decide what a kind of run does, for source-hash.ts. */

export const SIMULATOR: readonly string[] = ["core", "sim"];

/** A program on the boards of `balsa/testing`. */
export const SIMULATED_BOARDS: readonly string[] = [
	...SIMULATOR,
	"firmware",
	"platform",
	"host/testing",
	"examples/pump",
];
