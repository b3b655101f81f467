import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { suiteFolder } from "../../folders.ts";
import { runCommand } from "./in-process.ts";

/** In each shell: prints the completions of the words that follow the script. */
const ASK: { readonly [shell: string]: string } = {
	bash: `source "$0"; COMP_WORDS=("$@"); COMP_CWORD=$(($#-1)); _balsa; printf "%s\\n" "\${COMPREPLY[@]}"`,
	fish: 'source $argv[1]; complete -C (string join " " -- $argv[2..-1]) | string replace -r "\\t.*" ""',
};
const LINES: readonly (readonly [string[], string[]])[] = [
	[["balsa", "le"], ["lease"]],
	[["balsa", "lease", "gr"], ["grant"]],
	[["balsa", "get", "--k"], ["--keys-only"]],
	// A key with the name of a command does not lead to that command.
	[["balsa", "get", "put", "--lea"], []],
	[["balsa", "put", "get", "--lea"], ["--lease"]],
];

describe("balsa completion", () => {
	const folder = suiteFolder();

	// Not every machine has fish. Everywhere, the next test reads its script.
	const shells = Object.entries(ASK).filter(([shell]) => spawnSync(shell, ["--version"]).status === 0);
	for (const [shell, ask] of shells)
		it(`lets ${shell} complete commands and options`, async () => {
			const { code, out } = await runCommand(["completion", shell]);
			assert.equal(code, 0);
			const script = join(folder, shell);
			writeFileSync(script, out);
			for (const [words, expected] of LINES) {
				const { stderr, stdout } = spawnSync(shell, ["-c", ask, script, ...words], { encoding: "utf8" });
				assert.equal(stderr, "");
				assert.deepEqual(stdout.split("\n").filter(Boolean), expected, words.join(" "));
			}
		});

	it("has the descriptions of commands and options for zsh and fish", async () => {
		const words = {
			zsh: ["#compdef balsa\n", "'put:Set a key'", "'revoke:End a lease, and delete its keys in", "'--keys-only:"],
			fish: ["-a put -d 'Set a key'", "-a revoke -d 'End a lease, and delete its keys in", "-l keys-only -d '"],
		};
		for (const [shell, parts] of Object.entries(words)) {
			const { out } = await runCommand(["completion", shell]);
			for (const part of parts) assert.ok(out.includes(part), part);
		}
	});

	it("refuses other shells", async () => {
		const { code, error } = await runCommand(["completion", "tcsh"]);
		assert.equal(code, 2);
		assert.match(error, /Allowed choices are bash, fish, zsh/);
	});
});
