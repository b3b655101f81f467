/**
 * Updates one member: drain, send, install, wait until it has caught up and does its work, confirm (docs/update.md). It can
 * also take the update back.
 */
import { setTimeout as pause } from "node:timers/promises";
import { isVoting, ROLE_VOTER } from "../../../core/configuration.ts";
import { PHASE_CONFIRMED, PHASE_ON_TRIAL, PHASE_RESTARTING } from "../../../core/ports.ts";
import { BAD_REQUEST, CONFLICT, DONE, NO_SPACE } from "../../../core/reasons.ts";
import {
	UPDATE_BEGIN,
	UPDATE_CONFIRM,
	UPDATE_INSTALL,
	UPDATE_LOOK,
	UPDATE_REJECT,
	UPDATE_REVERT,
	UPDATE_WRITE,
} from "../../../core/wire/client-messages.ts";
import type { BalsaClient } from "../../../platform/node/client/client.ts";
import type { FirmwareAnswer, FirmwareOrder, Slots } from "../../../platform/node/client/firmware.ts";
import type { Membership } from "../../../platform/node/client/membership.ts";
import { type ProgramFailure, readProgramFailure } from "../../../platform/node/client/records.ts";
import { CommandFailure, EXIT_UNKNOWN, failureOf, refused } from "../../terminal/exit.ts";
import { errorLine } from "../program-problems.ts";
import { type Image, imageName } from "./image.ts";
import { ASK_MS, bootOf } from "./job-site.ts";
import type { JobWatch, Refusal } from "./job-watch.ts";

export interface UpdateOptions {
	/** Time limit of each wait. */
	readonly timeoutMs: number;
	/** How long a member that has caught up stays on trial, so that its application can declare the image unhealthy. */
	readonly trialMs: number;
	/** True if the command updates no member after this one. */
	readonly isLast: boolean;
	/** Only for an image with a program. */
	readonly jobs: JobWatch | undefined;
	/** Called with each stage, as text for people. */
	readonly stage: (text: string) => void;
}

const CHUNK_BYTES = 1024;
/** Bytes under way at once: one sector, so that the board can end its turn between two erases. */
const WINDOW_BYTES = 4096;
/** How often the image may begin. A member that restarts has forgotten how much it had. */
const BEGINNINGS_MAX = 3;
const PROGRESS_PERCENT = 20;
/** The pause between two questions. A look at the jobs asks every board, so it comes less often. */
const LOOK_MS = 100;
const JOBS_LOOK_MS = 400;
/** A program may ask for its jobs only after its board has caught up. */
const SETTLE_MS = 2000;
/** A board ends its trial by itself a minute after its boot (platform/native/slots.h). The order to confirm must come first. */
export const TRIAL_SECONDS_MAX = 45;

export class MemberUpdate {
	/** True once `run` has failed because of the image, and not because of the site. */
	hasRefusedImage = false;
	readonly #client: BalsaClient;
	readonly #id: number;
	readonly #image: Image;
	readonly #options: UpdateOptions;

	constructor(client: BalsaClient, id: number, image: Image, options: UpdateOptions) {
		this.#client = client;
		this.#id = id;
		this.#image = image;
		this.#options = options;
	}

	/** Ends the trial that an interrupted command has left, because only the old image can show what the member did before. */
	async endTrial(): Promise<void> {
		const slots = await this.#booted();
		if (slots.phase === PHASE_ON_TRIAL) await this.#reject(slots.running);
	}

