/** Reads flash files of commit de8e51d, whole, torn and damaged, and chooses among them. */
import assert from "node:assert/strict";
import { Configuration, ROLE_LEARNER, ROLE_NONE, ROLE_VOTER, ROLE_WITNESS } from "../../core/configuration.ts";
import { type Elector, missingVotes, winnerOf } from "../../host/migration/election.ts";
import { settled } from "../../host/migration/new-cluster.ts";
import { readOldMember } from "../../host/migration/old-member.ts";
import { stateOf } from "../../host/migration/old-store.ts";
import { incarnationName } from "../../platform/node/client/membership.ts";
import { answersOf, comparable, golden } from "./old-clusters.ts";

const SECTOR = 4096;
/** Where the log and the two snapshots begin. */
const LOG = 6 * SECTOR;
const SNAPSHOTS = [232 * SECTOR, 243 * SECTOR];

describe("a flash of de8e51d", () => {
	const flash = golden("three/1.flash");
	const { lastIndex } = readOldMember(flash);
	/** The last record ends with its trailer of 16 bytes. */
	const end = flash.subarray(0, SNAPSHOTS[0]).reduce((found, byte, at) => (byte === 0xff ? found : at + 1), 0);
	const trailer = Math.ceil(end / 16) * 16 - 16;

	function changed(change: (copy: Buffer) => unknown) {
		const copy = Buffer.from(flash);
		change(copy);
		return readOldMember(copy);
	}

	function assertWhole(member: ReturnType<typeof readOldMember>): void {
		const { pairs, revision } = stateOf(member);
		const answers = answersOf("three");
		assert.deepEqual([member.damage, revision, comparable(pairs)], [undefined, answers.revision, answers.pairs]);
	}

	it("gives what the cluster answered, from a leader's flash and from one with an installed snapshot", () => {
		for (const id of [1, 4]) assertWhole(readOldMember(golden(`three/${id}.flash`)));
	});

	it("gives the same from the older snapshot if the newer one has rotted", () => {
		for (const place of SNAPSHOTS) assertWhole(changed((copy) => (copy[place + 100] ^= 1)));
	});

	it("gives the same with one superblock, and without hard state", () => {
		assertWhole(changed((copy) => copy.fill(0, 0, 64).fill(0, 2 * SECTOR, LOG)));
	});

	it("keeps a last record that lacks only its trailer, and drops a torn one", () => {
		const read = (from: number) => changed((copy) => copy.fill(0xff, from, end));
		assert.deepEqual([read(trailer).lastIndex, read(trailer).damage], [lastIndex, undefined]);
		assert.deepEqual([read(trailer - 32).lastIndex, read(trailer - 32).damage], [lastIndex - 1, undefined]);
	});

	it("does not take a rotten record, or a lost sector, for the end of the log", () => {
		const head = end - (end % SECTOR);
		const faults: ((copy: Buffer) => unknown)[] = [
			(copy) => (copy[trailer - 32] ^= 1),
			(copy) => (copy[head + 40] ^= 1),
			(copy) => (copy[head + 5] ^= 1),
			(copy) => (copy[head - SECTOR + 70] ^= 1),
			(copy) => copy.fill(0xff, head - 2 * SECTOR, head - SECTOR),
		];
		for (const fault of faults) assert.match(changed(fault).damage ?? "whole", /log/, String(fault));
	});

	it("is unreadable without a snapshot, without a superblock, or if it is cut short", () => {
		assert.throws(() => changed((copy) => copy.fill(0, SNAPSHOTS[0])), /no snapshot is whole/);
		assert.throws(() => changed((copy) => copy.fill(0xff)), /blank/);
		assert.throws(() => readOldMember(Buffer.alloc(0)), /blank/);
		assert.throws(() => readOldMember(flash.subarray(0, SNAPSHOTS[1])), /cut short/);
	});
});

type Row = readonly [id: number, role: number, outgoingRole?: number, incarnation?: number];

