import { DONE } from "./reasons.ts";

/**
 * The outcome of a command. A session keeps the reply to its last command, so that a retry gets the same answer and the
 * command is not applied again (Raft thesis §6.3).
 *
 * `createRevision`, `modRevision` and `version` describe the command's key:
 * - PUT, PUT_LEASED and COMPARE_AND_PUT: the key after the command.
 * - The reason CONFLICT: the key as the command found it. All three are 0 if there is no such key.
 * - DELETE: the key before the command.
 *
 * Other commands reuse these fields for `lease`, `count` and their `RESULT` (core/command.ts).
 */
export class Reply {
	/** A reason of `core/reasons.ts`. */
	reason = DONE;
	/** The store's revision after the command. It grows by one if the command changes a key. */
	revision = 0;
	/** The revision that created the key. */
	createRevision = 0;
	/** The revision that changed the key last. For a TRANSACTION it is 0 if the transaction changed no key. */
	modRevision = 0;
	/** How often the key has been written since it was created. */
	version = 0;
	/** For REGISTER: the id of the session. Otherwise 0. */
	session = 0;
	/**
	 * Only with `defineMachine`: the bytes that `apply` has written for the caller.
	 * @internal
	 */
	declare answer?: Uint8Array;

	/** For GRANT: the id of the new lease, which is the `RESULT` of that command. */
	get lease(): number {
		return this.createRevision;
	}

	set lease(id: number) {
		this.createRevision = id;
	}

	/** For DELETE_RANGE and REVOKE: the number of deleted keys. For TRANSACTION: 1 if its comparisons held. */
	get count(): number {
		return this.version;
	}

	set count(count: number) {
		this.version = count;
	}

	/** Sets the reason and the revision, and clears all other fields. */
	set(reason: number, revision: number): void {
		this.reason = reason;
		this.revision = revision;
		this.createRevision = 0;
		this.modRevision = 0;
		this.version = 0;
		this.session = 0;
	}
}
