/** What a test may read of a cluster of bare Raft instances. */
import type { Member } from "./member.ts";

export interface Packet {
	kind: number;
	from: number;
	to: number;
	fields: number[];
	bytes: Uint8Array;
}

/** Events of the cluster that a test may handle. */
export interface Watcher {
	event?(member: Member, event: number, a: number, b: number, c: number): void;
	answered?(member: Member, call: number, reason: number, index: number): void;
}
