/** A site of the previous release is updated one board at a time, while it works and two alarms stand. */
import assert from "node:assert/strict";
import { BASE_LEVEL, HIGHEST_LEVEL } from "../../core/level.ts";
import type { Board } from "../../host/exports/testing.ts";
import { LAST_RELEASE } from "../stored/releases.ts";
import { inHistory, LEVELS } from "./builds.ts";
import { type Library, NEW, OLD, UNHEALTHY, UpdateSite } from "./update-site.ts";

/** Longer than it takes to post a silent board, a lost majority, or the end of an alarm. */
const SETTLE_MS = 70_000;
/** A plain alarm, and an alarm of the site. */
const ALARMS = ["cellar", "flood"];
const TRUE_POST = /^(cellar|flood): wet/;

/** What the boards do, and what the owner sees of it. */
class Farm {
	site!: UpdateSite;
	/** The id of the board whose sensors raise both alarms; 0 for none. */
	wet = 0;
	/** The message of each post but the heartbeats. */
	posts: string[] = [];
	/** By board: the boot in which it has started the job. */
	readonly #holders = new Map<Board, number>();
	/** By board: its counter after the last write that was acknowledged. */
	readonly #counts = new Map<Board, number>();
	readonly #faults: string[] = [];

	main(library: Library, board: Board, image: number): void {
		const cluster = new library.default();
		const { timers } = board.chip;
		if (image === UNHEALTHY) timers.set(() => cluster.declareUnhealthy("on purpose"), 5500);
		void this.#count(board, () => library.add(cluster, `count/${board.id}`));
		if (board === this.site.client) return;
		cluster.lead("pump", { onStart: () => this.#start(board), onStop: () => void this.#holders.delete(board) });
		library.sendAlerts(cluster);
		board.chip.server.answer = ({ message, state }) => {
			if (state !== "alive") this.posts.push(message);
			return 200;
		};
		const sense = () => {
			for (const name of ALARMS)
				library.alarm(cluster, name, board.id === this.wet ? "wet" : undefined, { site: name === "flood" });
		};
		timers.set(sense, 1000, 1000);
	}

	get #holding(): Board[] {
		return [...this.#holders].filter(([{ boots, isOn }, boot]) => isOn && boots === boot).map(([board]) => board);
	}

	#start(board: Board): void {
		for (const { id } of this.#holding) this.#faults.push(`boards ${id} and ${board.id} hold the job`);
		this.#holders.set(board, board.boots);
	}

	async #count(board: Board, add: () => Promise<number>): Promise<void> {
		for (const { timers } = board.chip; ; await new Promise((resolve) => timers.set(resolve, 3000))) {
			const count = await add().catch(() => undefined);
			if (count === undefined) continue;
			if (count <= (this.#counts.get(board) ?? 0)) this.#faults.push(`a write of board ${board.id} was lost`);
			this.#counts.set(board, count);
		}
	}

	/** Lets time pass, in which each board must write, and checks the job and the data. */
	async assertWorks(): Promise<void> {
		const { boards } = this.site;
		await boards.advance(SETTLE_MS / 2);
		const before = new Map(this.#counts);
		await boards.advance(SETTLE_MS / 2);
		for (const board of boards.all)
			assert.ok(this.#counts.get(board)! > before.get(board)!, `board ${board.id} does not write`);
		assert.deepEqual([this.#faults, this.#holding.length], [[], 1]);
		assert.equal(await this.site.balsa("get", "setting"), "kept\n");
	}

	/** Checks the posts since the alarms began: the owner knows of both, and has heard nothing else. */
	assertTruePosts(): void {
		const { posts } = this;
		assert.deepEqual(
			posts.filter((post) => !TRUE_POST.test(post)),
			[],
		);
		for (const name of ALARMS)
			assert.ok(
				posts.some((post) => post.startsWith(`${name}: wet`)),
				name,
			);
	}

	async level(): Promise<number> {
		return (await this.site.json("member", "list")).level;
	}

	/** The followers, and then the leader, so that updated boards meet a leader of the previous release. */
	async order(): Promise<Board[]> {
		const [{ leader }] = await this.site.json("status");
		return [...this.site.members].sort((one, other) => Number(one.id === leader) - Number(other.id === leader));
	}
}

/** Runs a story on a site of the previous release at that level. The alarms must then end, with one post each. */
async function tell(level: number, story: (farm: Farm, site: UpdateSite) => Promise<void>): Promise<void> {
	const farm = new Farm();
	const site = (farm.site = await UpdateSite.start(level, (...given) => farm.main(...given)));
	try {
		await site.adopt();
		await site.balsa("put", "setting", "kept");
		const [wet] = await farm.order();
		farm.wet = wet.id;
		await farm.assertWorks();
		assert.equal(await farm.level(), level);
		await story(farm, site);
		farm.assertTruePosts();
		farm.wet = 0;
		const { length } = farm.posts;
		await site.boards.advance(SETTLE_MS);
		assert.deepEqual(farm.posts.slice(length).sort(), [`Over: cellar (board ${wet.id})`, "Over: flood"]);
	} finally {
		site.close();
	}
}

async function overTheAir(farm: Farm, site: UpdateSite): Promise<void> {
	const [first] = await farm.order();
	const mixed = await site.run("update", site.file(NEW), "--only", `${first.id}`);
	assert.deepEqual([mixed.exitCode, await farm.level()], [0, BASE_LEVEL], mixed.errors);
	assert.doesNotMatch(mixed.errors, /not complete/);
	const hasNewLevel = BASE_LEVEL < HIGHEST_LEVEL;
	assert.equal(/not complete: start and update each member/.test((await site.run("status")).out), hasNewLevel);
	await farm.assertWorks();
	const { errors, exitCode } = await site.run("update", site.file(NEW));
	assert.deepEqual([exitCode, site.images], [0, [NEW, NEW, NEW]], errors);
	const lastStep = /not complete: run `balsa (.*?)`.*\s*$/.exec(errors)?.[1];
	assert.equal(lastStep !== undefined, hasNewLevel, errors);
	if (lastStep) await site.balsa(...lastStep.split(" "));
	assert.equal(await farm.level(), HIGHEST_LEVEL);
	await farm.assertWorks();
}

async function byCable(farm: Farm, site: UpdateSite): Promise<void> {
	for (const board of await farm.order()) {
		site.flash(board, NEW);
		await farm.assertWorks();
	}
	assert.equal(await farm.level(), BASE_LEVEL);
}

async function thereAndBack(farm: Farm, site: UpdateSite): Promise<void> {
	assert.match((await site.run("update", site.file(UNHEALTHY))).errors, /ROLLED_BACK/);
	assert.deepEqual([site.images, await farm.level()], [[OLD, OLD, OLD], BASE_LEVEL]);
	await farm.assertWorks();
	await site.balsa("update", site.file(NEW));
	await site.balsa("update", site.file(OLD));
	assert.deepEqual(site.images, [OLD, OLD, OLD]);
	await farm.assertWorks();
}

describe(`a site of ${LAST_RELEASE.version} loses nothing, has one holder, posts nothing false and reaches the base level`, () =>
	inHistory([LAST_RELEASE], () => {
		// Each of the first two raises the cluster, and so also runs it at the higher level.
		it("with `balsa update`", () => tell(LEVELS[0], overTheAir));
		it("by cable, without any command", () => tell(LEVELS[0], byCable));
		it("if a trial fails, and if the old image is sent again", () => tell(LAST_RELEASE.level, thereAndBack));
	}));
