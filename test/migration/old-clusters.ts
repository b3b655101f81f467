/** The clusters that commit de8e51d wrote (de8e51d/README.md), and what they answered at their end. */
import assert from "node:assert/strict";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { DONE } from "../../core/reasons.ts";
import type { BalsaClient, Pair } from "../../platform/node/client/client.ts";

export const GOLDEN = join(import.meta.dirname, "de8e51d");

export type OldCluster = "three" | "witness" | "boards";

interface Answers {
	readonly revision: number;
	/** Of `balsa member list --json`. */
	readonly members: {
		readonly members: readonly { id: number; incarnation: number; role: string; priority: number }[];
	};
	readonly pairs: ReturnType<typeof comparable>;
}

/** @param path in the golden folder, without ".gz" */
export function golden(path: string): Buffer {
	return gunzipSync(readFileSync(join(GOLDEN, `${path}.gz`)));
}

export function answersOf(cluster: OldCluster): Answers {
	return JSON.parse(golden(`${cluster}/answers.json`).toString());
}

/** Writes the files of a cluster as it left them. @returns the folder */
export function unpack(cluster: OldCluster, folder: string): string {
	for (const packed of readdirSync(join(GOLDEN, cluster), { recursive: true, encoding: "utf8" })) {
		const name = packed.replace(/\.gz$/, "");
		if (name === packed || name === "answers.json") continue;
		mkdirSync(dirname(join(folder, name)), { recursive: true });
		writeFileSync(join(folder, name), golden(join(cluster, name)));
	}
	return folder;
}

export function comparable(pairs: readonly Pair[]) {
	const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString("hex");
	return pairs.map(({ createRevision, key, modRevision, value, version }) => ({
		key: hex(key),
		value: hex(value),
		createRevision,
		modRevision,
		version,
	}));
}

/** Checks that today's cluster answers as the old one did, and that the next writes take the next revisions. */
export async function assertGoesOn(client: BalsaClient, cluster: OldCluster): Promise<void> {
	const { members, pairs, revision } = answersOf(cluster);
	const all = await client.range("", "");
	assert.deepEqual([all.reason, all.revision, comparable(all.pairs)], [DONE, revision, pairs]);
	const roles = ["", "voter", "learner", "witness"];
	const { membership } = await client.members();
	assert.deepEqual(
		membership?.rows.map(({ id, incarnation, priority = 0, role }) => [id, incarnation, roles[role], priority]),
		members.members.map(({ id, incarnation, priority, role }) => [id, incarnation, role, priority]),
	);
	const old = pairs[pairs.length - 1];
	const changed = await client.compareAndPut(Buffer.from(old.key, "hex"), old.modRevision, "changed");
	assert.deepEqual(
		[changed.reason, changed.revision, changed.createRevision, changed.version],
		[DONE, revision + 1, old.createRevision, old.version + 1],
	);
	assert.equal((await client.put("new", "key")).revision, revision + 2);
}
