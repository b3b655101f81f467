import type { Input } from "../../../host/terminal/input.ts";
import { readAtMost, STDIN } from "../../../platform/node/files/limited-file.ts";

/** Stdin with given content. */
export class FakeInput implements Input {
	readonly isTerminal: boolean;
	private readonly parts: readonly Uint8Array[];

	constructor(parts: readonly Uint8Array[], isTerminal = false) {
		this.parts = parts;
		this.isTerminal = isTerminal;
	}

	read(path: string, bytesMax: number): Uint8Array | undefined {
		if (path !== STDIN) return readAtMost(path, bytesMax);
		const bytes = Buffer.concat(this.parts);
		return bytes.length > bytesMax ? undefined : bytes;
	}
}