	/** Returns when the member runs the image and keeps it. @throws CommandFailure with a named reason */
	async run(): Promise<Slots> {
		let slots = await this.#booted();
		if (slots.running !== this.#image.id) {
			await this.#install();
			slots = await this.#bootedAnew();
		}
		if (slots.running === this.#image.id && slots.phase === PHASE_ON_TRIAL) slots = await this.#judge();
		if (slots.running === this.#image.id) return slots;
		if ((await bootOf(this.#client, this.#id))?.cause === "power-on")
			throw refused(
				`ROLLED_BACK: member ${this.#id} has lost its power during its trial, and runs ${imageName(slots.running)} again. Repeat the command`,
			);
		this.hasRefusedImage = true;
		const failure = await readProgramFailure(this.#client.connection, this.#id, ASK_MS);
		if (failure?.name === "PROGRAM_ROLLED_BACK" && failure.error !== "")
			throw refused(
				`ROLLED_BACK: member ${this.#id} has crashed with the new image, and runs ${imageName(slots.running)} again: ${errorLine(failure)}. Correct the program, then repeat the command`,
			);
		throw refused(
			`ROLLED_BACK: member ${this.#id} did not catch up with the new image or found it unhealthy, and runs ${imageName(slots.running)} again. Its console says why, unless the program hangs before new Cluster()`,
		);
	}

	/** Returns the member from the image, which it has confirmed, to the one before. @returns false if it keeps the image */
	async revert(): Promise<boolean> {
		try {
			return await this.#whileDrained(async () => {
				await this.#drain();
				await this.#awaitQuorum();
				await this.#options.jobs?.ask();
				this.#options.stage("returns to its old image");
				await this.#order({ step: UPDATE_REVERT });
				if ((await this.#booted()).running === this.#image.id) throw this.#failure(NO_SPACE);
				return true;
			});
		} catch (error) {
			if (error instanceof CommandFailure) return false;
			throw error;
		}
	}

	/** Runs steps that drain the member and restart it, which ends the drain. If they fail, the drain is taken back. */
	async #whileDrained<Result>(steps: () => Promise<Result>): Promise<Result> {
		const wasDraining = (await this.#client.status(this.#id)).status?.["draining"] === 1;
		try {
			return await steps();
		} catch (error) {
			if (!wasDraining) await this.#client.drain(this.#id, false, ASK_MS);
			throw error;
		}
	}

	#install(): Promise<void> {
		return this.#whileDrained(async () => {
			for (let beginnings = 1; !(await this.#send()); beginnings++)
				if (beginnings === BEGINNINGS_MAX)
					throw failureOf(
						CONFLICT,
						`member ${this.#id} restarts again and again, or another update is under way. See \`balsa log\`, then repeat the command`,
					);
			// This member may be the last one that is fit.
			while (await this.#hasDoubts()) await pause(JOBS_LOOK_MS);
			await this.#awaitQuorum();
			this.#options.stage("verifies and restarts");
			// Without an answer the member may have restarted. The next question tells.
			if ((await this.#order({ step: UPDATE_INSTALL })).reason === BAD_REQUEST)
				throw refused(
					`BAD_IMAGE: member ${this.#id} found the image damaged or made for another chip, and keeps its own. Build the image again`,
				);
		});
	}

	/** @throws CommandFailure if the work of the updated members speaks against the image */
	async #hasDoubts(): Promise<boolean> {
		const finding = await this.#options.jobs?.look();
		if (finding?.refusal) throw this.#refusal(finding.refusal);
		return finding?.hasDoubts === true;
	}

	/** Erases stall a board, so it must not lead while it receives. */
	async #drain(): Promise<void> {
		this.#options.stage("drains");
		const hasHandedOver = await this.#untilPage(async ({ leader, rows }) => {
			if (!rows.some(({ id, role }) => id !== this.#id && role === ROLE_VOTER)) return true;
			return (await this.#client.drain(this.#id, true, ASK_MS)).reason === DONE && leader !== this.#id;
		});
		if (!hasHandedOver)
			throw refused(
				`NO_TARGET: member ${this.#id} could not hand over its leadership, which it must do before it receives the image. See \`balsa status\`, then repeat the command`,
			);
	}

	/** @returns false if the member has forgotten the image meanwhile */
	async #send(): Promise<boolean> {
		await this.#drain();
		const { bytes } = this.#image;
		let answers = [await this.#order({ step: UPDATE_BEGIN, number: bytes.length })];
		let nextPercent = 0;
		for (;;) {
			const failed = answers.find(({ reason }) => reason !== DONE);
			if (failed?.reason === CONFLICT) return false;
			if (failed !== undefined) throw this.#failure(failed.reason);
			const received = Math.max(...answers.map(({ slots }) => slots?.receivedBytes ?? 0));
			if (received === bytes.length) return true;
			const percent = Math.floor((100 * received) / bytes.length);
			if (percent >= nextPercent) {
				this.#options.stage(`receives, ${percent} %`);
				nextPercent = percent + PROGRESS_PERCENT;
			}
			const writes = [];
			for (let at = received; at < Math.min(bytes.length, received + WINDOW_BYTES); at += CHUNK_BYTES)
				writes.push(this.#order({ step: UPDATE_WRITE, number: at, chunk: bytes.subarray(at, at + CHUNK_BYTES) }));
			answers = await Promise.all(writes);
		}
	}

	/** The others must serve alone, perhaps for a whole trial. One or two voters never can, and pause for the restart. */
	async #awaitQuorum(): Promise<void> {
		const canSpare = await this.#untilPage(async (page) => {
			const voters = page.rows.filter(({ role }) => isVoting(role));
			const others = voters.filter(({ id }) => id !== this.#id);
			const caughtUp = await Promise.all(others.map(({ id }) => this.#hasCaughtUp(id, page)));
			const needed = Math.min(others.length, Math.floor(voters.length / 2) + 1);
			return page.isSettled() && caughtUp.filter(Boolean).length >= needed;
		});
		if (!canSpare)
			throw refused(
				`QUORUM_AT_RISK: too few voters would serve while member ${this.#id} restarts, so it keeps its image. Start the members that do not answer \`balsa status\`, then repeat the command`,
			);
	}

	/** Confirms the image on trial if the member catches up with it and keeps it for the trial, and else rejects it. */
	async #judge(): Promise<Slots> {
		const latestMs = performance.now() + 1000 * TRIAL_SECONDS_MAX;
		this.#options.stage("catches up");
		const isWell = await this.#untilPage((page) => this.#hasCaughtUp(this.#id, page));
		if (!isWell) await this.#reject(this.#image.id);
		else if (await this.#keepsImage(Math.min(latestMs, await this.#latestMs()))) {
			const { reason } = await this.#order({ step: UPDATE_CONFIRM });
			if (reason === NO_SPACE) throw this.#failure(reason);
		}
		const slots = await this.#booted();
		if (slots.phase !== PHASE_CONFIRMED) throw this.#notBack();
		return slots;
	}

	/** The member counts its trial from its boot, which is long ago if it was slow to join, or if the command is repeated. */
	async #latestMs(): Promise<number> {
		const { status } = await this.#client.status(this.#id, ASK_MS);
		return performance.now() + 1000 * TRIAL_SECONDS_MAX - (status?.["uptimeMs"] ?? 0);
	}

	/** @returns false as soon as the member has returned to its old image */
	async #keepsImage(latestMs: number): Promise<boolean> {
		const { isLast, jobs, stage } = this.#options;
		const trialMs = Math.min(this.#options.trialMs, latestMs - performance.now());
		const endMs = Math.min(latestMs, performance.now() + Math.max(trialMs, jobs?.hasWork ? SETTLE_MS : 0));
		let isProlonged = false;
		if (trialMs > 0) stage(`is on trial for ${Math.ceil(trialMs / 1000)} s`);
		for (; ; await pause(jobs ? JOBS_LOOK_MS : LOOK_MS)) {
			const isFinal = performance.now() >= latestMs;
			const finding = await jobs?.look({ isFinal, isLast });
			const failure = await readProgramFailure(this.#client.connection, this.#id, ASK_MS);
			// This question comes last, so that a failure of the old image is not taken for one of the new.
			if ((await this.#booted()).running !== this.#image.id) return false;
			if (finding?.refusal) {
				await this.#reject(this.#image.id);
				throw this.#refusal(finding.refusal);
			}
			// A member that never answers ends its trial by itself.
			if (failure === undefined || performance.now() < endMs) continue;
			if (isFinal || !(finding?.hasDoubts || finding?.awaitsJob)) return this.#keep(failure);
			if (!isProlonged) stage("stays on trial, to see whether the jobs run with the new image");
			isProlonged = true;
		}
	}

	#keep(failure: ProgramFailure | null): true {
		const { isLast, jobs, stage } = this.#options;
		if (failure !== null) stage(`keeps the image, although its program has failed: ${errorLine(failure)}`);
		for (const text of (isLast && jobs?.notes) || []) stage(`keeps the image, although ${text}`);
		return true;
	}

	#refusal({ advice, text }: Refusal): CommandFailure {
		this.hasRefusedImage = true;
		return refused(`ROLLED_BACK: ${text}. ${advice}`);
	}

	async #reject(image: number): Promise<void> {
		this.#options.stage("returns to its old image");
		await this.#order({ step: UPDATE_REJECT, image });
		await this.#booted();
	}

	/** True if the member follows the leader of the page, and soon applies what that leader had committed. */
	async #hasCaughtUp(id: number, page: Membership): Promise<boolean> {
		// Under load, a follower is always a little behind.
		for (const waitMs of [0, LOOK_MS, ASK_MS]) {
			await pause(waitMs);
			const { status } = await this.#client.status(id, ASK_MS);
			if (status?.leader !== page.leader || status["refusal"] !== 0) return false;
			if (status.appliedIndex >= page.commitIndex) return true;
		}
		return false;
	}

	/**
	 * Waits for the first boot of the image. Its member reports a restart until the program has made its `Cluster`.
	 * @throws CommandFailure if the trial has ended before that, although the member had caught up
	 */
	async #bootedAnew(): Promise<Slots> {
		let hangs = false;
		const slots = await this.#booted(async ({ running }) => {
			if (hangs || running !== this.#image.id || (await this.#latestMs()) > performance.now()) return;
			const { membership } = await this.#client.members(ASK_MS);
			hangs = membership !== undefined && (await this.#hasCaughtUp(this.#id, membership));
		});
		if (!hangs || slots.running === this.#image.id) return slots;
		throw this.#refusal({
			text: `the new program has not called new Cluster() on member ${this.#id} within its trial`,
			advice: "Make the Cluster before the program waits for anything, then repeat the command",
		});
	}

	/** Waits until the member answers and no restart is due. @param onDue is called for each answer before that */
	async #booted(onDue?: (slots: Slots) => Promise<void>): Promise<Slots> {
		const slots = await this.#until(async () => {
			const { slots } = await this.#client.update(this.#id, { step: UPDATE_LOOK }, ASK_MS);
			if (slots?.phase !== PHASE_RESTARTING) return slots;
			await onDue?.(slots);
			return undefined;
		});
		if (slots === undefined) throw this.#notBack();
		return slots;
	}

