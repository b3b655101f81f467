import assert from "node:assert/strict";
import { Boards } from "../../../host/testing/boards.ts";

describe("the example of a sensor", () => {
	it("has a reading that outlasts four missed wakings, and disappears when the sensor is dead", async () => {
		const boards = await Boards.start({
			program: new URL("./idle.program.js", import.meta.url),
			boards: 1,
			clients: { program: new URL("../../../examples/sensor/main.js", import.meta.url), prefix: "sensors/" },
		});
		const [[{ cluster }], [sensor]] = [boards.all, boards.clients];
		await boards.until(() => sensor.isAsleep);
		sensor.cutPower();
		await boards.advance(290_000);
		assert.equal(cluster.get("sensors/101"), "0");
		await boards.until(() => cluster.get("sensors/101") === undefined, 330_000);
	});
});
