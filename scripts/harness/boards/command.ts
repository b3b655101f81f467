/** Runs the `balsa` command as people type it, with the cluster of a test. */
import { SWITCH_OFF } from "../../../host/admin/cautions.ts";
import { main } from "../../../host/cli/main.ts";
import { expect } from "../../../host/emulator/expect.ts";
import { statePath } from "../../../host/emulator/state.ts";
import type { Boards } from "./boards.ts";

export interface CommandReport {
	/** The lines that it printed on stderr; for `member`, these are its stages. */
	readonly stages: readonly string[];
	/** Its output on stdout. */
	readonly output: string;
}

/** Runs a command line. @throws Unmet unless the exit code is 0 */
export async function balsa(boards: Boards, ...words: readonly string[]): Promise<CommandReport> {
	const output: Buffer[] = [];
	const stages: string[] = [];
	process.env["BALSA_STATE"] = statePath(boards.folder);
	const code = await main(words, {
		out: (data) => output.push(Buffer.from(data)),
		error: (line) => line === SWITCH_OFF || stages.push(line),
	});
	const command = `balsa ${words.join(" ")}`;
	expect(code === 0, `\`${command}\` to be done`, `exit code ${code}: ${stages.join("; ")}`);
	return { stages, output: Buffer.concat(output).toString().trim() };
}
