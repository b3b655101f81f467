/** Boots the ESP32's whole firmware, and runs the suite that the flash names. */
import type { Cluster } from "../../../application/cluster.ts";
import { textOf } from "../../../application/runtime/data.ts";
import { PROFILE_A } from "../../../core/limits.ts";
import { Replica } from "../../../core/replica/replica.ts";
import { MemberCluster } from "../../../firmware/application/cluster.ts";
import { state } from "../../../firmware/emulated/chip/stand-ins.ts";
import { exit, flashRead, print, setTurn, stopWatchdog } from "../../../platform/qemu/board";
import { CLUSTER } from "../esp32/budget.firmware.ts";
import { bootBehindMember } from "../esp32/pump.firmware.ts";
import { calls, fullStore, longKeys, machine } from "./calls.ts";
import Pin, { partitionOpen, world } from "./devices.ts";
import { Counter, chargers, door, greenhouse, pump, sump, well } from "./examples.js";
import { DOUBLE_MS, Meter, sleep } from "./meter.ts";
import { fullQueue, outputs, recipes } from "./recipes.ts";
import { alerts, events, page } from "./site.ts";

/** These are functions, because a class that the top level can reach is not translated. */
const scenarios = () => ({
	calls,
	store: fullStore,
	keys: longKeys,
	machine,
	recipes,
	queue: fullQueue,
	outputs,
	page,
	alerts,
	events,
});
const examples = () => ({ chargers, door, greenhouse, pump, sump, well });
type Scenario = keyof ReturnType<typeof scenarios>;
type Example = keyof ReturnType<typeof examples>;
export type Suite = Scenario | Example | "old-well";

const START_MS = 6000;
const SUITE_MS_MAX = 120_000;
/** Seconds differ in how many renewals and heartbeats fall into them, so a median would depend on their phase. */
const IDLE = Object.freeze({ rounds: 12, isMean: true });

/** The well's pump runs while the clock outgrows the integers. */
async function oldWell(meter: Meter): Promise<void> {
	const chip = state();
	chip.nowMs = DOUBLE_MS - 4 * START_MS;
	// At this uptime, the supervisor no longer waits for the copy.
	bootBehindMember(() => sleep(START_MS).then(well));
	for (await sleep(3 * START_MS); chip.nowMs < DOUBLE_MS + START_MS; await sleep(100))
		if (chip.pumpLevel === 0) throw new Error(`the pump is off at ${chip.nowMs} ms`);
	return meter.row("idle second, well, after 25 days", () => sleep(1000), IDLE);
}

async function run(suite: string, meter: Meter): Promise<void> {
	// The well has water, and the soil probe works.
	world().reading = suite.endsWith("well") ? 0 : suite === "greenhouse" ? 2000 : 1;
	if (suite === "old-well") return oldWell(meter);
	if (suite in examples()) {
		bootBehindMember(examples()[suite as Example]);
		await sleep(2 * START_MS);
		return meter.row(`idle second, ${suite}`, () => sleep(1000), IDLE);
	}
	const cluster: Cluster = new MemberCluster(Replica, PROFILE_A, suite === "machine" ? { machine: new Counter() } : {});
	await sleep(START_MS);
	return scenarios()[suite as Scenario](meter, cluster);
}

function end(line: string): void {
	print(line);
	exit(0);
}

export default function main(): void {
	stopWatchdog();
	Object.assign(globalThis, { device: { io: { Analog: Pin, Digital: Pin, PWM: Pin, SMBus: Pin } } });
	Object.assign(state().settings, { ssid: "barn", mac: "000000000000", identity: `${CLUSTER}/1.1` });
	const [name, meter] = [new Uint8Array(16), new Meter()];
	flashRead(partitionOpen(), name, 0, name.length);
	run(textOf(name).trim(), meter).then(
		() => end("the suite is done"),
		(error) => end(error.stack),
	);
	sleep(SUITE_MS_MAX).then(() => end("a call has never ended"));
	setTurn(() => {
		meter.turn();
		return 0;
	});
}
