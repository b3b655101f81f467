/**
 * A program's access to the cluster on a board that is a Raft member, as opposed to a client. The class extends `Copy`,
 * which reads the local replica of the store, instead of holding one, because a second object would cost RAM.
 */
import { OWN_PREFIX } from "../../core/client/keys.ts";
import { EVENT_EXCEPTION } from "../../core/events.ts";
import { LEADER } from "../../core/raft/data/role.ts";
import { leaderAgeMs } from "../../core/replica/calls/node-reads.ts";
import type { Calls } from "../access/call-queue.ts";
import type { Route } from "../access/host.ts";
import type { LocalView, Side } from "../access/side.ts";
import type { View } from "../access/view.ts";
import { Copy } from "./copy.ts";
import { notedLeases, noteLeases } from "./lease-notes.ts";
import { Link } from "./link.ts";
import { knowsOfRemoval } from "./roster.ts";

/** A board looks for a newer voucher of a leader only when its last one is this old, which spares most idle turns. */
const VOUCHER_MS = 2000;

export class MemberSide extends Copy implements Side {
	get isMember(): boolean {
		return true;
	}

	get isLeader(): boolean {
		return this.host.node?.member?.raft.role === LEADER;
	}

	get isReady(): boolean {
		return this.store !== null;
	}

	get hasViews(): boolean {
		return true;
	}

	get prefix(): string {
		return OWN_PREFIX;
	}

	get label(): string {
		return `board ${this.host.id}`;
	}

	get applied(): number {
		return this.host.node?.member?.machine.revision ?? 0;
	}

	get bootRevision(): number {
		const member = this.host.node?.member;
		if (!member) return 0;
		return member.raft.appliedIndex === member.applier.bootIndex ? this.applied : member.applier.bootRevision;
	}

	get term(): number {
		return this.host.node?.member?.raft.term ?? 0;
	}

	route(calls: Calls): Route {
		return new Link(this.host, calls);
	}

	beginTurn(calls: Calls, nowMs: number): void {
		this.ask(calls, nowMs);
		this.look();
		if (nowMs >= this.vouchedMs + VOUCHER_MS) this.reviewLeases();
	}

	view(): View {
		return this;
	}

	local(): LocalView | undefined {
		return this.finish() === null ? undefined : this;
	}

	isBehind(revision: number): boolean {
		return this.applied < Math.max(revision, this.floor);
	}

	keepsUp(revision: number): boolean {
		if (knowsOfRemoval(this.host)) return false;
		return this.applied >= revision && (this.store !== null || this.host.node?.member?.work.isMidway === true);
	}

	/**
	 * A lease's id is the index of the log entry that granted it. So a lease that is missing from the store has ended,
	 * provided that this entry has been applied.
	 */
	hasEnded(lease: number): boolean {
		return this.store !== null && this.store.appliedIndex >= lease && !this.hasLease(lease);
	}

	hasEvicted(session: number): boolean {
		return this.store !== null && this.store.appliedIndex >= session && !this.store.sessions.find(session);
	}

	termSince(sinceMs: number): number {
		const raft = this.host.node?.member?.raft;
		return !raft || raft.nowMs - leaderAgeMs(raft) < sinceMs ? -1 : raft.term;
	}

	noteLeases(ids: readonly number[]): void {
		noteLeases(this.host, ids);
	}

	notedLeases(): number[] | undefined {
		return this.host.node?.member ? notedLeases(this.host) : undefined;
	}

	noteException(callback: number, error: number, count: number): void {
		this.host.node?.member?.raft.trace.event(EVENT_EXCEPTION, callback, error, count);
	}
}
