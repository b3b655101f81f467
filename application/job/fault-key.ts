/**
 * The copy of a member's faults in the store, so that they outlast the board and are in each backup. The key
 * `balsa/faults/ID` has the format of the setting (fault-setting.ts), and exists only while that has a fault.
 */
import type { Client } from "../../core/client/client.ts";
import { bytesOf } from "../../core/client/recipes/names.ts";
import { DONE } from "../../core/reasons.ts";
import { NO_STATE } from "../access/view.ts";
import { isRetired, jobsWithWaiters, memberIdsOf, wasRetired } from "../member/roster.ts";
import { BackgroundRequest } from "../runtime/background-request.ts";
import { textOf } from "../runtime/data.ts";
import type { Runtime } from "../runtime/runtime.ts";
import { checksumOf, copyOfFaults, readFaults, type SavedFault } from "./fault-setting.ts";

/** The board's copy usually has its write by then. */
const APPLIED_MS = 1000;
/** A refused write is a log entry too, which wears the flash. */
const REFUSED_MS = 10_000;

export function faultKeyOf(id: number): Uint8Array {
	return bytesOf(`balsa/faults/${id}`);
}

export class FaultKey extends BackgroundRequest {
	private readonly key = faultKeyOf(this.runtime.host.id);
	/** The value that the key should have; "" for no key. */
	private text = "";
	/** The key's revision when it was last seen with that value. */
	private revision = NO_STATE;

	protected get subject(): string {
		return "the record of the faults";
	}

	get isCurrent(): boolean {
		return this.revision !== NO_STATE && !this.isUnderWay;
	}

	set(faults: readonly SavedFault[]): void {
		this.text = copyOfFaults(faults, this.runtime.host.limits.valueBytes);
		this.revision = NO_STATE;
	}

	/** Call it in each turn. It allocates nothing while the key is right. */
	look(nowMs: number): void {
		const { host } = this.runtime;
		const view = this.runtime.view(this.key);
		if (view.revision === NO_STATE || this.isUnderWay || nowMs < this.dueMs) return;
		const revision = view.find(this.key)?.modRevision ?? 0;
		if (revision === this.revision) return;
		const value = view.get(this.key)?.value;
		// The key of a replaced board belongs to its successor.
		const isDone = (value ? textOf(value) : "") === this.text || isRetired(host, wasRetired(host));
		this.revision = isDone ? revision : NO_STATE;
		if (!isDone) this.attempt(nowMs);
	}

	/** A lockout matters as much as a person's write, so it may take the spare room of a full store. */
	begin(client: Client, call: number): number {
		const { key } = this;
		const value = bytesOf(this.text);
		if (value.length === 0) return client.delete(call, key, 0, key.length);
		client.writesForPerson = true;
		const reason = client.put(call, key, 0, key.length, value, 0, value.length);
		client.writesForPerson = false;
		return reason;
	}

	protected ended(): void {
		this.revision = NO_STATE;
		this.dueMs = this.runtime.nowMs + (this.refusal === DONE ? APPLIED_MS : REFUSED_MS);
	}
}

function faultsOf({ host, side }: Runtime, id: number): SavedFault[] {
	const value = side.local()?.get(faultKeyOf(id))?.value;
	try {
		const faults = value ? readFaults(host, textOf(value)) : [];
		return faults.filter(({ cause, saved }) => typeof cause === "string" && typeof saved === "string");
	} catch {
		// Anybody may write the key.
		return [];
	}
}

/**
 * Call it only with a copy of the store.
 * @returns the faults with which a new board begins: those of each job that no member can run, and then those of the last
 * board with its id, because it gets that board's machines
 */
export function faultsForNewBoard(runtime: Runtime): SavedFault[] {
	const { host } = runtime;
	const others = memberIdsOf(host).flatMap((id) => (id === host.id ? [] : faultsOf(runtime, id)));
	const running = others.length > 0 ? jobsWithWaiters(host).map(checksumOf) : [];
	return others.filter(({ name }) => !running.includes(name)).concat(faultsOf(runtime, host.id));
}
