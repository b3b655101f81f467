/**
 * Balsa's reasons as errors of etcd's API. etcd's clients know an error by its whole text. So where etcd has an error of
 * the same meaning, the text is etcd's, and Balsa's name of the reason is in the metadata. Other errors have etcd's code
 * for such cases, and Balsa's name and explanation as their text.
 */
import { Metadata, type ServiceError, status } from "@grpc/grpc-js";
import { DONE, LEASE_LIMIT, OUTCOME_UNKNOWN, reasonName } from "../../core/reasons.ts";
import { CommandFailure, EXIT_UNKNOWN, explanationOf } from "../terminal/exit.ts";

/** Key of the metadata that carries the reason's name. */
const REASON_KEY = "balsa-reason";

/** Code and text of etcd's own errors (its package `rpctypes`), by the name of the reason with the same meaning. */
const ETCD: { readonly [name: string]: readonly [code: number, text: string] } = {
	ADDRESS_TAKEN: [status.FAILED_PRECONDITION, "Peer URLs already exists"],
	ALREADY_A_MEMBER: [status.FAILED_PRECONDITION, "member ID already exist"],
	ALREADY_A_VOTER: [status.FAILED_PRECONDITION, "can only promote a learner member"],
	BUSY: [status.RESOURCE_EXHAUSTED, "too many requests"],
	COMPACTED: [status.OUT_OF_RANGE, "mvcc: required revision has been compacted"],
	FUTURE_REVISION: [status.OUT_OF_RANGE, "mvcc: required revision is a future revision"],
	KEY_NOT_FOUND: [status.INVALID_ARGUMENT, "key not found"],
	LEASE_NOT_FOUND: [status.NOT_FOUND, "requested lease not found"],
	LOG_FULL: [status.RESOURCE_EXHAUSTED, "too many requests"],
	NO_LEADER: [status.UNAVAILABLE, "no leader"],
	NO_SPACE: [status.RESOURCE_EXHAUSTED, "mvcc: database space exceeded"],
	NO_SUCH_MEMBER: [status.NOT_FOUND, "member not found"],
	NOT_A_VOTER: [status.FAILED_PRECONDITION, "bad leader transferee"],
	NOT_CAUGHT_UP: [status.FAILED_PRECONDITION, "can only promote a learner member which is in sync with leader"],
	OUTCOME_UNKNOWN: [status.UNAVAILABLE, "request timed out"],
	QUORUM_AT_RISK: [status.FAILED_PRECONDITION, "re-configuration failed due to not enough started members"],
	REQUEST_TOO_LARGE: [status.INVALID_ARGUMENT, "request is too large"],
	TOO_MANY_OPERATIONS: [status.INVALID_ARGUMENT, "too many operations in txn request"],
	TRANSFERRING: [status.UNAVAILABLE, "leader changed"],
};

/** An error that the caller of etcd's API gets. */
export class Failure extends Error implements ServiceError {
	override readonly name = "Failure";
	readonly code: number;
	readonly details: string;
	readonly metadata = new Metadata();

	constructor(code: number, details: string, reason = "") {
		super(details);
		this.code = code;
		this.details = details;
		if (reason !== "") this.metadata.set(REASON_KEY, reason);
	}
}

/** @param text after `etcdserver: `, exactly as etcd has it */
export function etcdFailure(code: number, text: string, reason = ""): Failure {
	return new Failure(code, `etcdserver: ${text}`, reason);
}

export function unimplemented(text: string): Failure {
	return new Failure(status.UNIMPLEMENTED, `NOT_IN_BALSA: ${text}`);
}

function named(name: string, code: number, text: string): Failure {
	const known = ETCD[name];
	return known === undefined ? new Failure(code, text, name) : etcdFailure(...known, name);
}

/** @param reason a number of core/reasons.ts, not DONE */
export function failureOf(reason: number): Failure {
	const name = reasonName(reason);
	const text = `${name}: ${explanationOf(reason) ?? "see docs/troubleshooting.md"}`;
	if (reason === LEASE_LIMIT) return named(name, status.RESOURCE_EXHAUSTED, text);
	return named(name, reason < 200 ? status.INVALID_ARGUMENT : status.UNAVAILABLE, text);
}

/** @param error of the code that the `balsa` command also uses; its message begins with the reason's name */
function failureOfCommand({ exitCode, message }: CommandFailure): Failure {
	if (exitCode === EXIT_UNKNOWN) return failureOf(OUTCOME_UNKNOWN);
	return named(message.split(":")[0], status.FAILED_PRECONDITION, message);
}

/** @throws Failure unless the answer is DONE */
export function check<Answer extends { readonly reason: number }>(answer: Answer): Answer {
	if (answer.reason !== DONE) throw failureOf(answer.reason);
	return answer;
}

/** @returns true if `failureOf` has made the error of this reason */
export function isFailureOf(error: unknown, reason: number): boolean {
	return error instanceof Failure && error.metadata.get(REASON_KEY)[0] === reasonName(reason);
}

/** @returns the error for the caller; a mistake of the gateway itself is told as such */
export function toFailure(error: unknown): Failure {
	if (error instanceof Failure) return error;
	if (error instanceof CommandFailure) return failureOfCommand(error);
	return new Failure(status.INTERNAL, `GATEWAY: ${error instanceof Error ? error.message : String(error)}`);
}
