/** What `balsa page` blames if the boards refuse its link. test/boards/site has boards that serve the page. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { mock } from "node:test";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { HostCluster } from "./host-cluster.ts";

describe("balsa page", () => {
	const secrets = [2, 1].map((id) => ({ id, bytes: new Uint8Array(32).fill(0xa0 + id) }));
	const cluster = HostCluster.ofSuite(1, 1, undefined, secrets);
	const fileOf = (id: number) => join(cluster.folder, `${id}.key`);
	before(async () => {
		for (const { id } of secrets) writeFileSync(fileOf(id), `${id} ${`a${id}`.repeat(32)}\n`);
		// The commands below have too little time for the first election.
		const { code, error } = await cluster.balsa("put", "a", "1", "--secret-file", fileOf(2), "--timeout", "60000");
		assert.equal(code, 0, error);
	});
	afterEach(() => mock.restoreAll());

	for (const [id, cause] of [
		[2, /NO_PAGE: no member serves the page. The boards that have it are cut off/],
		[1, /NO_PAGE: the boards serve the page, but not for this key/],
	] as const)
		it(`blames ${id === 2 ? "the boards, if it has the cluster's key" : "an old key"}`, async () => {
			// A board that has just been cut off does not know the new links.
			mock.method(globalThis, "fetch", async (_: string, { signal }: RequestInit) => {
				signal?.throwIfAborted();
				return new Response("The link is wrong", { status: 403 });
			});
			assert.match((await cluster.balsa("page", "--secret-file", fileOf(id), "--timeout", "2000")).error, cause);
		});

	it("keeps its timeout through a garbage collection", async () => {
		setFlagsFromString("--expose-gc");
		const collect = runInNewContext("gc");
		let tries = 0;
		mock.method(globalThis, "fetch", async (_: string, { signal }: RequestInit) => {
			signal?.throwIfAborted();
			if (++tries === 2) collect();
			// The timeout allows nine tries. This answer ends a command that has lost it.
			return new Response("no timeout", { status: tries > 20 ? 409 : 403 });
		});
		assert.match((await cluster.balsa("page", "--secret-file", fileOf(2), "--timeout", "2000")).error, /cut off/);
	});
});
