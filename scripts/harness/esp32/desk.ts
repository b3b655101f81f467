/** Simulated chips that are plugged into this machine. Their time runs by itself. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readSecrets } from "../../../core/journal/secret.ts";
import { formatCluster } from "../../../firmware/board/identity.ts";
import { journalOwner } from "../../../firmware/board/journal-owner.ts";
import type { Adoption } from "../../../host/cli/boards/adopt/adopt.ts";
import { Air } from "../../../host/testing/esp32/air.ts";
import { Chip } from "../../../host/testing/esp32/chip.ts";
import { readSecretFile } from "../../../platform/node/files/secret-file.ts";
import { Random } from "../../../sim/random.ts";
import { buildPtyTool, Cable } from "./cable.ts";

const STEP_MS = 5;

export class Desk {
	readonly air = new Air();
	readonly cables: Cable[];
	/** Its options adopt all chips. */
	readonly adoption: Adoption;
	/** Their clock runs at most this many times as fast as ours. A slow computer does not reach it. */
	speed = 10;
	onStep = () => {};
	private readonly folder = mkdtempSync(join(tmpdir(), "balsa-desk-"));
	private readonly timer = setInterval(() => this.step(), STEP_MS);

	private constructor(count: number, random: Random, tool: string) {
		const { air, folder } = this;
		this.cables = Array.from(
			{ length: count },
			(_, at) => new Cable(new Chip(air, at + 1, random.next()), join(folder, `ttyUSB${at}`), tool, random),
		);
		for (const cable of this.cables) cable.plug();
		this.adoption = {
			ports: this.cables.map(({ path }) => path),
			network: { ssid: air.ssid, password: air.password },
			secretFile: join(folder, "cluster.key"),
			timeoutMs: 120_000,
			retryMs: 50,
			report: () => {},
		};
	}

	static async open(count: number, random = new Random(1)): Promise<Desk> {
		return new Desk(count, random, await buildPtyTool());
	}

	private step(): void {
		this.onStep();
		this.air.advance(this.speed * STEP_MS);
		for (const cable of this.cables) cable.step();
	}

	/** Checks flash and settings of each chip directly, and not by what its console says. */
	assertAdopted(cluster: string): void {
		const secret = readSecretFile(this.adoption.secretFile);
		for (const [at, { chip }] of this.cables.entries()) {
			const flash = chip.flash.copy();
			const owner = journalOwner(flash);
			assert.deepEqual(owner && [formatCluster(owner), owner.id, owner.incarnation], [cluster, at + 1, 1]);
			assert.deepEqual(readSecrets(flash), [secret]);
			assert.deepEqual(
				["ssid", "password", "mac", "identity", "adoption"].map((key) => chip.nvs.get(key)),
				[this.air.ssid, this.air.password, chip.mac, `${cluster}/${at + 1}.1`, ""],
			);
		}
	}

	close(): void {
		clearInterval(this.timer);
		for (const cable of this.cables) cable.unplug();
		rmSync(this.folder, { recursive: true });
	}
}
