/** A member never applies what another kind of state machine has written. */
import assert from "node:assert/strict";
import { statusName } from "../../../core/journal/status.ts";
import { PROFILE_A } from "../../../core/limits.ts";
import { readSurvivor } from "../../../core/replica/recover.ts";
import type { StateMachine } from "../../../core/state-machine.ts";
import { commandOf, Tally } from "../../sim/tally.ts";
import { TallySite } from "../../sim/tally-site.ts";

const other = () => Object.assign(new Tally(), { kind: 2 });

class Site extends TallySite {
	readonly #program: { make: () => StateMachine | undefined };

	constructor(level?: number, make: () => StateMachine | undefined = () => new Tally()) {
		const program = { make };
		super({ machine: () => program.make() as StateMachine, ...(level && { level }) });
		this.#program = program;
	}

	snapshot(): void {
		const all = this.world.nodes.map((node) => node.replica?.member?.snapshots ?? assert.fail());
		for (const snapshots of all) snapshots.take();
		this.until(() => all.every(({ taken }) => taken > 0));
	}

	/** Restarts all members with another program. @returns what they say */
	restart(make: () => StateMachine | undefined): string {
		const { world } = this;
		world.run(world.nowMs + 2000);
		for (const node of world.nodes) world.crash(node);
		const before = world.nodes.map(({ flash }) => flash.bytes.slice());
		this.#program.make = make;
		for (const node of world.nodes) world.boot(node);
		world.run(world.nowMs + 5000);
		const said = `${[...new Set(world.nodes.map(({ replica }) => statusName(replica?.journalStatus ?? -1)))]}`;
		if (said !== "READY")
			for (const { flash, id } of world.nodes) assert.ok(Buffer.compare(flash.bytes, before[id - 1]) === 0);
		return said;
	}
}

describe("the kind of a state machine", () => {
	const histories: Record<string, (site: Site) => unknown> = {
		"a client's command": (site) => site.end(site.begin(0)),
		"a command of the leader itself": (site) => {
			site.leader.replica?.propose(commandOf(1), 0, commandOf(1).length);
			site.world.wake(site.leader, 0);
		},
		"a snapshot": (site) => {
			site.end(site.begin(0));
			site.settle();
			site.snapshot();
		},
	};
	for (const [what, write] of Object.entries(histories))
		it(`is known from ${what}, so another kind and the store stop and change nothing`, () => {
			const site = new Site();
			write(site);
			assert.equal(site.restart(other), "OTHER_KIND");
			assert.equal(
				site.restart(() => undefined),
				"OTHER_KIND",
			);
			const [{ flash }] = site.world.nodes;
			assert.equal(statusName(Number(readSurvivor(flash, PROFILE_A, other()))), "OTHER_KIND");
			assert.deepEqual([site.restart(() => new Tally()), site.settle().revision], ["READY", 1]);
		});

	for (const hasSnapshot of [false, true])
		it(`keeps it off a flash with ${hasSnapshot ? "a snapshot" : "a command"} of the store`, () => {
			const site = new Site(undefined, () => undefined);
			const key = Uint8Array.of(1);
			site.history.begin(0, { operation: "put", key: "01", value: "01" }, 0);
			site.client(0).begin(0, (client) => client.put(0, key, 0, 1, key, 0, 1));
			site.end(0);
			if (hasSnapshot) site.snapshot();
			assert.deepEqual([site.restart(other), site.restart(() => undefined)], ["OTHER_KIND", "READY"]);
		});

	it("is free while a new cluster has no command", () => assert.equal(new Site().restart(other), "READY"));

	it("is not stored at level 9, and is known right after the raise", () => {
		const site = new Site(9);
		site.end(site.begin(0));
		assert.deepEqual([site.restart(other), site.restart(() => new Tally())], ["READY", "READY"]);
		site.raise(10);
		assert.equal(site.restart(other), "OTHER_KIND");
		assert.deepEqual([site.restart(() => new Tally()), site.settle().revision], ["READY", 1]);
	});

	it("is known from a command behind the raise, before the snapshot is written", () => {
		const site = new Site(9);
		site.end(site.begin(0));
		for (const { replica } of site.world.nodes) Object.assign(replica?.member?.snapshots ?? {}, { isDue: () => false });
		site.raise(10);
		site.end(site.begin(0));
		assert.equal(site.restart(other), "OTHER_KIND");
		assert.deepEqual([site.restart(() => new Tally()), site.settle().revision], ["READY", 2]);
	});
});
