/** Texts that people read use plain words: comments, messages, help, test titles and pages. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { projectFiles } from "../scripts/verify/test/project-files.ts";

const ROOT = join(import.meta.dirname, "..");

/** Words that make a busy reader read a sentence twice, and what says the same. */
const WORDS: readonly (readonly [RegExp, string])[] = [
	[/\b(who|whom)(so)?ever\b/i, "name the node, the peer, the client"],
	[/\banew\b/i, "again, or from the start"],
	[/\bshall\b/i, "must, or the present tense"],
	[/\bbe it\b/i, "whether"],
	[/\bnor (is|are|does|do|has|have|can|may)\b/i, "a sentence of its own"],
	[/\bfor ever\b/i, "forever"],
	[/\b(is|are|was|leads|rests|stands) no more\b|\bno (leader|member|voter|peer|node) any more\b/i, "is no longer"],
	// A question may begin like this.
	[/(^|[.;:] |^\W+)(Who|Whom|One that|One who) (?![^.]*\?)/, "name the subject"],
];

/** Word lists, and texts by other authors. */
const EXCLUDED = /^(LICENSE|package-lock\.json|test\/english\.test\.ts|test\/scenarios\/)/;

function textsOf(path: string): { readonly line: number; readonly text: string }[] {
	const lines = readFileSync(join(ROOT, path), "utf8").split("\n");
	return lines.map((text, index) => ({ line: index + 1, text: path.endsWith(".md") ? text : commentOrString(text) }));
}

/** @returns the parts of a source line that people read: comments and strings */
function commentOrString(line: string): string {
	const comment = /(?:^\s*\/?\*+|\/\/|#)(.*)$/.exec(line)?.[1] ?? "";
	const strings = Array.from(line.matchAll(/"([^"]*)"|`([^`]*)`/g), ([, double, template]) => double ?? template);
	return [comment.trim(), ...strings].join("\n");
}

describe("texts", () => {
	it("use plain words", () => {
		const found: string[] = [];
		for (const path of projectFiles()) {
			if (!/\.(tsx?|mjs|c|h|md|cddl|sh|yml)$/.test(path) || EXCLUDED.test(path)) continue;
			for (const { line, text } of textsOf(path)) {
				for (const part of text.split("\n"))
					for (const [word, instead] of WORDS)
						if (word.test(part)) found.push(`${path}:${line}: ${part.trim()}  (${instead})`);
			}
		}
		assert.equal(found.length, 0, `${found.length} texts to be made plain:\n${found.join("\n")}`);
	});
});
