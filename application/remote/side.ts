/**
 * Access to the cluster (a `Side`) for a client board, or a process that has called `connect()`. Neither has a Raft
 * node or a copy of the store.
 */
import { assert } from "../../core/assert.ts";
import type { Remote, Route } from "../access/host.ts";
import type { Side } from "../access/side.ts";
import { NO_STATE, type View } from "../access/view.ts";

export class RemoteSide implements Side {
	readonly isMember = false;
	readonly changes = NO_STATE;
	readonly applied = 0;
	readonly bootRevision = 0;
	readonly term = 0;
	private readonly remote: Remote;

	constructor(remote: Remote) {
		this.remote = remote;
	}

	get isReady(): boolean {
		return this.remote.link.hasLeader;
	}

	get hasViews(): boolean {
		return this.remote.view !== undefined;
	}

	get prefix(): string {
		return this.remote.prefix;
	}

	get label(): string {
		return this.remote.label ?? "";
	}

	route(): Route {
		return this.remote.link;
	}

	beginTurn(): void {}

	view(from: Uint8Array, to?: Uint8Array): View {
		const view = this.remote.view?.(from, to);
		assert(view !== undefined, "a client board has opened a view");
		return view;
	}

	local(): undefined {}

	pairs(): [] {
		return [];
	}

	isBehind(): boolean {
		return false;
	}

	keepsUp(): boolean {
		return true;
	}

	hasEnded(): boolean {
		return false;
	}

	hasEvicted(): boolean {
		return false;
	}

	termSince(): number {
		return 0;
	}

	noteLeases(): void {}

	notedLeases(): [] {
		return [];
	}

	noteException(): void {}

	sleep(milliseconds: number): void {
		this.remote.sleep(milliseconds);
	}
}
