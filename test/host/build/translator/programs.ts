/** Builds and runs programs of a module `subject.js` and an entry. The functions of the subject are translated. */
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { BuildOptions } from "../../../../host/build/emulated/build.ts";
import { buildForHost } from "../../../../host/build/moddable/host.ts";
import { WIDE_MEMORY } from "../../../../host/build/toolchain/memory.ts";
import { BUILD } from "../../../../host/paths.ts";
import { run } from "../../../../host/system/process.ts";
import { linesOf, type XsTarget } from "../../../../scripts/harness/xs-target.ts";
import { WITHOUT_BOARD } from "../../../../scripts/verify/sim-xs/sdk.ts";

/** So little memory that the collector runs often. */
const MEMORY = { ...WIDE_MEMORY, slots: 16_384, chunkBytes: 262_144, isExternal: true };
const TIMEOUT_MS = 300_000;

/** In the interpreter, the digest would take most of an emulated processor's time. */
export const TRANSLATED = Object.freeze({
	chooses: (title: string) => /\/subject\.js |\/operands\.ts (add|mix)$/.test(title),
});

/** Fails with the first line that differs. */
export function assertLines(lines: readonly string[], expected: readonly string[]): void {
	const at = expected.findIndex((line, i) => lines[i] !== line);
	assert.equal(lines[at], expected[at]);
}

export class TestProgram {
	/** Path of the subject. */
	readonly subject: string;
	readonly #entry: string;
	readonly #name: string;

	/** @param main statements that may use `subject`, `board`, `runCases` and `runPrograms` */
	constructor(name: string, subject: string, main: string) {
		// The folder is always the same, so unchanged C is not compiled again.
		const folder = join(BUILD, "translator-tests", name);
		this.subject = join(folder, "subject.js");
		this.#entry = join(folder, "entry.ts");
		this.#name = `test-translator-${name}`;
		mkdirSync(folder, { recursive: true });
		writeFileSync(this.subject, subject);
		writeFileSync(
			this.#entry,
			`import * as board from "../../../platform/qemu/board";
			import { runCases } from "../../../test/host/build/translator/operands";
			import { runPrograms } from "../../../test/host/build/translator/random-runs";
			import * as subject from "./subject.js";
			export default function main() { board.stopWatchdog(); ${main}; board.exit(0); }`,
		);
	}

	/** As `run`, in the engine of a Moddable SDK. @param chooses the functions that become natives */
	async runInSdk(sdk: string, chooses: (title: string) => boolean): Promise<string[]> {
		const program = await buildForHost(sdk, this.#name, this.#entry, { chooses, plugins: [WITHOUT_BOARD] });
		const { output } = await run(program, [], { timeoutMs: TIMEOUT_MS });
		return output.split("\n");
	}

	/** @returns the lines that the program prints */
	run(target: XsTarget, options: Partial<BuildOptions> = {}): Promise<string[]> {
		return linesOf(target, { entry: this.#entry, name: `${this.#name}-${target}`, memory: MEMORY, ...options });
	}
}
