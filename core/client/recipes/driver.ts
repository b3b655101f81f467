/**
 * The driver gives the recipes a clock, and the answer to each call as a promise. On Node.js it is `client.driver`, and on a
 * board it is `BoardDriver` (core/replica/board-driver.ts). This file also has the loops with which recipes retry calls.
 *
 * Recipes wait for minutes and act seldom. So they are asynchronous functions, which allocate some objects for each step.
 * A node's own work stays free of allocations.
 */

import { nameError } from "../../assert.ts";
import { isChangeable } from "../../command.ts";
import {
	DONE,
	LEASE_LIMIT,
	NOT_LEADER,
	OUTCOME_UNKNOWN,
	reasonName,
	SESSION_EXPIRED,
	SESSION_LIMIT,
} from "../../reasons.ts";
import type { Client } from "../client.ts";
import { RETRY_MS_MAX, RETRY_MS_MIN, TIMEOUT_MS } from "../timing.ts";

/**
 * Begins a call of core/client.
 * @returns DONE, or the reason why no answer will follow
 */
export type Verb = (client: Client, call: number) => number;

/** Fields of a call (core/client/call.ts), copied from records that are reused. All are 0 after an immediate refusal. */
export interface CallAnswer {
	readonly reason: number;
	readonly revision: number;
	readonly createRevision: number;
	readonly modRevision: number;
	/** For a transaction, 1 if its comparisons held. */
	readonly version: number;
	readonly lease: number;
	/** The time to live after a keep-alive. If a driver leaves it out, recipes read it from `createRevision`. */
	readonly leaseSeconds?: number;
	readonly more: boolean;
	/** When the request was sent for the first time, by `nowMs`. */
	readonly sentMs: number;
	readonly value: Uint8Array;
}

export interface Driver {
	/** Whole milliseconds by the client's clock. */
	nowMs(): number;
	sleep(ms: number): Promise<void>;
	/**
	 * Makes a call.
	 * @param timeoutMs undefined for the client's usual one
	 */
	call(timeoutMs: number | undefined, verb: Verb): Promise<CallAnswer>;
	/** Gets an error that nobody awaits, such as one of a callback. */
	report?: (error: unknown) => void;
}

/** @throws TypeError if a recipe has got something else, such as the client itself */
export function checkDriver(driver: Driver): void {
	if (typeof driver?.call !== "function") throw new TypeError("driver must be a Driver, such as client.driver");
}

/** The error of a recipe that cannot do its work. */
export class RecipeFailure extends Error {
	/** It is "RecipeFailure". */
	declare name: string;
	/** A number of core/reasons.ts. After OUTCOME_UNKNOWN, the change may have happened. */
	declare readonly reason: number;

	/** @param problem which argument is wrong */
	constructor(reason: number, problem = "") {
		super(problem === "" ? reasonName(reason) : `${reasonName(reason)}: ${problem}`);
		nameError(this, "RecipeFailure");
		this.reason = reason;
	}
}

/** Decides how long a call is retried after temporary refusals (`mayPass`). */
export interface Patience {
	/** @returns the milliseconds that are left for retries */
	leftMs(): number;
	/** Gets the reason of each answer. */
	hear?(reason: number): void;
}

const IMPATIENT: Patience = Object.freeze({ leftMs: () => 0 });

/** @returns true for a temporary refusal: the cluster is unavailable, or all sessions or leases are in use */
export function mayPass(reason: number): boolean {
	return reason >= NOT_LEADER || reason === SESSION_EXPIRED || reason === SESSION_LIMIT || reason === LEASE_LIMIT;
}

/**
 * Retries a call while it gets temporary refusals and the patience lasts. If the first attempt has an unknown outcome, there
 * is always a second one. That is common for the first write after a long pause, because the session may have expired.
 */
async function repeat(driver: Driver, verb: Verb, patience: Patience): Promise<CallAnswer> {
	let pauseMs = RETRY_MS_MIN;
	let timeoutMs: number | undefined;
	let isInDoubt = false;
	for (let isFirst = true; ; isFirst = false) {
		const answer = await driver.call(timeoutMs, verb);
		const { reason } = answer;
		patience.hear?.(reason);
		if (isInDoubt && isChangeable(reason)) throw new RecipeFailure(OUTCOME_UNKNOWN);
		isInDoubt ||= reason === OUTCOME_UNKNOWN;
		if (isFirst && reason === OUTCOME_UNKNOWN) continue;
		if (!mayPass(reason) || patience.leftMs() <= 0) return answer;
		await driver.sleep(Math.min(pauseMs, patience.leftMs()));
		// Back off after a refusal by the store, because each one is a log entry and wears the flash.
		if (reason < NOT_LEADER) pauseMs = Math.min(2 * pauseMs, RETRY_MS_MAX);
		const leftMs = patience.leftMs();
		if (leftMs <= 0) return answer;
		if (leftMs < TIMEOUT_MS) timeoutMs = Math.max(leftMs, RETRY_MS_MIN);
	}
}

/**
 * Makes an idempotent call, and retries it: a read, or a write that changes nothing the second time.
 * @param allowed a reason besides DONE that counts as success
 * @returns the last answer, which is a refusal if the patience has ended
 * @throws RecipeFailure for a permanent refusal
 */
export async function insist(driver: Driver, verb: Verb, allowed: number, patience: Patience): Promise<CallAnswer> {
	const answer = await repeat(driver, verb, patience);
	const { reason } = answer;
	if (reason !== DONE && reason !== allowed && !mayPass(reason)) throw new RecipeFailure(reason);
	return answer;
}

/**
 * Makes an idempotent call as `insist` does, but does not wait for a temporary refusal to end.
 * @throws RecipeFailure for every refusal
 */
export async function ask(driver: Driver, verb: Verb, allowed = DONE): Promise<CallAnswer> {
	const answer = await repeat(driver, verb, IMPATIENT);
	if (answer.reason !== DONE && answer.reason !== allowed) throw new RecipeFailure(answer.reason);
	return answer;
}
