/**
 * Three simulated members and a client board with the firmware of the previous release, and a computer with today's
 * command `balsa`. The boards have two slots, and an image stands for the sources that a board boots.
 */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { HIGHEST_LEVEL } from "../../core/level.ts";
import type { Supervisor } from "../../firmware/application/supervisor.ts";
import type * as Alerts from "../../host/exports/alerts.ts";
import type * as Recipes from "../../host/exports/application-recipes.ts";
import { type Board, Boards } from "../../host/exports/testing.ts";
import { ROOT } from "../../host/paths.ts";
import { QUICK_CIPHER } from "../../host/testing/cipher.ts";
import { compileFirmware } from "../../host/testing/esp32/firmware.ts";
import { Random } from "../../sim/random.ts";
import { CLUSTER, KEY } from "../firmware/board/bench.ts";
import { Computer, type Invocation, serialPortOf } from "../site/computer.ts";
import { format } from "../site/run.ts";
import { LAST_RELEASE } from "../stored/releases.ts";
import { checkOut } from "./builds.ts";
import { PROGRAM } from "./site.ts";
import { Slots } from "./slots.ts";

/** The numbers of the images: the previous release, today's code, and today's code with a program that gives up. */
export const [OLD, NEW, UNHEALTHY] = [1, 2, 3];
const MEMBERS = 3;
const COMMAND_MS = 600_000;

/** The modules "balsa", "balsa/recipes" and "balsa/alerts" of one boot. */
export type Library = typeof Recipes &
	typeof Alerts & { readonly default: { new (): Board["cluster"]; supervisor(): Supervisor } };
/** The program of all boards. It is called at each boot. */
export type Main = (library: Library, board: Board, image: number) => unknown;

const loaders = new Map<string, ReturnType<typeof compileFirmware>>();

function loaderOf(profile: "a" | "client", image: number) {
	const root = image === OLD ? checkOut(LAST_RELEASE.commit) : ROOT;
	const [entry, ...others] = [`profile-${profile}`, "alerts", "recipes"].map(
		(name) => `firmware/application/${name}.js`,
	);
	const load = loaders.get(profile + root) ?? compileFirmware(entry, others, root);
	loaders.set(profile + root, load);
	return load;
}

/** @returns what `balsa update` takes for the application of an ESP32 with a program (host/admin/update/image.ts) */
function fileOf(image: number): Buffer {
	const bytes = Buffer.alloc(10_000);
	bytes[0] = 0xe9;
	bytes.writeUInt32LE(0xabcd5432, 0x20);
	bytes.writeUInt32BE(image, 0xb0);
	bytes.write("declareUnhealthy", 0x100);
	return bytes;
}

export class UpdateSite {
	readonly boards: Boards;
	readonly members: readonly Board[];
	readonly client: Board;
	readonly #slots = new Map<Board, Slots>();
	readonly #computer: Computer;
	readonly #level: number;
	readonly #folder = mkdtempSync(join(tmpdir(), "balsa-update-"));

	/**
	 * The boards are blank until `adopt`.
	 * @param level of the cluster that they then form
	 * @param image with which they begin. Each image but OLD has today's code
	 */
	static async start(level: number, main: Main, image = OLD): Promise<UpdateSite> {
		return new UpdateSite(
			await Boards.start({ program: PROGRAM, boards: MEMBERS + 1, modules: { test() {} } }),
			level,
			main,
			image,
		);
	}

	private constructor(boards: Boards, level: number, main: Main, image: number) {
		this.boards = boards;
		this.#level = level;
		this.members = boards.all.slice(0, MEMBERS);
		this.client = boards.all[MEMBERS];
		this.#computer = new Computer(boards.network, new Random(level));
		Object.assign(this.#computer.environment, {
			BALSA_SECRET_FILE: join(this.#folder, "cluster.key"),
			BALSA_WIFI_PASSWORD: boards.network.password,
		});
		for (const board of boards.all) this.#install(board, main, image);
	}

	/** Erases a board. From then on it boots from its slots, and no longer as `balsa/testing` would boot it. */
	#install(board: Board, main: Main, image: number): void {
		const { chip } = board;
		const slots = new Slots(image);
		this.#slots.set(board, slots);
		chip.flash.bytes.fill(0xff);
		chip.nvs.clear();
		chip.config = {};
		chip.start = (modules) => {
			chip.config["plainProgram"] ??= "1";
			const update = slots.boot(chip.timers, (modules["natives"] as { restart(): void }).restart);
			const load = loaderOf(board === this.client ? "client" : "a", slots.running);
			const library = load({ ...modules, crypto: QUICK_CIPHER, update }, {}) as unknown as Library;
			const supervisor = library.default.supervisor();
			const run = async () => ({ result: main(library, board, slots.running) });
			chip.timers.set(() => supervisor.start(run, library.default));
		};
		board.powerOn();
	}

	async adopt(): Promise<void> {
		const ssid = ["--ssid", this.boards.network.name];
		if (this.#level < HIGHEST_LEVEL) await this.#format();
		else {
			const settings = await this.balsa("adopt", ...this.members.map(serialPortOf), ...ssid);
			for (const [, variable, value] of settings.matchAll(/^export (BALSA_CLUSTER\w*)=(.*)/gm))
				this.#computer.environment[variable] = value;
		}
		await this.balsa("adopt", serialPortOf(this.client), ...ssid, "--client", "sensor", "--prefix", "");
	}

	/** Gives the members a cluster that an earlier release has made, because `balsa adopt` gives only the highest level. */
	async #format(): Promise<void> {
		const { environment } = this.#computer;
		const members = this.members.map(({ id }) => `${id}=${this.boards.network.subnet}.${10 + id}:7000`).join();
		Object.assign(environment, { BALSA_CLUSTER: members, BALSA_CLUSTER_ID: CLUSTER });
		writeFileSync(`${environment["BALSA_SECRET_FILE"]}`, KEY, { mode: 0o600 });
		for (const board of this.members) {
			board.cutPower();
			board.chip.config = { cluster: CLUSTER, key: KEY, members, node: `${board.id}`, ssid: this.boards.network.name };
			format(board, this.#level);
			board.chip.nvs.set("password", this.boards.network.password);
			board.powerOn();
		}
		await this.boards.advance(10_000);
	}

	/** The image that each member runs. */
	get images(): number[] {
		return this.members.map((board) => this.#slots.get(board)!.running);
	}

	/** Gives a board another image by cable, without erasing it. */
	flash(board: Board, image: number): void {
		this.#slots.get(board)!.confirmed = image;
		board.powerOn();
	}

	/** @returns the path of an image, for `balsa update` */
	file(image: number): string {
		const path = join(this.#folder, `${image}.bin`);
		writeFileSync(path, fileOf(image));
		return path;
	}

	async run(...words: string[]): Promise<Invocation> {
		const call = this.#computer.start(words);
		await this.boards.until(() => call.exitCode !== undefined, COMMAND_MS);
		return call;
	}

	/** @returns the output of a command that must succeed */
	async balsa(...words: string[]): Promise<string> {
		const { errors, exitCode, out } = await this.run(...words);
		assert.equal(exitCode, 0, `balsa ${words.join(" ")}: ${errors}${out}`);
		return out;
	}

	async json(...words: string[]) {
		return JSON.parse(await this.balsa(...words, "--json"));
	}

	close(): void {
		rmSync(this.#folder, { recursive: true });
	}
}
