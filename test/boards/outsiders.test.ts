/**
 * Attacks and accidents on five real boards: replayed datagrams, a narrow path, exchanged addresses, an ill-timed
 * replacement.
 */
import assert from "node:assert/strict";
import { PROFILE_M } from "../../core/limits";
import { MEMBERS } from "../../host/cluster/local-cluster";
import { Boards, ELECTION_TIMEOUT_MS } from "../../scripts/harness/boards/boards";
import { balsa } from "../../scripts/harness/boards/command";
import { Flooder } from "../../scripts/harness/boards/flooder";
import { recordDatagrams } from "../../scripts/harness/boards/recorded";
import { Writers } from "../../scripts/harness/boards/writers";

/** The cluster must have a leader again within this time in every test. */
const LEADER_MS = 10 * ELECTION_TIMEOUT_MS;
const WRITERS = 4;
const RECORD_MS = 2000;
const REPLAYED = 100_000;
const REPLAYED_PER_SECOND = 2000;
/** An IPv4 packet with a datagram of 572 bytes. */
const PATH_BYTES = 600;
const WRITES_OF_A_LOG = 150;
const TIMES_TOO_LATE = 5;
/** More entries than a node writes between two snapshots (core/limits.ts). */
const WRITES_OF_A_SNAPSHOT = PROFILE_M.snapshotEvery + 100;

describe("boards", () => {
	let boards: Boards;
	let writers: Writers;
	beforeEach(async () => {
		boards = await Boards.start("outsiders");
		await boards.leader(MEMBERS);
		writers = await Writers.open(boards, "o", WRITERS);
	});
	afterEach(() => boards.remove());

	/** Waits until all boards follow one leader, all writers have their answers, and all states are equal. */
	async function expectWell(): Promise<void> {
		await boards.leader(MEMBERS, 1, LEADER_MS);
		await writers.progress(1, LEADER_MS);
		await writers.stop();
		await writers.readBack(MEMBERS);
	}

	it("attack 1: stay connected when an attacker replays the members' datagrams from another address under load", async () => {
		const flooder = await Flooder.start();
		try {
			writers.start();
			const recorded = (await recordDatagrams(boards, RECORD_MS)).filter(({ isOfMember }) => isOfMember);
			const targets = boards.cluster.state().members.map(({ id, port }) => ({
				port,
				datagrams: recorded.filter(({ receiver }) => receiver === id).map(({ bytes }) => bytes),
			}));
			const limit = REPLAYED / targets.length;
			const before = writers.acknowledged;
			const sent = await flooder.run({ perSecond: REPLAYED_PER_SECOND, targets, limit, isShuffled: true });
			assert.equal(sent, REPLAYED);
			assert.ok(writers.acknowledged > before, "writes are acknowledged meanwhile");
			await expectWell();
		} finally {
			flooder.close();
		}
	});

	it("F2: a board behind a path of 600 bytes catches up by log and by snapshot, leads, and counts towards a majority", async () => {
		const { cluster, consoles } = boards;
		await cluster.request({ command: "net", action: "mtu", id: 3, bytes: PATH_BYTES });
		await cluster.request({ command: "node", action: "kill", id: 3 });
		await writers.write(WRITES_OF_A_LOG);
		await cluster.request({ command: "node", action: "start", id: 3 });
		await boards.settle(MEMBERS);
		await writers.write(WRITES_OF_A_SNAPSHOT);
		await balsa(boards, "node", "renew", "3");
		await balsa(boards, "member", "replace", "3", "3");
		assert.ok(consoles.snapshotsInstalled > 0, "no snapshot was installed");
		await boards.settle(MEMBERS);
		const { id: leader } = await boards.elected();
		await cluster.request({ command: "node", action: "kill", id: leader });
		await boards.leader(boards.alive, 1, LEADER_MS);
		const other = boards.alive.find((id) => id !== 3) as number;
		await cluster.request({ command: "node", action: "kill", id: other });
		// Three of five boards are left, board 3 among them: no entry commits without it.
		await boards.leader(boards.alive, 1, LEADER_MS);
		await writers.write(WRITES_OF_A_LOG);
		await balsa(boards, "transfer", "3");
		await writers.write(WRITES_OF_A_LOG);
		for (const id of [leader, other]) await cluster.request({ command: "node", action: "start", id });
		await writers.readBack(MEMBERS);
	});

	it("F3: two boards find the cluster again after they exchanged addresses under load, with or without a power cut", async () => {
		const { cluster } = boards;
		writers.start();
		const { id: leader } = await boards.elected();
		const [one, two] = MEMBERS.filter((id) => id !== leader);
		await cluster.request({ command: "net", action: "swap", id: leader, other: one });
		await boards.leader(MEMBERS, 1, LEADER_MS);
		for (const id of [one, two]) await cluster.request({ command: "node", action: "kill", id });
		await cluster.request({ command: "net", action: "swap", id: one, other: two });
		for (const id of [one, two]) await cluster.request({ command: "node", action: "start", id });
		await expectWell();
	});

	it("F1: the leader refuses by name a replacement that would cost the live boards their majority, and still leads", async () => {
		const { cluster } = boards;
		await balsa(boards, "node", "add", "6");
		boards.client.learn(cluster.member(6).record);
		await balsa(boards, "member", "add", "6", "--learner");
		const { id: leader } = await boards.elected(MEMBERS);
		const [live, ...dead] = MEMBERS.filter((id) => id !== leader).slice(0, 3);
		await writers.write(WRITES_OF_A_LOG);
		for (const id of dead) await cluster.request({ command: "node", action: "kill", id });
		await assert.rejects(balsa(boards, "member", "remove", `${live}`), /QUORUM_AT_RISK/);
		// The new board has the whole log. It loses power while it replaces a board that is alive.
		await assert.rejects(async () => {
			for (let time = 0; time < TIMES_TOO_LATE; time++) {
				if (cluster.member(6).state === "off") await cluster.request({ command: "node", action: "start", id: 6 });
				await boards.settle([...MEMBERS, 6].filter((id) => !dead.includes(id)));
				await cluster.request({ command: "node", action: "kill", id: 6 });
				const words = ["member", "replace", `${live}`, "6.1", "--address", "10.77.0.6:7000", "--timeout", "5000"];
				// A leader that has not heard the new board for long enough reports that instead of the expected
				// reason.
				await balsa(boards, ...words).catch((error: Error) => {
					if (!error.message.includes("NOT_CAUGHT_UP")) throw error;
				});
			}
		}, /QUORUM_AT_RISK/);
		await boards.leader(boards.alive, 1, LEADER_MS);
		await writers.write(WRITES_OF_A_LOG);
		await writers.readBack();
	});
});
