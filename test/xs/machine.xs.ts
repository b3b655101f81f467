/** A whole node with a state machine of `defineMachine`, inside XS. */
import { Configuration, ROLE_VOTER } from "../../core/configuration.ts";
import { defineMachine } from "../../core/define-machine.ts";
import { PROFILE_A } from "../../core/limits.ts";
import { formatNode } from "../../core/replica/format.ts";
import { Replica } from "../../core/replica/replica.ts";
import { MemoryFlash } from "../../sim/flash/memory-flash.ts";
import { allocatedBy } from "./allocation.ts";
import { describe, equal, it } from "./harness.ts";

const COUNT = defineMachine({
	kind: 0xfedcba98,
	stateBytes: 64,
	commandBytes: 4,
	answerBytes: 16,
	apply(state, command, answer) {
		state.setUint32(0, state.getUint32(0) + command.getUint8(0));
		answer.setUint32(0, state.getUint32(0));
	},
});

describe("a described state machine", () => {
	it("allocates nothing for a command", () => {
		const flash = new MemoryFlash(256 * 1024, 4096);
		const members = new Configuration(1);
		members.add(1, 1, ROLE_VOTER, 1, 7000);
		formatNode(flash, PROFILE_A, { clusterHigh: 1, clusterLow: 2, id: 1, incarnation: 1 }, members);
		let nowMs = 0;
		const ports = {
			flash,
			clock: { milliseconds: () => nowMs },
			entropy: { random32: () => 7 },
			network: { sourceAddress: 0, sourcePort: 0, receive: () => 0, send() {} },
			trace: { event() {} },
			gauges: { gauge: () => 0 },
		};
		const replica = new Replica(ports, PROFILE_A, COUNT);
		for (; nowMs < 5000; nowMs += 100) replica.turn();
		const command = Uint8Array.of(1);
		const work = (): void => {
			for (let count = 0; count < 20; count++) {
				replica.propose(command, 0, 1);
				replica.turn();
			}
		};
		work();
		equal(allocatedBy(work), 0);
		equal(replica.member?.machine.revision, 40);
	});
});
