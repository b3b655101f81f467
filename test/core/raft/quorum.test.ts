import assert from "node:assert/strict";
import * as fc from "fast-check";
import { Configuration } from "../../../core/configuration.ts";
import { isQuorum, quorumValue, Voters } from "../../../core/raft/data/quorum.ts";
import { cases } from "../../cases.ts";

/** A node with its role in each half of the configuration. */
interface Node {
	value: number;
	role: number;
	outgoingRole: number;
}

const VOTES = [false, true, false, true];

function votersOf(nodes: Node[]): Voters {
	const configuration = new Configuration(nodes.length);
	nodes.forEach(({ role, outgoingRole }, slot) => {
		configuration.set(slot, slot + 1, 1, role, 0, 0, outgoingRole);
	});
	const voters = new Voters(17);
	voters.take(configuration);
	return voters;
}

/** The naive twin: it sorts the voters' values; a majority has at least the value in the middle. */
function naiveHalf(values: number[], above: number): number {
	const sorted = values.sort((a, b) => b - a);
	return Math.max(above, sorted[Math.floor(sorted.length / 2)]);
}

/** In a joint configuration both halves must have reached the value (pitfall 53). */
function naiveQuorumValue(nodes: Node[], above: number): number {
	const incoming = nodes.filter(({ role }) => VOTES[role]).map(({ value }) => value);
	const outgoing = nodes.filter(({ outgoingRole }) => VOTES[outgoingRole]).map(({ value }) => value);
	const entered = naiveHalf(incoming, above);
	return outgoing.length === 0 ? entered : Math.min(entered, naiveHalf(outgoing, above));
}

function naiveIsQuorum(nodes: Node[], granted: number[]): boolean {
	const wins = (voters: number[]) => voters.filter((slot) => granted.includes(slot)).length * 2 > voters.length;
	const slots = nodes.map((_, slot) => slot);
	const outgoing = slots.filter((slot) => VOTES[nodes[slot].outgoingRole]);
	return wins(slots.filter((slot) => VOTES[nodes[slot].role])) && (outgoing.length === 0 || wins(outgoing));
}

/** Random roles from 0 to 3 in one half; half of the cases also have a second half. */
const nodes = fc
	.tuple(
		fc.boolean(),
		fc.array(fc.record({ value: fc.nat(12), role: fc.nat(3), outgoingRole: fc.nat(3) }), {
			minLength: 1,
			maxLength: 15,
		}),
	)
	.map(([isJoint, all]) => (isJoint ? all : all.map((node) => ({ ...node, outgoingRole: 0 }))))
	.filter((all) => all.some(({ role }) => VOTES[role]))
	.filter((all) => all.every(({ outgoingRole }) => outgoingRole === 0) || all.some((node) => VOTES[node.outgoingRole]));

describe("quorum", () => {
	it("finds the value that a majority of voters, or of both halves, has reached, as its sorting twin does", async () => {
		await fc.assert(
			fc.property(nodes, fc.nat(12), (all, above) => {
				const values = Float64Array.from(all.map(({ value }) => value));
				assert.equal(quorumValue(values, votersOf(all), above), naiveQuorumValue(all, above));
			}),
			{ numRuns: cases(5000) },
		);
	});

	it("compares values above 32 bits", () => {
		const values = Float64Array.from([2 ** 47, 2 ** 47 + 5, 3]);
		const all = [1, 2, 3].map(() => ({ value: 0, role: 1, outgoingRole: 0 }));
		assert.equal(quorumValue(values, votersOf(all), 0), 2 ** 47);
	});

	it("counts a voter once in each half that it belongs to, and no other node", async () => {
		await fc.assert(
			fc.property(nodes, fc.array(fc.nat(14)), (all, granted) => {
				let votes = 0;
				for (const slot of granted) votes |= 1 << slot;
				assert.equal(isQuorum(votes, votersOf(all)), naiveIsQuorum(all, granted));
			}),
			{ numRuns: cases(5000) },
		);
	});
});
