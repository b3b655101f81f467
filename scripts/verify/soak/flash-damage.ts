/** Damages the flash file of a board without power, and does what the board's refusal says, if there is one. */
import { closeSync, openSync, readFileSync, truncateSync, writeSync } from "node:fs";
import { ROLE_VOTER } from "../../../core/configuration.ts";
import { expect, waitFor } from "../../../host/emulator/expect.ts";
import { MEMBERS } from "../../../host/emulator/local-cluster.ts";
import { PARTITION_BYTES } from "../../../platform/node/drivers/flash.ts";
import { Refusal } from "../../../platform/node/refusal.ts";
import type { Random } from "../../../sim/random.ts";
import type { Boards } from "../../harness/boards/boards.ts";
import { balsa } from "../../harness/boards/command.ts";
import type { Writers } from "../../harness/boards/writers.ts";

const DAMAGES = [
	"flipped bits",
	"an older copy",
	"the flash of another board",
	"random bytes",
	"a short file",
] as const;
type Damage = (typeof DAMAGES)[number];

const FLIPS_MAX = 8;
/** Time limit for a board to follow again, also in its next incarnation. */
const BACK_MS = 60_000;
/** What a refusal must tell a person to do. */
const ADVICE = "`balsa member replace`";

export class FlashDamage {
	readonly #boards: Boards;
	readonly #writers: Writers;
	readonly #random: Random;

	constructor(boards: Boards, writers: Writers, random: Random) {
		this.#boards = boards;
		this.#writers = writers;
		this.#random = random;
	}

	/**
	 * Cuts the power of a board, damages its flash, and waits until it is a voter again that has caught up.
	 * @returns a description of what happened
	 * @throws Unmet if the board does not come back, or its refusal does not say what to do
	 */
	async round(number: number): Promise<string> {
		const damage = DAMAGES[number % DAMAGES.length];
		// One board gets all kinds in a row, so that a renewal follows an incarnation that the board has begun by itself.
		const id = MEMBERS[Math.floor(number / DAMAGES.length) % MEMBERS.length];
		const [other] = this.#random.shuffle(MEMBERS.filter((each) => each !== id));
		const member = this.#boards.cluster.member(id);
		const older = this.#read(id);
		if (damage === "an older copy") await this.#outdate(id);
		await member.switchOff();
		if (damage === "a short file") truncateSync(member.record.flash, this.#random.below(PARTITION_BYTES));
		else this.#write(id, damage === "an older copy" ? older : this.#damaged(damage, id, other));
		const refusal = await this.#start(id);
		if (refusal !== undefined) {
			expect(refusal.includes(ADVICE), "a refusal that says what to do", refusal);
			await balsa(this.#boards, "node", "renew", `${id}`);
			await balsa(this.#boards, "member", "replace", `${id}`, `${id}`);
		}
		const way = refusal === undefined ? "by itself" : `after ${refusal.split(":")[0]}`;
		return `board ${id} got ${damage}, and is back ${way} as ${id}.${await this.#awaitVoter(id)}`;
	}

	/** Lets the board acknowledge more entries, in half of the rounds in another boot. */
	async #outdate(id: number): Promise<void> {
		const member = this.#boards.cluster.member(id);
		// A leader's image of its last boot is one that no member can contradict (docs/internals/design.md#old-images).
		if ((await this.#boards.elected()).id === id || this.#random.chance(500)) {
			await member.switchOff();
			await member.switchOn();
		}
		await this.#awaitVoter(id);
	}

	#damaged(damage: Damage, id: number, other: number): Uint8Array {
		const random = this.#random;
		if (damage === "the flash of another board") return this.#read(other);
		const bytes = this.#read(id);
		if (damage === "random bytes") return bytes.map(() => random.below(256));
		for (let flips = random.between(1, FLIPS_MAX); flips > 0;) {
			const at = random.below(bytes.length);
			// Most of the flash is blank, where a flip is of little interest.
			if (bytes[at] === 0xff && !random.chance(10)) continue;
			bytes[at] ^= 1 << random.below(8);
			flips--;
		}
		return bytes;
	}

	#read(id: number): Uint8Array {
		return readFileSync(this.#boards.cluster.member(id).record.flash).subarray(0, PARTITION_BYTES);
	}

	#write(id: number, partition: Uint8Array): void {
		const file = openSync(this.#boards.cluster.member(id).record.flash, "r+");
		writeSync(file, partition);
		closeSync(file);
	}

	/** @returns what a person is told if the board needs one; undefined if it helps itself */
	async #start(id: number): Promise<string | undefined> {
		try {
			await this.#boards.cluster.member(id).switchOn();
		} catch (error) {
			if (!(error instanceof Refusal)) throw error;
			return `${error.code}: ${error.message}`;
		}
		await this.#writers.progress(1, BACK_MS);
		const { output } = await waitFor(
			`board ${id} to answer`,
			BACK_MS,
			() => balsa(this.#boards, "status"),
			(status) => !status.output.includes("no answer"),
			(status) => status.output,
		);
		return output.split("\n").find((line) => line.includes(`member ${id} does not run`));
	}

	/** Waits until the board votes in place of all its older incarnations, and has applied new entries. @returns its incarnation */
	async #awaitVoter(id: number): Promise<number> {
		const boards = this.#boards;
		await this.#writers.progress(2, BACK_MS);
		const commitIndex = Math.max(...[...(await boards.statuses()).values()].map((status) => status.commitIndex));
		const look = async () => ({
			status: (await boards.statuses([id])).get(id),
			members: (await boards.client.members()).membership?.rows.length,
		});
		const { status } = await waitFor(
			`board ${id} to vote again`,
			BACK_MS,
			look,
			(seen) =>
				seen.members === MEMBERS.length &&
				seen.status?.memberRole === ROLE_VOTER &&
				seen.status.appliedIndex > commitIndex,
			JSON.stringify,
		);
		return status?.incarnation ?? 0;
	}
}
