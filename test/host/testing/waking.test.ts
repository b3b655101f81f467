/** How a sleeping board joins, on the realistic radio. */
import assert from "node:assert/strict";
import { Boards } from "../../../host/testing/boards.ts";
import { projects } from "./project.ts";

const program = new URL("./idle.program.js", import.meta.url);
const SENSOR = `export default async function () {
	const cluster = new Cluster({ awakeMs: 15_000, retryMs: 100 });
	if (new Digital(5, Digital.InputPullUp).read()) await cluster.read("a").then(() => trace("read\\n"), () => {});
	cluster.sleep(100);
}`;

describe("a client board that wakes", () => {
	const project = projects();
	let boards: Boards;

	/** @returns how the next waking went */
	async function waking(): Promise<string> {
		const [sensor] = boards.clients;
		sensor.lines.length = 0;
		await boards.until(() => !sensor.isAsleep);
		await boards.until(() => sensor.isAsleep);
		return `${sensor.lines.includes("read") ? "read" : "nothing"}, ${sensor.chip.radio.association.scans.full} scans`;
	}

	beforeEach(async () => {
		boards = await Boards.start({ program, boards: 1, radio: "realistic", clients: { program: project(SENSOR) } });
		assert.equal(await waking(), "read, 1 scans");
	});

	it("scans only after 200 quick joins, and writes nothing to flash", async () => {
		const [{ chip }] = boards.clients;
		// The next write would cut the power.
		chip.writesLeft = 0;
		for (let round = 0; round < 200; round++)
			assert.deepEqual([await waking(), chip.uptimeMs < 700], ["read, 0 scans", true]);
		assert.deepEqual([await waking(), await waking()], ["read, 1 scans", "read, 0 scans"]);
	});

	it("follows its router to another channel, and finds a new router, in the same waking", async () => {
		boards.setWifi(true, 11);
		boards.all[0].disconnect();
		assert.deepEqual([await waking(), await waking()], ["read, 1 scans", "read, 0 scans"]);
		boards.network.bssid = "f09fc2000002";
		assert.deepEqual([await waking(), await waking()], ["read, 2 scans", "read, 0 scans"]);
	});

	it("forgets an access point that gives it no address", async () => {
		boards.network.hasDhcp = false;
		assert.equal(await waking(), "nothing, 0 scans");
		boards.network.hasDhcp = true;
		assert.equal(await waking(), "read, 1 scans");
	});

	it("remembers through a waking with nothing to send", async () => {
		boards.clients[0].setPin(5, 0);
		assert.equal(await waking(), "nothing, 0 scans");
		boards.clients[0].setPin(5, 1);
		assert.equal(await waking(), "read, 0 scans");
	});
});