	#untilPage(holds: (page: Membership) => Promise<boolean>): Promise<true | undefined> {
		return this.#until(async () => {
			const { membership } = await this.#client.members(ASK_MS);
			return membership !== undefined && (await holds(membership));
		});
	}

	/** Asks until there is a result. @returns undefined when the time is over */
	async #until<Result>(ask: () => Promise<Result | false | undefined>): Promise<Result | undefined> {
		for (const endMs = performance.now() + this.#options.timeoutMs; performance.now() < endMs; await pause(LOOK_MS)) {
			const result = await ask();
			if (result) return result;
		}
		return undefined;
	}

	#order(order: FirmwareOrder): Promise<FirmwareAnswer> {
		return this.#client.update(this.#id, { image: this.#image.id, ...order }, this.#options.timeoutMs);
	}

	#failure(reason: number): CommandFailure {
		const why =
			reason === NO_SPACE
				? "its flash fails, or the image is for another kind of board"
				: "see `balsa status`, then repeat the command";
		return failureOf(reason, `member ${this.#id} did not take the image, and keeps its own: ${why}`);
	}

	#notBack(): CommandFailure {
		return new CommandFailure(
			EXIT_UNKNOWN,
			`NOT_BACK: member ${this.#id} does not answer. Unless the new image was confirmed, the board returns to its old one within a minute, or at its next boot. \`balsa update FIRMWARE --check\` then shows which one runs`,
		);
	}
}
