/** The secret key of a local cluster, in a file of its folder. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { makeFolder } from "../../platform/node/files/durable-file.ts";
import { type ClientSecret, makeSecretFile, readClientFile } from "../../platform/node/files/secret-file.ts";
import type { ClusterState } from "./state.ts";

/**
 * @param isWanted a new cluster gets a key. A cluster that was begun without a key has none later either
 * @returns path of the file with the key; undefined for a cluster without a key
 */
export function ensureKey(folder: string, isWanted: boolean): string | undefined {
	const path = join(folder, "cluster.key");
	if (existsSync(path)) return path;
	if (!isWanted || existsSync(join(folder, "identity.json"))) return undefined;
	makeFolder(folder);
	makeSecretFile(path, 1);
	return path;
}

/** @returns what a client of the running local cluster needs besides its addresses */
export function keyOf({ secretFile }: Pick<ClusterState, "secretFile">): { readonly key?: ClientSecret } {
	return secretFile === undefined ? {} : { key: readClientFile(secretFile) };
}
