/** Reads golden files, and gives tests copies of them. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { Bench } from "../firmware/board/bench.ts";
import { RELEASES } from "./releases.ts";
import type { Texts } from "./samples.ts";

/** The golden files of one released commit. */
export class Golden {
	readonly name: string;

	constructor(name: string) {
		this.name = name;
	}

	static all(): Golden[] {
		return readdirSync(import.meta.dirname).flatMap((name) => (name.startsWith("commit-") ? [new Golden(name)] : []));
	}

	/** @returns those of the releases that have this file */
	static having(file: string): Golden[] {
		return Golden.all().filter((golden) => existsSync(golden.path(file)));
	}

	path(file: string): string {
		return join(import.meta.dirname, this.name, file);
	}

	/** A release's folder may lack a file that is the same as in the release before it. */
	bytes(file: string): Buffer {
		const before = RELEASES[RELEASES.findIndex(({ commit }) => this.name === `commit-${commit}`) - 1];
		if (before && !existsSync(this.path(file))) return new Golden(`commit-${before.commit}`).bytes(file);
		const bytes = readFileSync(this.path(file));
		return file.endsWith(".gz") ? gunzipSync(bytes) : bytes;
	}

	/** @returns a larger image, of those that served-images.test.ts serves */
	served(kind: string): Buffer {
		return gunzipSync(readFileSync(join(import.meta.dirname, "../host/cli/flash-images", this.name, `${kind}.gz`)));
	}

	json<Value>(file: string): Value {
		return JSON.parse(this.bytes(file).toString());
	}

	/** @returns one simulated ESP32 that has booted from the golden settings and flash, with these changes */
	board(settings: Texts = {}, flash = this.bytes("esp32.flash.gz"), resetReason?: number): Bench {
		const bench = new Bench(1);
		const [chip] = bench.chips;
		chip.flash.bytes.set(flash);
		for (const entry of Object.entries({ ...this.json<Texts>("esp32-settings.json"), ...settings }))
			chip.nvs.set(...entry);
		chip.boot(resetReason);
		bench.air.advance(5000);
		return bench;
	}
}

export const FIRST_RELEASE = new Golden("commit-2337fb36");

/** Gives each test of a suite an empty folder. */
export class Scratch {
	folder = "";

	constructor() {
		beforeEach(() => {
			this.folder = mkdtempSync(join(tmpdir(), "balsa-"));
		});
		afterEach(() => rmSync(this.folder, { recursive: true }));
	}

	path(name: string): string {
		return join(this.folder, name);
	}

	/** @returns the path */
	write(name: string, content: Uint8Array | string): string {
		writeFileSync(this.path(name), content);
		return this.path(name);
	}
}
