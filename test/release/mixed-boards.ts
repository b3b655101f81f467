/**
 * Simulated boards of the previous release and of today's code in one network. Each build simulates all boards, and of two twins
 * only one has power. That needs internal parts of `balsa/testing`: the network's `send` and its antennas, a flash and
 * its settings.
 */
import type { Board, Boards, BoardsOptions } from "../../host/exports/testing.ts";
import { addressNumber } from "../../platform/node/drivers/network.ts";
import { LAST_RELEASE, type Release } from "../stored/releases.ts";
import { type Kit, kitOf, startBoards } from "./site.ts";

const STEP_MS = 10;

export class MixedBoards {
	/** The id of a board that reaches no other; 0 for none. */
	cutOff = 0;
	/** While true, each datagram is sent twice. With `lossPerMille`, some copies come long after the other. */
	duplicates = false;
	/** It is checked after each step. */
	rule = () => {};
	readonly #builds: readonly [old: Boards, today: Boards];

	/** All boards begin with the release. @param level the cluster level that they form */
	static async start(
		boards: number,
		main: (kit: Kit, id: number, release?: Release) => unknown,
		options: Partial<BoardsOptions> = {},
		level = LAST_RELEASE.level,
	): Promise<MixedBoards> {
		const start = (build?: Release, own = {}) =>
			startBoards(build, (imports, id) => main(kitOf(imports), id, build), { boards, ...options, ...own });
		const wire = (board: Board) => {
			board.chip.config["clusterLevel"] = `${level}`;
			options.wire?.(board);
		};
		// With one seed, a board would draw the nonce of its twin's session.
		const seed = (options.seed ?? 1) + 1;
		const [old, today] = [await start(LAST_RELEASE, { wire }), await start(undefined, { seed })];
		if (options.spareChannel) {
			const antennas = [...old.network.antennas, ...today.network.antennas];
			for (const { network } of [old, today]) network.antennas.splice(0, Infinity, ...antennas);
		}
		return new MixedBoards(old, today);
	}

	private constructor(old: Boards, today: Boards) {
		this.#builds = [old, today];
		for (const board of today.all) board.cutPower();
		const senders = this.#builds.map(({ network }) => network.send.bind(network));
		for (const { network } of this.#builds)
			network.send = (datagram) => {
				const apart = addressNumber(`${network.subnet}.${10 + this.cutOff}`);
				if (datagram.from === apart || datagram.to === apart) return;
				for (const send of this.duplicates ? [...senders, ...senders] : senders) send(datagram);
			};
	}

	get nowMs(): number {
		return this.#builds[1].nowMs;
	}

	/** So many of a thousand datagrams are lost, and as many are delayed. */
	set lossPerMille(perMille: number) {
		for (const { network } of this.#builds) network.lossPerMille = perMille;
	}

	setWifi(isOn: boolean): void {
		for (const boards of this.#builds) boards.setWifi(isOn);
	}

	isUpdated(id: number): boolean {
		return this.#builds[1].all[id - 1].isOn;
	}

	board(id: number, isUpdated = this.isUpdated(id)): Board {
		return this.#builds[Number(isUpdated)].all[id - 1];
	}

	/** Cuts a board's power, and boots the other build from its flash and its settings. */
	swap(id: number): void {
		const [from, to] = [this.board(id), this.board(id, !this.isUpdated(id))];
		from.cutPower();
		to.chip.flash.bytes.set(from.chip.flash.bytes);
		to.chip.nvs.clear();
		for (const [name, value] of from.chip.nvs) to.chip.nvs.set(name, value);
		to.powerOn();
	}

	async advance(milliseconds: number): Promise<void> {
		await this.#pass(() => false, milliseconds);
	}

	async until(holds: () => boolean): Promise<void> {
		if (!(await this.#pass(holds, 60_000))) throw new Error(`after a minute this does not hold: ${holds}`);
	}

	/** @returns false if the time was over first */
	async #pass(holds: () => boolean, milliseconds: number): Promise<boolean> {
		const [old, today] = this.#builds;
		const isDone = () => {
			this.rule();
			return holds();
		};
		// Single steps are slow, and are needed only while both builds run.
		if (!old.all.some(({ isOn }) => isOn)) {
			const isEarly = await today.pass(isDone, milliseconds);
			old.network.nowMs = today.nowMs;
			return isEarly;
		}
		for (let passedMs = 0; !isDone(); passedMs += STEP_MS) {
			if (passedMs >= milliseconds) return false;
			for (const boards of this.#builds) await boards.advance(STEP_MS);
		}
		return true;
	}
}
