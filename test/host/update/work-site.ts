/** The real `balsa update` with three simulated members, whose images are functions of a test. */
import assert from "node:assert/strict";
import type { Cluster } from "../../../application/cluster.ts";
import type { ClusterOptions } from "../../../application/options.ts";
import { BASE_LEVEL } from "../../../core/level.ts";
import type { Board } from "../../../host/exports/testing.ts";
import { type Library, UpdateSite } from "../../release/update-site.ts";

export interface Parts {
	readonly cluster: Cluster;
	readonly library: Library;
	readonly id: number;
	readonly timers: Board["chip"]["timers"];
}
export interface Program {
	(parts: Parts): unknown;
	/** What the program does before it makes its `Cluster`. */
	begin?(board: Board): Promise<ClusterOptions>;
	/** What the build has found; by default true. */
	isPlain?: boolean;
}

export const PIN = 4;

/** A job with an output, whose program asks `faultOf` each second. */
export const pump =
	(faultOf: (parts: Parts, seconds: number) => string | undefined = () => undefined, name = "pump"): Program =>
	(parts) => {
		const job = parts.cluster.lead(name);
		let seconds = 0;
		job.output(PIN).write(1);
		parts.timers.set(() => job.setFault(faultOf(parts, ++seconds)), 1000, 1000);
	};

class WorkSite {
	site!: UpdateSite;
	/** The most boards that have had the pin on at once. */
	mostOn = 0;
	/** By image. */
	readonly #programs = new Map<number, Program>();
	readonly #first: number;

	/** @param image with which the boards begin, by default one of today's code */
	static async start(old: Program, { image = 10, level = BASE_LEVEL } = {}): Promise<WorkSite> {
		const work = new WorkSite(image);
		work.#programs.set(image, old);
		const site = await UpdateSite.start(level, (...given) => work.#main(...given), image);
		work.site = site;
		await site.adopt();
		for (const { chip, id } of site.members) {
			const get = () => (work.#programs.get(site.images[id - 1])?.isPlain === false ? "0" : "1");
			Object.defineProperty(chip.config, "plainProgram", { get, enumerable: true });
		}
		await site.boards.advance(10_000);
		site.boards.hooks.onEvent = () => void (work.mostOn = Math.max(work.mostOn, work.on.length));
		return work;
	}

	private constructor(first: number) {
		this.#first = first;
	}

	/** The ids of the boards whose pin is on. */
	get on(): number[] {
		return this.site.boards.high(PIN).map(({ id }) => id);
	}

	/** The ids of the members that have another image than the first. */
	get updated(): number[] {
		return [1, 2, 3].filter((id) => this.site.images[id - 1] !== this.#first);
	}

	/** @returns the path of the program's image, which is the same for the same function */
	file(program: Program): string {
		const known = [...this.#programs].find(([, one]) => one === program);
		const image = known?.[0] ?? 100 + this.#programs.size;
		this.#programs.set(image, program);
		return this.site.file(image);
	}

	/** @returns what the command has said on stderr */
	async keeps(program: Program, ...words: string[]): Promise<string> {
		const { errors, exitCode } = await this.site.run("update", this.file(program), ...words);
		assert.equal(exitCode, 0, errors);
		return errors;
	}

	/** Expects that the update is refused, and that each board then has the image that it had before. */
	async refuses(program: Program, ...words: string[]): Promise<string> {
		const { images } = this.site;
		const { errors, exitCode } = await this.site.run("update", this.file(program), ...words);
		assert.deepEqual([exitCode, this.site.images], [1, images], errors);
		return errors;
	}

	/** Expects that the pin is soon on, and that it never was on at two boards. */
	async assertPumps(withinMs = 10_000): Promise<void> {
		await this.site.boards.until(() => this.on.length > 0, withinMs);
		assert.equal(Math.max(this.mostOn, this.on.length), 1);
	}

	async #main(library: Library, board: Board, image: number): Promise<void> {
		const program = this.#programs.get(image);
		const cluster = Reflect.construct(library.default, [program?.begin && (await program.begin(board))]) as Cluster;
		if (board.id <= 3) program?.({ cluster, library, id: board.id, timers: board.chip.timers });
	}
}

/** @returns a function that starts a site for one test of the calling suite */
export function workSites(): typeof WorkSite.start {
	const sites: WorkSite[] = [];
	afterEach(() => {
		for (const { site } of sites.splice(0)) site.close();
	});
	return async (...given) => {
		sites.push(await WorkSite.start(...given));
		return sites[sites.length - 1];
	};
}
