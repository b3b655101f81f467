/**
 * Finds out how long a datagram may be on the path to each member (docs/internals/design.md#path-mtu). The answer to a
 * range fills a datagram, and a path with a small MTU silently drops it. So the client repeats an unanswered range with
 * half the page size, and doubles the size again after some pages have arrived.
 *
 * A request, and the answer to a get, cannot be made shorter. For these, the client also asks the silent member for its
 * status. If the status arrives but the call's answer does not, the path carries only short datagrams.
 */
import { Columns } from "../columns.ts";
import { TOO_LONG_FOR_PATH } from "../reasons.ts";
import { isPaged, responseKind, STATUS_RESPONSE } from "../wire/client-messages.ts";
import type { Call } from "./call.ts";
import { NO_ENDPOINT } from "./endpoints.ts";

/** The largest page, which fits into every answer. */
const PAGE_BYTES_MAX = 1360;
/** The smallest page size to ask for. A key-value pair is never split across pages. */
const PAGE_BYTES_MIN = 256;
/** How many pages must arrive before the client tries to double the page size. */
const PAGES_MIN = 8;
/** Each failed trial doubles that number of pages, up to this limit. */
const PAGES_MAX = 64;
/** Unanswered attempts before the client asks silent members for their status. */
const SILENCES_TO_ASK = 2;
/** Unanswered attempts before a call may end as TOO_LONG_FOR_PATH. */
const SILENCES_TO_NAME = 4;

export class Paths {
	/** By member index: the current page size in bytes. */
	readonly bytes: Uint16Array;
	/** By member index: pages received since the size changed. */
	private readonly came: Uint8Array;
	/** By member index: pages needed before the size is doubled. */
	private readonly wanted: Uint8Array;
	/** One bit for each member index: the members whose doubled size is on trial. */
	private onTrial = 0;

	constructor(members: number) {
		const columns = new Columns(members, 4);
		this.bytes = columns.uint16().fill(PAGE_BYTES_MAX);
		this.came = columns.uint8();
		this.wanted = columns.uint8().fill(PAGES_MIN);
		columns.end();
	}

	/** @returns the most bytes of the page that a call asks for, 0 for no limit */
	bytesFor(call: Call): number {
		return isPaged(call.operation) && this.bytes[call.target] < PAGE_BYTES_MAX ? this.bytes[call.target] : 0;
	}

	/** Notes that the asked member did not answer, and halves its page size if the call asked for a page. */
	silent(call: Call): void {
		const memberIndex = call.target;
		const bit = 1 << memberIndex;
		call.silences++;
		call.silent |= bit;
		if (!isPaged(call.operation) || this.bytes[memberIndex] <= PAGE_BYTES_MIN) return;
		if ((this.onTrial & bit) !== 0) this.wanted[memberIndex] = Math.min(2 * this.wanted[memberIndex], PAGES_MAX);
		this.bytes[memberIndex] = Math.max(Math.floor(this.bytes[memberIndex] / 2), PAGE_BYTES_MIN);
		this.came[memberIndex] = 0;
		this.onTrial &= ~bit;
	}

	/** @returns true if the client must first ask the next member for its status, because it was silent before */
	asksStatus(call: Call): boolean {
		const bit = 1 << call.target;
		if ((call.silent & bit) === 0 || (call.echoed & bit) !== 0 || call.silences < SILENCES_TO_ASK) return false;
		return responseKind(call.operation) !== STATUS_RESPONSE;
	}

	/**
	 * Notes a status response that carries the request number of another kind of call.
	 * @param memberIndex of the sender, or NO_ENDPOINT
	 * @returns true if the client had asked that member for its status
	 */
	echoed(call: Call, memberIndex: number): boolean {
		if (memberIndex === NO_ENDPOINT || (call.silent & (1 << memberIndex)) === 0) return false;
		// Mark: a member answers a short question, but not the call itself
		call.echoed |= 1 << memberIndex;
		return true;
	}

	/** Notes that the member at `memberIndex` has answered a call, with success or not. */
	heard(call: Call, memberIndex: number): void {
		call.silent &= ~(1 << memberIndex);
	}

	/** Notes that a page has arrived from the member at `memberIndex`, and doubles the page size when it is time. */
	pageCame(memberIndex: number): void {
		const bit = 1 << memberIndex;
		const isWhole = this.bytes[memberIndex] === PAGE_BYTES_MAX;
		if ((isWhole && (this.onTrial & bit) === 0) || ++this.came[memberIndex] < this.wanted[memberIndex]) return;
		this.came[memberIndex] = 0;
		this.onTrial = isWhole ? this.onTrial & ~bit : this.onTrial | bit;
		if (isWhole) this.wanted[memberIndex] = PAGES_MIN;
		this.bytes[memberIndex] = Math.min(2 * this.bytes[memberIndex], PAGE_BYTES_MAX);
	}
}

/** @returns true if the call failed because a member answers short datagrams but not this one */
export function isTooLong(call: Call): boolean {
	return (call.silent & call.echoed) !== 0 && call.silences >= SILENCES_TO_NAME;
}

/** @returns the reason of a call that ended without an effect */
export function endReason(call: Call): number {
	return isTooLong(call) ? TOO_LONG_FOR_PATH : call.reason;
}
