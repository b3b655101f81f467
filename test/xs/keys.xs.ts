/** The keys of clients inside XS. */
import { Keys, keyOfUser } from "../../core/secure/keys.ts";
import { NATIVE_CIPHER } from "../../platform/native/cipher.ts";
import { allocatedBy } from "./allocation.ts";
import { describe, equal, it } from "./harness.ts";

describe("a node with a key", () => {
	it("allocates nothing when clients with keys of their own take turns", () => {
		const cluster = { clusterHigh: 1, clusterLow: 2 };
		const secret = { id: 3, bytes: new Uint8Array(32).fill(9) };
		const salts = new Uint8Array(16).map((_, at) => at);
		const keys = new Keys(NATIVE_CIPHER, cluster);
		keys.set([secret]);
		keys.directory = { bytes: salts, find: (user) => user };
		const allocated = allocatedBy(() => {
			for (let turn = 0; turn < 6; turn++) keys.ofClient(secret.id, 1 + (turn % 2));
		});
		equal(allocated, 0);
		equal(keys.ofClient(secret.id, 1)?.join(), keyOfUser(NATIVE_CIPHER, cluster, secret, 1, salts.slice(1, 9)).join());
	});
});
