/** Improv Wi-Fi, with the client that ESP Web Tools uses, over a pseudo-terminal. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { runInNewContext } from "node:vm";
import { buildSync } from "esbuild";
import type { ImprovSerial } from "improv-wifi-serial-sdk/dist/serial";
import { SerialPort } from "../../../host/cli/boards/adopt/serial-port.ts";
import { VERSION as version } from "../../../host/paths.ts";
import { Desk } from "../../../scripts/harness/esp32/desk.ts";
import { describeXs } from "../../xs-tools.ts";
import { Bench } from "./bench.ts";

const TIMEOUT_MS = 120_000;

/** The client is written for bundlers, and leaves a timer behind that would keep this process alive. */
function loadClient(): typeof ImprovSerial {
	const entryPoints = ["improv-wifi-serial-sdk/dist/serial.js"];
	const [{ text }] = buildSync({ entryPoints, bundle: true, write: false, globalName: "sdk" }).outputFiles;
	return runInNewContext(`${text}; sdk.ImprovSerial`, {
		...{ AbortController, CustomEvent, Event, EventTarget, TextDecoder, TextEncoder },
		...{ clearInterval, clearTimeout, setInterval },
		setTimeout: (callback: () => void, delayMs: number) => setTimeout(callback, delayMs).unref(),
	});
}

describeXs("Improv Wi-Fi", () => {
	it("names the firmware, keeps a network that works, and returns to it after one that does not", async () => {
		const Client = loadClient();
		const desk = await Desk.open(1);
		const [{ chip, path }] = desk.cables;
		const { password, ssid } = desk.air;
		const port = new SerialPort(path);
		const readable = new ReadableStream({ pull: async (stream) => stream.enqueue(await sleep(5, port.read())) });
		const writable = new WritableStream({ write: (bytes) => port.write(bytes) });
		const client = new Client({ readable, writable }, { log() {}, debug() {}, error() {} });
		try {
			const info = await client.initialize(TIMEOUT_MS);
			assert.deepEqual(
				[info?.firmware, info?.version, info?.chipFamily, client.state],
				["Balsa", version, "ESP32-C3", 2],
			);
			await assert.rejects(client.scan(TIMEOUT_MS), /UNKNOWN_RPC_COMMAND/);
			await assert.rejects(client.provision(ssid, "short", TIMEOUT_MS), /INVALID_RPC_PACKET/);
			await client.provision(ssid, password, TIMEOUT_MS);
			desk.onStep = () => desk.air.advance(1000);
			await assert.rejects(client.provision(ssid, "a wrong one", TIMEOUT_MS), /UNABLE_TO_CONNECT/);
			assert.deepEqual([chip.nvs.get("ssid"), chip.nvs.get("password")], [ssid, password]);
			desk.air.advance(5000);
			await client.requestCurrentState();
			assert.equal(client.state, 4);
		} finally {
			await client.close();
			port.close();
			desk.close();
		}
	});

	it("refuses a packet with a wrong sum or too few bytes, and gives the line back to the console", () => {
		const bench = new Bench(1);
		const [chip] = bench.chips;
		for (const packet of ["\x03\x02\x02\x00\x00", "\x03\x40\x01"]) {
			assert.ok(bench.type(chip, `IMPROV\x01${packet}`).includes("\nIMPROV\x01\x02\x01\x01"));
			assert.match(bench.type(chip, "show"), /^board /m);
		}
	});
});
