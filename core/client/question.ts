/**
 * The arguments of a call that is not a write. Their meaning depends on the operation (core/wire/client-messages.ts). A
 * client has only one `Question` and reuses it, so pass it to `ask` at once:
 *
 *   client.ask(call, client.question(OPERATION_GET).withFirst(key, 0, key.length).at(revision));
 */
export class Question {
	operation = 0;
	limit = 0;
	first: Uint8Array;
	firstOffset = 0;
	firstLength = 0;
	second: Uint8Array;
	secondOffset = 0;
	secondLength = 0;
	notBefore = 0;
	revision = 0;
	flags = 0;

	constructor(anyBytes: Uint8Array) {
		this.first = this.second = anyBytes;
	}

	/** Sets the key, or the start of a range. */
	withFirst(bytes: Uint8Array, offset: number, length: number): this {
		this.first = bytes;
		this.firstOffset = offset;
		this.firstLength = length;
		return this;
	}

	/** Sets the end of a range. */
	withSecond(bytes: Uint8Array, offset: number, length: number): this {
		this.second = bytes;
		this.secondOffset = offset;
		this.secondLength = length;
		return this;
	}

	/** Sets the revision at which to read, or the lease to ask about; and the flags of core/range-flags.ts. */
	at(revision: number, flags = 0): this {
		this.revision = revision;
		this.flags = flags;
		return this;
	}

	/** Sets the revision that a member must have before it reads, or the milliseconds for which it may hold a watch. */
	waitingFor(notBefore = 0): this {
		this.notBefore = notBefore;
		return this;
	}
}
