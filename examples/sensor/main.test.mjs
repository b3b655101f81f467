/** Runs main.js on simulated boards that are only clients, beside three members that run the pump. */
import { it } from "node:test";
import { tryFaults } from "balsa/testing";

const SOIL = 0;
const program = new URL("../pump/main.js", import.meta.url);
const clients = { program: new URL("./main.js", import.meta.url), boards: 3, prefix: "sensors/" };

/** Changes the readings until the faults are over. */
function workload(boards, random) {
	for (const sensor of boards.clients) sensor.setAnalog(SOIL, random(24) / 10);
}

/** An input reads 4095 at 2.45 V. */
const isWritten = (boards, sensor) =>
	Math.abs(Number(boards.all[0].cluster.get(`sensors/${sensor.id}`)) - (4095 * sensor.volts(SOIL)) / 2.45) < 2;
const hasEachReading = (boards) => boards.clients.every((sensor) => isWritten(boards, sensor));

it("writes each sensor's reading again after faults", () =>
	tryFaults({ program, clients, seeds: 2, workload, goalMs: 75_000, atEnd: hasEachReading }));
