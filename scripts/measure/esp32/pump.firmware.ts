/** Runs examples/pump with the ESP32's whole firmware, fills its store, and counts what it allocates while nothing changes. */
import type { Cluster } from "../../../application/cluster.ts";
import { FIRMWARE_RUNNING } from "../../../core/ports.ts";
import pump from "../../../examples/pump/main.js";
import { CHIP, memberSupervisor } from "../../../firmware/application/chip.ts";
import ChipCluster from "../../../firmware/emulated/balsa.js";
import { state } from "../../../firmware/emulated/chip/stand-ins.ts";
import {
	CHUNK_BYTES_ALLOCATED,
	counter,
	exit,
	flashSetTimes,
	print,
	SLOTS_ALLOCATED,
	setTurn,
	stopWatchdog,
} from "../../../platform/qemu/board";
import { report } from "../firmware/footprint.firmware.ts";
import { CLUSTER, run } from "./budget.firmware.ts";

const STEP_MS = 20;
const QUIET_MS = 60_000;
/** With keys of 12 bytes, 128 such values make 8 KiB. */
const VALUE_BYTES = 52;

function keyOf(prefix: string, number: number): string {
	return prefix + String(number).padStart(7, "0");
}

/** @returns DONE, or the code of the call's error */
async function outcomeOf(call: Promise<unknown>): Promise<string> {
	let outcome = "";
	call.then(
		() => (outcome = "DONE"),
		(error) => (outcome = error.code),
	);
	while (outcome === "") await run(STEP_MS);
	return outcome;
}

/** @returns false if the store has refused the key */
async function put(cluster: Cluster, key: string): Promise<boolean> {
	const outcome = await outcomeOf(cluster.put(key, "v".repeat(VALUE_BYTES)));
	if (outcome !== "DONE" && outcome !== "NO_SPACE") throw new Error(`a put has ended as ${outcome}`);
	return outcome === "DONE";
}

/** @returns how many keys it has put. The keys of profile F take no memory, so 300 are enough */
export async function fill(cluster: Cluster, prefix: string): Promise<number> {
	let keys = 0;
	while (keys < 300 && (await put(cluster, keyOf(prefix, keys)))) keys++;
	return keys;
}

export function allocated(): number {
	return 16 * counter(SLOTS_ALLOCATED) + counter(CHUNK_BYTES_ALLOCATED);
}

/** A store that refuses writes is the problem NO_SPACE, and a board allocates while it has a problem. */
async function makeRoom(cluster: Cluster): Promise<void> {
	for (let key = 0; key < 8; key++) await outcomeOf(cluster.delete(keyOf("pump/", key)));
	await put(cluster, keyOf("pump/", 0));
}

function countQuiet(): void {
	run(5000);
	const before = allocated();
	run(QUIET_MS);
	const bytes = allocated() - before;
	print(JSON.stringify({ stage: "nothing changes for a minute", allocatedBytes: bytes, pump: state().pumpLevel }));
}

async function measure(cluster: Cluster): Promise<void> {
	report("it leads the pump");
	const keys = await fill(cluster, "pump/");
	print(JSON.stringify({ stage: "the store", keys }));
	// The objects of the last call go with the next turns.
	await run(1000);
	report("its store is full");
	await makeRoom(cluster);
	countQuiet();
}

/** Starts a program behind its member, as a board does that has run this image before. */
export function bootBehindMember(main: () => unknown): void {
	state().settings["plainImage"] = `${CHIP.firmware.state(FIRMWARE_RUNNING)} `;
	memberSupervisor().start(async () => ({ result: main() }), ChipCluster);
}

export function bootPump(): void {
	bootBehindMember(pump);
}

/** Boots the pump, runs a scenario, and ends the emulator. */
export function besidePump(scenario: (cluster: Cluster) => Promise<void>): void {
	stopWatchdog();
	flashSetTimes(0, 0);
	Object.assign(state().settings, { ssid: "barn", mac: "000000000000", identity: `${CLUSTER}/1.1` });
	state().boot = bootPump;
	run(10_000);
	// In the next turn, because the promises of the program's start take memory until they have settled.
	setTurn(() => {
		scenario((globalThis as { balsa?: Cluster }).balsa as Cluster).then(
			() => exit(0),
			(error) => {
				print(`failed: ${error.message}`);
				exit(1);
			},
		);
		return 0;
	});
}

export default function main(): void {
	besidePump(measure);
}
