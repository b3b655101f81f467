/** The file `-` is the standard stream, and no command makes a file of that name. */
import assert from "node:assert/strict";
import { copyFileSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { flashPath } from "../../../platform/node/member/member.ts";
import { useQuickTime } from "../../quick-time.ts";
import { HostCluster, SECRET } from "./host-cluster.ts";
import { balsa } from "./processes.ts";

const KEY = Buffer.from("a5".repeat(32));

describe("the file -", () => {
	useQuickTime();
	const home = process.cwd();
	const cluster = HostCluster.ofSuite(1, 0, undefined, [SECRET]);

	before(() => process.chdir(cluster.folder));
	afterEach(() => assert.equal(existsSync(join(cluster.folder, "-")), false));
	after(() => process.chdir(home));

	it("takes the cluster's key from a pipe, and gives a client's key to one", async () => {
		for (const order of ["add", "rotate"]) {
			const { error, out } = await balsa(["user", order, "door", "-", ...cluster.flags(), "--secret-file", "-"], KEY);
			assert.match(out, /^1 user 1 [0-9a-f]{64}\n$/, error);
			const got = await balsa(["get", "nothing", ...cluster.flags(), "--secret-file", "-"], Buffer.from(out));
			assert.match(got.error, /KEY_NOT_FOUND/);
		}
	});

	it("takes a flash, and a key for one, from a pipe", async () => {
		cluster.crash(1);
		copyFileSync(flashPath(cluster.folder, 1), "copy.flash");
		const given = await balsa(["provision", "copy.flash", "--secret-file", "-"], Buffer.from(`9 ${KEY}`));
		assert.equal(given.out, "copy.flash: member 1.1 has key 9\n");
		assert.equal((await balsa(["flash", "verify", "-"], readFileSync("copy.flash"))).out, "-: whole\n");
	});
});
