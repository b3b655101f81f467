/** Client boards with their real firmware, while the router moves the members and filters multicast. */
import assert from "node:assert/strict";
import { LEADER } from "../../../core/raft/data/role.ts";
import { CONTACTS } from "../../../firmware/application/client/enrolment.ts";
import type { Board } from "../../../host/testing/board.ts";
import { Boards } from "../../../host/testing/boards.ts";
import { MDNS_GROUP } from "../../../host/testing/esp32/radio.ts";

const IDLE = new URL("./idle.program.js", import.meta.url);
const SENSOR = new URL("../../../examples/sensor/main.js", import.meta.url);

async function startWithoutMulticast(program: URL): Promise<Boards> {
	const boards = await Boards.start({ program: IDLE, boards: 3, clients: { program, prefix: "sensors/" } });
	for (const { chip } of [...boards.all, ...boards.clients]) {
		const hear = chip.hear.bind(chip);
		chip.hear = (datagram) => void (datagram.to === MDNS_GROUP || hear(datagram));
	}
	return boards;
}

function leads(board: Board): boolean {
	return board.inside(({ host }) => host.node?.member?.raft.role === LEADER);
}

/** In this order, a client that only talks to the leader notices nothing until all its addresses are old. */
function leaderLast(boards: Boards): Board[] {
	return [...boards.all].sort((one, other) => Number(leads(one)) - Number(leads(other)));
}

/** Checks that the sensor's next waking writes, and saves where all members are. */
async function wake(boards: Boards): Promise<void> {
	const [{ cluster }, sensor] = [boards.all[0], boards.clients[0]];
	await boards.advance(20_000);
	await boards.wait(cluster.delete("sensors/101"));
	await boards.until(() => cluster.get("sensors/101") === undefined);
	await boards.until(() => cluster.get("sensors/101") !== undefined && sensor.isAsleep, 45_000);
	const contacts = boards.all.map(({ chip, id }) => `${id}=${chip.address}:7000`);
	assert.deepEqual(sensor.chip.nvs.get(CONTACTS)?.split(",").sort(), contacts);
}

describe("a client board without multicast", () => {
	it("writes at its next waking when a member has moved and leads", async () => {
		const boards = await startWithoutMulticast(SENSOR);
		await boards.until(() => boards.clients[0].isAsleep);
		await wake(boards);
		const [moved, other] = leaderLast(boards);
		moved.disconnect(50);
		await boards.advance(10_000);
		for (const board of [other, leaderLast(boards)[2]]) board.inside(({ host }) => host.node?.drain());
		await boards.until(() => leads(moved));
		await wake(boards);
	});

	it("writes at each waking while all members move, one after another", async () => {
		const boards = await startWithoutMulticast(SENSOR);
		await boards.until(() => boards.clients[0].isAsleep);
		for (const board of leaderLast(boards)) {
			board.disconnect(50 + board.id);
			await wake(boards);
		}
	});

	it("follows them while it stays awake and makes no call", async () => {
		const boards = await startWithoutMulticast(IDLE);
		for (const board of leaderLast(boards)) {
			await boards.advance(15_000);
			board.disconnect(50 + board.id);
		}
		await boards.wait(boards.clients[0].cluster.put("sensors/a", "1"));
	});
});
