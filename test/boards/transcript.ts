/**
 * Texts of a terminal that a test types again. A line that begins with `$ ` is a command, and the lines after it are
 * what the command prints on stdout and stderr. In them, `…` stands for any text, and a line `…` for any lines. A last
 * line `[1]` is the exit code, unless that is 0. A line that begins with `# ` is the title of a chapter.
 */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdirSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import type { Cluster } from "../../host/emulator/cluster.ts";
import { statePath } from "../../host/emulator/state.ts";
import { ROOT } from "../../host/paths.ts";
import { clusterIdText } from "../../platform/node/drivers/cluster-id.ts";
import { freePort } from "../../scripts/harness/ports.ts";

interface Typed {
	readonly command: string;
	readonly expected: readonly string[];
}

export interface Chapter {
	readonly title: string;
	readonly lines: readonly Typed[];
}

export function chaptersOf(text: string): Chapter[] {
	const chapters: { title: string; lines: { command: string; expected: string[] }[] }[] = [];
	for (const line of text.split("\n")) {
		if (line.startsWith("# ")) chapters.push({ title: line.slice(2), lines: [] });
		else if (line.startsWith("$ ")) chapters.at(-1)?.lines.push({ command: line.slice(2), expected: [] });
		else chapters.at(-1)?.lines.at(-1)?.expected.push(line);
	}
	for (const { lines } of chapters) while (lines.at(-1)?.expected.at(-1) === "") lines.at(-1)?.expected.pop();
	return chapters;
}

/** @returns a pattern for the whole output */
function patternOf(expected: readonly string[]): RegExp {
	const lines = expected.map((line) => (line === "…" ? "(?:.*\n)*" : `${line.split("…").map(escaped).join(".*")}\n`));
	return new RegExp(`^${lines.join("")}$`);
}

function escaped(text: string): string {
	return text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
}

/** Types commands for the local cluster of a test, in a folder of its own. */
export class Terminal {
	readonly folder: string;
	readonly #environment: NodeJS.ProcessEnv;

	private constructor(cluster: Cluster, port: number) {
		this.folder = join(cluster.folder, "terminal");
		const tools = join(this.folder, "bin");
		mkdirSync(tools, { recursive: true });
		writeFileSync(join(tools, "balsa"), `#!/bin/sh\nexec "${process.execPath}" "${ROOT}/host/cli/balsa.mjs" "$@"\n`);
		chmodSync(join(tools, "balsa"), 0o755);
		const state = cluster.state();
		this.#environment = {
			...process.env,
			ROOT,
			CLUSTER: clusterIdText(state),
			MEMBERS: state.members.map(({ address, id, port }) => `${id}=${address}:${port}`).join(","),
			BALSA_STATE: statePath(cluster.folder),
			PORT: String(port),
			PATH: `${tools}${delimiter}${process.env["PATH"]}`,
		};
	}

	static async open(cluster: Cluster): Promise<Terminal> {
		return new Terminal(cluster, await freePort());
	}

	/** @returns what the command prints, and a last line with its exit code unless that is 0 */
	async type(command: string): Promise<string> {
		const words = ["-c", `exec 2>&1\n${command}`];
		const child = spawn("bash", words, {
			cwd: this.folder,
			env: this.#environment,
			stdio: ["ignore", "pipe", "inherit"],
		});
		const output: Buffer[] = [];
		child.stdout.on("data", (data) => output.push(data));
		const [code] = await once(child, "close");
		const text = Buffer.concat(output).toString();
		return code === 0 ? text : `${text}[${code}]\n`;
	}

	/** Types the commands of a chapter. @throws AssertionError at the first unexpected output */
	async play({ lines }: Chapter): Promise<void> {
		for (const { command, expected } of lines) {
			const output = await this.type(command);
			// Without colours and the long difference of lines that are patterns.
			if (!patternOf(expected).test(output))
				assert.fail(`$ ${command}\n${output}\n  expected:\n${expected.join("\n")}\n`);
		}
	}
}
