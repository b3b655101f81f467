/** The line of `show` about the other boards that a board hears. */
import assert from "node:assert/strict";
import { PROFILE_M } from "../../../core/limits.ts";
import { heardLine } from "../../../firmware/board/heard.ts";
import { CALM } from "../../../sim/options/links.ts";
import { World } from "../../../sim/world/world.ts";

describe("the line about the members that a board hears", () => {
	const world = new World({ seed: 2, nodes: 3, limits: PROFILE_M, flashBytes: 512 * 1024, network: CALM });
	const lineOf = (id: number) => {
		const { replica } = world.nodes[id - 1];
		assert.ok(replica);
		return heardLine(replica);
	};

	it("describes a leader, a follower, and a board that hears no other", () => {
		for (const node of world.nodes) world.boot(node);
		world.run(10_000);
		const leader = world.leader();
		assert.ok(leader);
		assert.match(lineOf(leader.id), /^2 of 2 members answer this leader; datagrams for others 0, addresses moved 0$/);
		const other = world.nodes.find((node) => node !== leader);
		assert.ok(other);
		assert.match(lineOf(other.id), new RegExp(`^node ${leader.id} leads, heard \\d+ ms ago; datagrams for others 0`));
		for (const node of world.nodes) if (node !== other) world.crash(node);
		world.run(20_000);
		assert.match(lineOf(other.id), /^no leader, 0 of 2 members answered; /);
	});

	it("counts the datagrams for other nodes after the router has assigned new addresses", () => {
		for (const node of world.nodes) if (node.replica === null) world.boot(node);
		world.router.rotate(world.nodes);
		world.run(world.nowMs + 24_000);
		const lines = world.nodes.map((node) => lineOf(node.id));
		for (const line of lines) assert.match(line, /addresses moved [1-9]/);
		// The order of the elections decides which board gets datagrams for others.
		assert.match(lines.join("\n"), /datagrams for others [1-9]/);
	});

	it("reports that the node does not run if the board was never formatted", () => {
		const [node] = world.nodes;
		world.crash(node);
		node.flash.wipe();
		world.boot(node);
		assert.equal(lineOf(1), "nobody: the node does not run");
	});
});
