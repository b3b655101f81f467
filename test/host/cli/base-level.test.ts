/** `balsa status` in a cluster of an earlier release. */
import assert from "node:assert/strict";
import { BASE_LEVEL, HIGHEST_LEVEL } from "../../../core/level.ts";
import { raiseToBase } from "../../../host/admin/base-level.ts";
import { waitFor } from "../../../host/emulator/expect.ts";
import { useQuickTime } from "../../quick-time.ts";
import { Tally } from "../../sim/tally.ts";
import { HostCluster } from "./host-cluster.ts";

const commandIn = (text: string) => /The update is not complete: run `balsa (.*?)`/.exec(text)?.[1];

describe("a cluster below the base level, with a dead member", () => {
	useQuickTime();
	const cluster = HostCluster.ofSuite(3, 0, undefined, [], 3);
	const status = async () => (await cluster.balsa("status", "--timeout", "2000")).out;
	const level = async () => JSON.parse((await cluster.balsa("member", "list", "--json")).out).level;

	before(async () => {
		cluster.crash(3);
		assert.equal((await cluster.balsa("put", "colour", "green")).error, "");
	});

	it("cannot be raised for an update, which says why", async () => {
		const client = await cluster.client();
		const failure = await raiseToBase(client, 30_000).finally(() => client.destroy());
		assert.match(failure?.message ?? "", /^LEVEL_NOT_SPOKEN: a member does not answer/);
	});

	it("has an update that is not complete, until that member is back", async () => {
		const says = (text: string) => /The update is not complete: start and update each member/.test(text);
		await waitFor("the note", 30_000, status, says, String);
		await cluster.boot(3);
		await waitFor("the raise", 60_000, level, (found) => found === BASE_LEVEL, String);
	});

	it("is then silent, after the command that it names if there is a higher level", async () => {
		if (BASE_LEVEL < HIGHEST_LEVEL) {
			const command = commandIn(await waitFor("the note", 30_000, status, (text) => !!commandIn(text), String));
			assert.equal((await cluster.balsa(...command!.split(" "))).code, 0);
		}
		assert.equal(await level(), HIGHEST_LEVEL);
		assert.doesNotMatch(await status(), /level|update/i);
	});
});

describe("a cluster below the base level, with a state machine of its own", () => {
	useQuickTime();
	it("has an update that is not complete while a member is dead", async () => {
		using cluster = await HostCluster.start(3, 0, undefined, [], BASE_LEVEL - 1);
		const status = async () => (await cluster.balsa("status", "--timeout", "2000")).out;
		const says = (text: string) => /The update is not complete: start and update each member/.test(text);
		for (const id of [1, 2, 3]) cluster.crash(id);
		for (const id of [1, 2]) await cluster.boot(id, new Tally());
		await waitFor("the note", 30_000, status, says, String);
	});
});
