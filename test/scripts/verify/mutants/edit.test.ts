import assert from "node:assert/strict";
import { transformSync } from "esbuild";
import { MUTANTS } from "../../../../scripts/verify/mutants/catalogue.ts";
import { applyEdits, mutate } from "../../../../scripts/verify/mutants/edit.ts";
import { type Edit, MutantDrift } from "../../../../scripts/verify/mutants/mutant.ts";
import { readSources, Source, Sources } from "../../../../scripts/verify/mutants/sources.ts";

const VOTE = `
import type { Raft } from "../raft";
import { FOLLOWER } from "../role";

/** Answers a candidate. */
export function vote(node: Raft, candidate: number): boolean {
	const log = node.log;
	if (node.role !== FOLLOWER) return false;
	// One vote a term.
	if (node.votedFor !== 0 && node.votedFor !== candidate) return false;
	return log.isUpToDate(candidate);
}
`;
const ROLE = "export const FOLLOWER = 0;\nexport const LEADER = 3;\nexport interface Role { node: Raft }\n";
const EDIT: Edit = {
	in: "vote",
	find: "node.votedFor !== 0 && node.votedFor !== candidate",
	replace: "node.votedFor === candidate",
};

function sourcesOf(files: { readonly [path: string]: string }): Sources {
	return new Sources(Object.entries(files).map(([path, text]) => new Source(path, text)));
}

/** @returns the edited file as esbuild prints it */
function edited(edit: Edit, vote = VOTE, path = "core/raft/vote.ts"): string {
	const texts = applyEdits([edit], sourcesOf({ [path]: vote, "core/raft/role.ts": ROLE }));
	return print(texts.get(path) ?? "nothing");
}

function print(code: string, minifyIdentifiers = false): string {
	const tsconfigRaw = { compilerOptions: { verbatimModuleSyntax: true } };
	return transformSync(code, { loader: "ts", target: "esnext", tsconfigRaw, minifyIdentifiers }).code;
}

describe("edits of mutants", () => {
	it("change a function in whichever file it is", () => {
		assert.match(edited(EDIT), /if \(node\.votedFor === candidate\) return false/);
		assert.equal(edited(EDIT, VOTE, "core/raft/rules/voting.ts"), edited(EDIT));
	});

	it("still apply after changes of variable names, line breaks, comments, types and braces", () => {
		const rewritten = `
import type { Raft } from "../raft"; import { FOLLOWER } from "../role";
export function vote(raft: Raft, peer: Candidate) {
	const log = raft.log;
	if (raft.role !== FOLLOWER) return false;
	if (
		(raft.votedFor !== 0) /* a vote was given */ &&
		raft.votedFor !== (peer as number)
	) {
		return false;
	}
	return log.isUpToDate(peer);
}`;
		assert.match(edited(EDIT, rewritten), /if \(raft\.votedFor === peer\) \{/);
		const guard = { ...EDIT, find: `if (${EDIT.find}) return false;`, replace: "" };
		assert.doesNotMatch(edited(guard, rewritten), /votedFor/);
	});

	it("may use parameters by position, exports of other files, and their own variables", () => {
		const replace = "const role = LEADER; if (node.role === role) return { node };";
		const changed = edited({ in: "vote(node)", find: "return log.isUpToDate(candidate);", replace });
		assert.match(changed, /^import \{ LEADER \} from ".*core\/raft\/role\.ts";/);
		const renamed = VOTE.replaceAll(/\bnode\b/g, "raft");
		const again = edited({ in: "vote(node)", find: "return log.isUpToDate(candidate);", replace }, renamed);
		assert.match(again, /if \(raft\.role === role\) return \{ node: raft \}/);
	});

	it("report what is wrong with them", () => {
		const fails = (edit: Partial<Edit>, message: RegExp, vote = VOTE) =>
			assert.throws(
				() => edited({ ...EDIT, ...edit }, vote),
				(error) => error instanceof MutantDrift && message.test(error.message),
			);
		const renamed = VOTE.replaceAll("votedFor", "vote");
		fails({}, /vote \(core\/raft\/vote\.ts:6\) has nothing like this:\n\tnode\.votedFor !== 0/, renamed);
		fails({}, /The nearest is in line 10:\n\tnode\.vote !== 0 && node\.vote !== candidate/, renamed);
		fails({}, /do not have the name votedFor\. If it was renamed, replace it in scripts\/verify\/mutants too/, renamed);
		fails({ find: "node.votedFor" }, /has this 2 times, in lines 10, 10\. Let `find` say more/);
		fails(
			{ in: "elect" },
			/No function, class or constant is called elect\. The code to change is in vote \(core\/raft\/vote\.ts:6\)/,
		);
		fails({ replace: "log.isUpToDate(0)" }, /`log` is a variable of vote\. .* `find` must have it too/);
		fails({ replace: "node.role === Raft" }, /uses Raft, which no file exports/);
		fails({ replace: "node.voted === 0" }, /do not have the name voted\./);
		fails({ replace: "" }, /`replace` is no expression, as `find` is/);
		fails({ replace: EDIT.find }, /changes nothing/);
		assert.throws(() => mutate({ ...MUTANTS[0], id: "15", edits: [] }), /^MutantDrift: mutant 15: there is no edit/);
	});

	it("distinguish functions of the same name by their folders", () => {
		const log = "export class Log { size(): number { return 1; } }";
		const sources = sourcesOf({ "core/raft/data/log.ts": log, "core/journal/log.ts": log });
		const edit = { in: "Log.size", find: "1", replace: "2" };
		assert.throws(() => applyEdits([edit], sources), /Log\.size is in core\/raft\/data\/log\.ts:1 and core\/journal/);
		const changed = applyEdits([{ ...edit, in: "raft/Log.size" }], sources);
		assert.deepEqual([...changed.keys()], ["core/raft/data/log.ts"]);
	});
});

/** Names that a file imports, and types that it exports in a list. */
const OUTSIDE = /^(?:import|export) [^;/]*? from "[^"]+";$|^export type \{.*\};$/gm;

/** Renames every variable of every function, and removes types, comments and line breaks. */
function disguise({ path, text }: Source): Source {
	// Without imports and exports esbuild treats the file as a script, whose functions keep their names.
	const code = print(text.replace(OUTSIDE, "").replace(/^export /gm, ""), true);
	const exports = code.replace(/^(?:class|const|function) (\w+)/gm, (declaration, name) =>
		new RegExp(`^export \\w+ ${name}\\b`, "m").test(text) ? `export ${declaration}` : declaration,
	);
	return new Source(path, [...(text.match(OUTSIDE) ?? []), exports].join("\n"));
}

/** The code with one name for all variables: only properties, constants and the structure remain. */
function shapeOf(code: string): string {
	const shape = print(code.replace(OUTSIDE, "").replace(/^export /gm, ""));
	return shape
		.replace(/\/\*.*?\*\/|(?<![\w$]|(?<!\.\.)\.)([a-z_$][\w$]*|[A-Z][\w$]?\b)/gs, "_")
		.replaceAll("_: _", "_");
}

describe("the catalogue of mutants", () => {
	it("still applies when every variable has another name", () => {
		const core = readSources("core");
		const disguised = new Sources(core.files.map(disguise));
		for (const mutant of MUTANTS) {
			const changed = mutate(mutant, disguised);
			for (const [path, text] of mutate(mutant, core))
				assert.equal(shapeOf(changed.get(path) ?? ""), shapeOf(text), `mutant ${mutant.id}`);
		}
	});
});
