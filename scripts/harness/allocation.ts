/**
 * Measures what five emulated boards allocate while they work. In steady state that must be
 * nothing, neither for an entry nor for a message, so that there is never any garbage to collect.
 */
import { PROFILE_M } from "../../core/limits.ts";
import { expect } from "../../host/emulator/expect.ts";
import { MEMBERS } from "../../host/emulator/local-cluster.ts";
import type { Status } from "../../platform/node/client/client.ts";
import type { Boards } from "./boards/boards.ts";
import { LeaseHolder } from "./boards/lease-holder.ts";
import { Watchers } from "./boards/watchers.ts";
import { Writers } from "./boards/writers.ts";

const WRITERS = 8;
/** Keys that are watched at each board meanwhile: as many as a board has watches. */
const WATCHED = Array.from({ length: PROFILE_M.watches }, (_, at) => `a${at % WRITERS}/${Math.floor(at / WRITERS)}`);
/** More than the number of entries between two snapshots (core/limits.ts), so that each board has taken one. */
const WARM_UP = PROFILE_M.snapshotEvery + 200;

/** A board's work and allocations between two readings of its counters. */
function difference(id: number, before: Status, after: Status) {
	expect(after.uptimeMs > before.uptimeMs, `board ${id} to run on`, "it was started again");
	const of = (...names: string[]) => names.reduce((total, name) => total + after[name] - before[name], 0);
	return {
		id,
		entries: of("entriesApplied"),
		messages: of("datagramsReceived", "datagramsSent"),
		slots: of("slotsAllocated"),
		chunkBytes: of("chunkBytesAllocated"),
		collections: of("collections"),
	};
}

/**
 * Warms the boards up, and reads their counters before and after `entries` committed entries and some linearizable
 * reads. Meanwhile all leases live, and clients watch as many keys at each board as it has watches.
 * @throws Unmet if a board allocated memory, collected garbage, or did not do the work
 */
export async function expectNothingAllocated(boards: Boards, entries: number): Promise<void> {
	const settled = async () => {
		await boards.settle(MEMBERS);
		return boards.statuses(MEMBERS);
	};
	await boards.leader(MEMBERS);
	const writers = await Writers.open(boards, "a", WRITERS);
	const holder = await LeaseHolder.open(boards, PROFILE_M.leases);
	const watchers = await Promise.all(MEMBERS.map((id) => Watchers.open(boards, id, WATCHED)));
	const eventsTold = () => watchers.reduce((sum, { events }) => sum + events, 0);
	await writers.work(WARM_UP);
	const before = await settled();
	const eventsBefore = eventsTold();
	const keptBefore = holder.kept;
	await writers.work(entries);
	const after = await settled();
	const events = eventsTold() - eventsBefore;
	const keepAlives = holder.kept - keptBefore;
	for (const each of watchers) await each.close();
	await holder.close();
	await writers.remove();
	// Each board tells about a sixth of the writes: two of twelve keys.
	expect(events > entries / 2, `five boards to tell about a sixth of ${entries} writes`, `${events} events`);
	expect(keepAlives > 0, "leases to be kept alive", "none was");
	const reports = MEMBERS.map((id) => difference(id, before.get(id) as Status, after.get(id) as Status));
	for (const { chunkBytes, collections, entries: applied, id, messages, slots } of reports) {
		const work = `${applied} entries and ${messages} messages`;
		expect(applied >= entries && messages > 0, `board ${id} to apply ${entries} entries`, work);
		const seen = `${slots} slots, ${chunkBytes} chunk bytes, ${collections} collections`;
		expect(slots + chunkBytes + collections === 0, `board ${id} to allocate nothing for ${work}`, seen);
	}
}
