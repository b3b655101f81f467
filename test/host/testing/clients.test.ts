/** Boards that are only clients, with their real firmware. */
import assert from "node:assert/strict";
import { LEADER } from "../../../core/raft/data/role.ts";
import { CONTACTS } from "../../../firmware/application/client/enrolment.ts";
import { Boards } from "../../../host/testing/boards.ts";
import { runSensors } from "../../../scripts/measure/sleeping-sensors.ts";

const program = new URL("../../../examples/pump/main.js", import.meta.url);
const SENSOR = new URL("../../../examples/sensor/main.js", import.meta.url);

describe("a board that is only a client", () => {
	it("writes in each waking beside 29 others, and no member loses its session", async () => {
		const wakings = await runSensors(30, 2);
		assert.equal(Math.min(...wakings), 6);
	});

	it("finds members that have new addresses, and asks the leader first from then on", async () => {
		const boards = await Boards.start({ program, clients: { program: SENSOR } });
		const [sensor] = boards.clients;
		await boards.until(() => sensor.isAsleep);
		for (const [at, board] of boards.all.entries()) board.disconnect(50 + at);
		sensor.setAnalog(0, 3);
		await boards.until(() => boards.all[0].cluster.get("sensors/101") === "4095" && sensor.isAsleep, 70_000);
		assert.deepEqual(sensor.lines, []);
		const leader = boards.all.find((board) => board.inside(({ host }) => host.node?.member?.raft.role === LEADER));
		assert.ok(sensor.chip.nvs.get(CONTACTS)?.startsWith(`${leader?.id}=${leader?.chip.address}:`));
	});

	it("counts with the rights of its prefix, and closes a session that has written twice", async () => {
		const clients = { program: new URL("./counting.program.js", import.meta.url), prefix: "sensors/" };
		const boards = await Boards.start({ program, clients });
		const [[member], [sensor]] = [boards.all, boards.clients];
		const sessions = () => member.inside(({ host }) => host.node?.member?.store.sessions.count);
		const before = sessions();
		await boards.advance(35_000);
		assert.deepEqual([member.cluster.get("sensors/101"), sensor.isAsleep, sessions()], ["4", true, before]);
	});

	it("stays within its rights, and names the calls that need a copy", async () => {
		const clients = { program: new URL("./idle.program.js", import.meta.url), prefix: "sensors/" };
		const boards = await Boards.start({ program, clients });
		const { cluster } = boards.clients[0];
		assert.equal(await boards.wait(cluster.ready()), 101);
		await assert.rejects(boards.wait(cluster.put("pump/mode", "off")), { code: "FORBIDDEN" });
		assert.equal(await boards.wait(cluster.transaction({ put: { "sensors/a": "1" } })), true);
		assert.equal(await boards.wait(cluster.read("sensors/a")), "1");
		assert.throws(() => cluster.get("sensors/a"), /get needs a copy/);
		assert.throws(() => cluster.watch("sensors/", () => {}), /watch needs a copy/);
		assert.throws(() => cluster.lead("sensors/a", { onStart() {}, onStop() {} }), /lead needs a copy/);
		assert.throws(() => cluster.sleep(0), RangeError);
		assert.throws(() => boards.all[0].cluster.sleep(1000), /a member must stay awake/);
	});
});
