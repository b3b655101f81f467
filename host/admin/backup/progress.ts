/**
 * What a backup has read so far. A file can keep it, so that an interrupted backup continues. Its lines have checksums
 * as in file.ts, and those before a cut or damaged one stay valid:
 *
 *   CRC {"cluster":"8f0c…","revision":930}      the revision of the first page
 *   CRC {"page":[…]}                            the next keys, as they were at that revision or a later one
 *   CRC {"revision":931,"changes":[…]}          what the next revision has changed
 */
import { closeSync, ftruncateSync, rmSync } from "node:fs";
import type { Pair, WatchEvent } from "../../../platform/node/client/client.ts";
import { nextKey } from "../../../platform/node/client/data.ts";
import { openWorkingFile, writeAll } from "../../../platform/node/files/durable-file.ts";
import { readUpTo } from "../../../platform/node/files/limited-file.ts";
import { Refusal } from "../../../platform/node/refusal.ts";
import { BACKUP_BYTES_MAX, type Fields, fieldsOf, LineWriter, linesOf, pairOf } from "./file.ts";

function nameOf({ key }: Pair): string {
	return Buffer.from(key).toString("latin1");
}

export class Progress {
	readonly cluster: string;
	/** Every change up to this revision is known; undefined before the first page. */
	revision: number | undefined;
	/** Where the next page begins. */
	from: Uint8Array = new Uint8Array(0);
	readonly #pairs = new Map<string, Pair>();
	/** The latest change of each key since the first page; undefined for a deletion. */
	readonly #changes = new Map<string, Pair | undefined>();
	#file: number | undefined;
	#bytes = 0;
	#lines = new LineWriter();

	/** @param cluster the cluster's id, for people */
	constructor(cluster: string) {
		this.cluster = cluster;
	}

	/**
	 * Runs `work` with what the file has of this cluster, and removes the file once that has succeeded.
	 * @throws Refusal LOCKED if another backup uses the file, UNKNOWN_VERSION if a newer Balsa has left it
	 */
	static async inFile<Result>(path: string, cluster: string, work: (progress: Progress) => Promise<Result>) {
		const progress = new Progress(cluster);
		const file = openWorkingFile(path);
		let isDone = false;
		try {
			// A longer file has so many changes that it is quicker to read the keys again.
			progress.#replay(readUpTo(file, BACKUP_BYTES_MAX) ?? new Uint8Array(0), path);
			progress.#file = file;
			ftruncateSync(file, progress.#bytes);
			const result = await work(progress);
			isDone = true;
			return result;
		} finally {
			const isEmpty = progress.#file !== undefined && progress.revision === undefined;
			if (isDone || isEmpty) rmSync(path, { force: true });
			progress.#file = undefined;
			closeSync(file);
		}
	}

	/** Forgets everything. */
	clear(): void {
		this.revision = undefined;
		this.from = new Uint8Array(0);
		this.#pairs.clear();
		this.#changes.clear();
		this.#bytes = 0;
		this.#lines = new LineWriter();
		if (this.#file !== undefined) ftruncateSync(this.#file, 0);
	}

	addPage(revision: number, pairs: readonly Pair[]): void {
		if (this.revision === undefined) this.#add({ cluster: this.cluster, revision });
		this.#add({ page: pairs.map(fieldsOf) });
	}

	addChanges(revision: number, events: readonly WatchEvent[]): void {
		this.#add({ revision, changes: events.map((event) => ({ ...fieldsOf(event), isDeletion: event.isDeletion })) });
	}

	/** @returns the pairs in the order of their keys. They are those of `revision`, if no page is of a later one */
	pairs(): Pair[] {
		const pairs = [...new Map([...this.#pairs, ...this.#changes]).values()].filter((pair) => pair !== undefined);
		return pairs.sort((one, other) => Buffer.compare(one.key, other.key));
	}

	#replay(bytes: Uint8Array, path: string): void {
		try {
			for (const line of linesOf(bytes, path)) {
				if (this.revision === undefined && line["cluster"] !== this.cluster) return;
				this.#add(line);
			}
		} catch (error) {
			// The backup reads the rest again.
			if (!(error instanceof Refusal) || error.code === "UNKNOWN_VERSION") throw error;
		}
	}

	#add(line: Fields): void {
		const { changes = [], page = [], revision } = line as { changes?: Fields[]; page?: Fields[]; revision?: number };
		for (const pair of page.map(pairOf)) {
			this.#pairs.set(nameOf(pair), pair);
			this.from = nextKey(pair.key);
		}
		for (const change of changes) {
			const pair = pairOf(change);
			this.#changes.set(nameOf(pair), change["isDeletion"] === true ? undefined : pair);
		}
		this.revision = revision ?? this.revision;
		const text = this.#lines.next(JSON.stringify(line));
		if (this.#file !== undefined) writeAll(this.#file, text, 0, text.length, this.#bytes);
		this.#bytes += text.length;
	}
}
