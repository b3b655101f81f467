/** Simulated ESP32 boards whose time the test drives, and whose consoles it types at. */

import type { BoardProfile } from "../../../host/build/board-options.ts";
import { Air, type Datagram } from "../../../host/testing/esp32/air.ts";
import { Chip } from "../../../host/testing/esp32/chip.ts";
import { addressNumber } from "../../../platform/node/drivers/network.ts";

export const CLUSTER = "5d1c0a7be2f94c36";
export const KEY = "ab".repeat(32);
/** A computer in the boards' network. */
export const COMPUTER = addressNumber("192.168.1.2");

export class Bench {
	readonly air = Object.assign(new Air(), { ssid: "barn", password: "correct horse" });
	readonly chips: Chip[];
	/** Each datagram of the network. */
	readonly heard: Datagram[] = [];

	/** Boots blank boards. @param config the values of their build */
	constructor(
		count: number,
		config: Record<string, string> = {},
		profile: BoardProfile = "M",
		partitionBytes?: number,
	) {
		this.air.devices.push({ run: () => {}, hear: (datagram) => this.heard.push(datagram) });
		this.chips = Array.from({ length: count }, (_, at) =>
			Object.assign(new Chip(this.air, at + 1, undefined, partitionBytes), { config, profile }),
		);
		for (const chip of this.chips) chip.boot();
	}

	/** Makes a cluster with a key, as a person does it. */
	form(cluster = CLUSTER): this {
		const members = this.chips.map((_, at) => `${at + 1}=192.168.1.${11 + at}`).join(" ");
		for (const [at, chip] of this.chips.entries())
			this.type(chip, `wifi barn "correct horse"\rformat ${cluster} ${at + 1} ${members}\rkey ${KEY}\rrestart`);
		this.air.advance(10_000);
		return this;
	}

	/** @param line one character for each byte @returns what the board prints in the next milliseconds */
	type(chip: Chip, line: string, milliseconds = 1000): string {
		let output = "";
		chip.onOutput = (bytes) => (output += bytes.toString("latin1"));
		chip.type(Buffer.from(`${line}\r`, "latin1"));
		this.air.advance(milliseconds);
		return output;
	}

	/** @returns what each board knows of a leader */
	roles(): string[] {
		return this.chips.map(
			(chip) => /this leader|leads|no leader/.exec(this.type(chip, "show").split("\nheard ")[1])?.[0] ?? "no node",
		);
	}
}
