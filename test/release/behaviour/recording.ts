/** A release never changes, so what it does in a simulation is computed once, and is kept in results/. */
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { writeWhole } from "../../../platform/node/files/durable-file";
import type { Release } from "../released";
import { codeOf } from "./code";

/** Each result depends on these. */
const COMMON = ["any.program.js", "site.ts", "../../../examples/counter.ts"];
const ADVICE = "Run this test with BALSA_RECORD=1 in a full clone, and commit test/release/behaviour/results";

export class Recording<Result> {
	readonly #name: string;
	readonly #hash: string;

	/** @param sources in this folder. When their code changes, the recorded results no longer count */
	constructor(name: string, sources: readonly string[]) {
		const codes = [...COMMON, ...sources].map((path) => codeOf(join(import.meta.dirname, path)));
		this.#name = name;
		this.#hash = createHash("sha256").update(codes.join("\0")).digest("hex");
	}

	/** @param compute runs only if the result is missing. JSON must be able to hold its result */
	async of({ commit, version }: Release, title: string, compute: () => Promise<Result>): Promise<Result> {
		const path = join(import.meta.dirname, "results", `${commit}.${this.#name}.json.gz`);
		const results = this.#read(path);
		if (title in results) return results[title];
		// BALSA_COMPARE may name a release for which nothing is recorded.
		if (process.env["BALSA_COMPARE"] && !process.env["BALSA_RECORD"]) return compute();
		assert.ok(process.env["BALSA_RECORD"], `${version} has no result for today's form of "${title}". ${ADVICE}`);
		results[title] = await compute();
		const text = JSON.stringify({ [this.#hash]: results }, null, "\t");
		writeWhole(path, (file) => writeFileSync(file, gzipSync(text, { level: 9 })));
		return results[title];
	}

	#read(path: string): Record<string, Result> {
		return (existsSync(path) && JSON.parse(`${gunzipSync(readFileSync(path))}`)[this.#hash]) || {};
	}
}
