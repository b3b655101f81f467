/** The single steps of a person who operates a site: commands, consoles, flash files and new boards. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Board } from "../../host/testing/board.ts";
import { cutOff, powerCut, strike } from "../../host/testing/faults/kinds.ts";
import type { Stage } from "../../host/testing/faults/stage.ts";
import { tokensFor } from "../../host/testing/page.ts";
import { Computer, serialPortOf } from "./computer.ts";
import { Dice } from "./dice.ts";
import type { World } from "./world.ts";

/** Longer than the time limits of any command add up to. */
const COMMAND_MS = 600_000;
const ALERTS_URL = "https://phone.invalid/farm";

export class Operator {
	readonly stage: Stage;
	readonly world: World;
	readonly dice: Dice;
	/** The root of the new firmware's sources, if those are not today's. */
	readonly sources: string | undefined;
	/** While true, a fault may strike during a command. */
	isUnlucky = false;
	#computer: Computer | undefined;
	#folder: string | undefined;
	#newBoards = 0;
	/** The values of the build with which the site's first boards were made. */
	readonly #first: Record<string, string>;

	constructor(stage: Stage, world: World, sources?: string) {
		this.stage = stage;
		this.world = world;
		this.dice = new Dice(world.plan.seed, "operator");
		this.sources = sources;
		this.#first = stage.boards.all[0].chip.config;
	}

	/** Its shell begins with the site's first settings, whose addresses may be out of date by now. */
	get computer(): Computer {
		if (this.#computer) return this.#computer;
		const { cluster, key, members } = this.#first;
		const { environment } = (this.#computer = new Computer(this.stage.boards.network, this.dice));
		environment["BALSA_CLUSTER"] = members.replace(/,|$/g, ":7000$&");
		environment["BALSA_CLUSTER_ID"] = cluster;
		if (key) writeFileSync((environment["BALSA_SECRET_FILE"] = this.path("cluster.key")), key, { mode: 0o600 });
		return this.#computer;
	}

	path(name: string): string {
		this.#folder ??= mkdtempSync(join(tmpdir(), "balsa-operator-"));
		return join(this.#folder, name);
	}

	close(): void {
		if (this.#folder) rmSync(this.#folder, { recursive: true });
	}

	/**
	 * Runs a command, and types it again if a fault has interrupted it, as the manual advises, or after switching off a
	 * replaced board that the command names. It must not fail otherwise.
	 * @param doneBefore the refusal which says that an interrupted command has done its work
	 * @returns its output
	 */
	async balsa(words: readonly (string | number)[], doneBefore?: RegExp): Promise<string> {
		const { stage, world } = this;
		const line = `balsa ${words.join(" ").replaceAll(`${this.path("")}/`, "")}`;
		for (let tries = 1; ; tries++) {
			stage.record(`the operator types: ${line}`);
			const call = this.computer.start(words.map(String));
			const isStruck = tries === 1 && this.isUnlucky && this.dice.chance(500);
			if (isStruck) await this.#mishap();
			await stage.pass(COMMAND_MS, () => {
				world.noteWork();
				return call.exitCode !== undefined;
			});
			if (call.exitCode === 0 || (tries > 1 && doneBefore?.test(call.errors))) return call.out;
			const replaced = world.replaced?.board;
			if (replaced?.isOn && call.errors.includes("answers in place of")) replaced.cutPower();
			else if (!isStruck) throw new Error(`${line} ends with ${call.exitCode}:\n${call.errors}`);
			await this.awaitNetwork(stage.boards.network.members.filter(({ id }) => !world.health.sick.has(id)));
			await stage.pass(8000);
		}
	}

	async #mishap(): Promise<void> {
		const { dice, stage } = this;
		const board = dice.pick(...stage.boards.all);
		await stage.pass(dice.below(dice.pick(1, 3000, 15_000)));
		await strike(stage, board, dice.pick(cutOff, powerCut)(board, stage), dice.between(500, 8000));
	}

	/** Runs `balsa adopt`, and takes over the settings that it prints. */
	async adopt(boards: readonly Board[], ...options: (string | number)[]): Promise<void> {
		const { name, password } = this.stage.boards.network;
		const { environment } = this.computer;
		environment["BALSA_WIFI_PASSWORD"] = password;
		const settings = await this.balsa(["adopt", ...boards.map(serialPortOf), "--ssid", name, ...options]);
		for (const [, variable, value] of settings.matchAll(/^export (BALSA_CLUSTER\w*)=(.*)/gm))
			environment[variable] = value;
	}

	/** Puts a new board with the same firmware in the place of this one, and switches it on. */
	renew(board: Board): void {
		const { chip } = board;
		const host = 30 + ++this.#newBoards;
		board.cutPower();
		chip.flash.bytes.fill(0xff);
		chip.nvs.clear();
		this.world.loseBoard(board.id);
		chip.config = { sparePath: this.world.plan.spareChannel ? "1" : "0" };
		Object.assign(chip, { host, mac: `240ac4000${String(host).padStart(3, "0")}` });
		board.powerOn();
	}

	/** Does what `esptool write-flash` does, and types the lines that the manual has for the next boot. */
	async writeJournal(board: Board, file: string): Promise<void> {
		board.cutPower();
		board.chip.flash.bytes.set(readFileSync(this.path(file)));
		board.powerOn();
		const { spareChannel } = this.world.plan;
		const { boots } = board;
		await this.type([board], `bind ${board.id}`, ...(spareChannel ? [`spare ${spareChannel}`] : []), "restart");
		await this.stage.boards.until(() => board.boots > boots);
	}

	/** Types lines on the console of each board. */
	async type(boards: readonly Board[], ...lines: string[]): Promise<void> {
		for (const line of lines) {
			await this.stage.pass(500);
			for (const board of boards) board.type(line);
		}
		await this.stage.pass(500);
	}

	async awaitNetwork(boards: readonly Board[]): Promise<void> {
		await this.stage.boards.until(() => boards.every(({ chip }) => chip.address !== ""), 120_000);
	}

	/** From now on, the phone gets only the posts to its URL. */
	async setUrl(): Promise<void> {
		await this.balsa(["alerts", "--url", ALERTS_URL]);
		this.world.phone.url = ALERTS_URL;
	}

	/** Gives the owner a link to the page, as is needed at first, with a new key, and with a new cluster. */
	async shareLink(): Promise<void> {
		const { browser, dice, health, plan } = this.world;
		const { boards } = this.stage;
		if (plan.hasPage)
			browser.open((await tokensFor(boards, boards.all[0]))[1], () => dice.shuffle([...health.reachable])[0]);
	}
}