function configurationOf(...rows: readonly Row[]): Configuration {
	const configuration = new Configuration(7);
	for (const [id, role, outgoingRole = ROLE_NONE, incarnation = 1] of rows)
		configuration.add(id, incarnation, role, 0, 0, outgoingRole);
	return configuration;
}

describe("the choice among the logs of de8e51d", () => {
	const THREE = configurationOf([1, ROLE_VOTER], [2, ROLE_VOTER], [3, ROLE_VOTER], [4, ROLE_LEARNER]);
	/** From 1, 2, 3 to 1, 2, 4. */
	const JOINT = configurationOf(
		[1, ROLE_VOTER, ROLE_VOTER],
		[2, ROLE_VOTER, ROLE_VOTER],
		[3, ROLE_NONE, ROLE_VOTER],
		[4, ROLE_VOTER, ROLE_LEARNER],
	);

	function member(id: number, lastTerm: number, lastIndex: number, more: Partial<Elector> = {}): Elector {
		return {
			id,
			incarnation: 1,
			lastTerm,
			lastIndex,
			configuration: THREE,
			isWitness: false,
			damage: undefined,
			...more,
		};
	}
	const winner = (...members: Elector[]) => winnerOf(members)?.id;

	it("prefers a later term to a longer log", () => {
		assert.equal(winner(member(1, 1, 90), member(2, 2, 10), member(3, 2, 9)), 2);
	});

	it("counts no learner, removed member, other incarnation or damaged flash", () => {
		const others = [
			member(4, 1, 5),
			member(9, 1, 5),
			member(2, 1, 5, { incarnation: 2 }),
			member(3, 1, 5, { damage: "rot" }),
		];
		assert.equal(winner(member(1, 1, 5), ...others), undefined);
		assert.deepEqual(missingVotes(member(1, 1, 5), [member(1, 1, 5), ...others]).map(incarnationName), ["2.1", "3.1"]);
	});

	it("needs more than half of an even number of voters", () => {
		assert.equal(
			winner(member(1, 1, 5, { configuration: configurationOf([1, ROLE_VOTER], [2, ROLE_VOTER]) })),
			undefined,
		);
	});

	it("needs a majority of both halves of a joint configuration", () => {
		const joint = (...ids: number[]) => winner(...ids.map((id) => member(id, 1, 5, { configuration: JOINT })));
		assert.deepEqual([joint(1, 3), joint(1, 4), joint(1, 2), joint(1, 3, 4)], [undefined, undefined, 1, 1]);
	});

	it("passes over the longer log of a damaged flash if a majority is whole without it", () => {
		assert.equal(winner(member(1, 1, 6, { configuration: JOINT, damage: "rot" }), member(2, 1, 5), member(3, 1, 5)), 2);
	});

	it("counts a witness, unless it knows of entries that no given file has", () => {
		const configuration = configurationOf([1, ROLE_VOTER], [2, ROLE_VOTER], [3, ROLE_WITNESS]);
		const witness = member(3, 1, 6, { configuration, isWitness: true });
		assert.equal(winner(member(1, 1, 6, { configuration }), witness), 1);
		assert.equal(winner(member(1, 1, 5, { configuration }), witness), undefined);
	});

	it("completes a change of members that was under way", () => {
		const rowsOf = (configuration: Configuration) => {
			const { count, ids, incarnations, outgoingRoles, roles } = settled(configuration, 5);
			return Array.from({ length: count }, (_, at) => [ids[at], roles[at], outgoingRoles[at], incarnations[at]]);
		};
		assert.deepEqual(
			rowsOf(JOINT),
			[1, 2, 4].map((id) => [id, ROLE_VOTER, ROLE_NONE, 1]),
		);
		assert.deepEqual(rowsOf(configurationOf([1, ROLE_VOTER], [1, ROLE_LEARNER, ROLE_NONE, 2])), [
			[1, ROLE_VOTER, ROLE_NONE, 2],
		]);
	});
});
