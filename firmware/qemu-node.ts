/** One node over the drivers of the emulated board. */
import { Medium } from "../core/journal/medium/medium.ts";
import { isFromAnotherVersion, statusName, UNKNOWN_FORMAT } from "../core/journal/status.ts";
import { SUPERBLOCK_BYTES, Superblock } from "../core/journal/superblock.ts";
import { PROFILE_M } from "../core/limits.ts";
import type { NodePorts } from "../core/replica/node-ports.ts";
import { Replica } from "../core/replica/replica.ts";
import type { StateMachine } from "../core/state-machine.ts";
import { NATIVE_CIPHER } from "../platform/native/cipher.ts";
import { NATIVE_FIRMWARE } from "../platform/native/firmware.ts";
import { address, counter, print, TRANSLATED_FUNCTIONS } from "../platform/qemu/board";
import { BoardClock } from "../platform/qemu/clock.ts";
import { BoardEntropy } from "../platform/qemu/entropy.ts";
import { BoardFlash } from "../platform/qemu/flash.ts";
import { BoardGauges } from "../platform/qemu/gauges.ts";
import { BoardNetwork } from "../platform/qemu/network.ts";
import { ConsoleTrace } from "./shared/events.ts";

/** UDP port of every board. The switch maps it to a port of the host. */
const PORT = 7000;

/** @returns what to do if another version wrote the flash; else "" */
function advice(status: number): string {
	if (!isFromAnotherVersion(status)) return "";
	const superblock = new Superblock();
	const found = superblock.load(new Medium(new BoardFlash(), SUPERBLOCK_BYTES));
	const isEarlier = found === UNKNOWN_FORMAT && superblock.later === "";
	return isEarlier ? "; an earlier Balsa wrote it, and `balsa migrate` converts it" : "; it needs a newer Balsa";
}

/** Says on the console what the start of a node has found. */
function announce({ journalStatus, member }: Replica, trace: ConsoleTrace): void {
	if (member === null)
		return print(`journal: ${statusName(journalStatus)}; this board answers its status only${advice(journalStatus)}`);
	trace.ids = member.raft.slots.ids;
	const { bootEpoch, id, incarnation, lastIndex, term } = member.journal;
	print(`node ${id}.${incarnation}, boot ${bootEpoch}, term ${term}, log to ${lastIndex}`);
}

function portsOf(trace: ConsoleTrace): NodePorts {
	print(`firmware: ${counter(TRANSLATED_FUNCTIONS)} functions run as compact code`);
	return {
		network: new BoardNetwork(PORT),
		flash: new BoardFlash(),
		clock: new BoardClock(),
		entropy: new BoardEntropy(),
		trace,
		gauges: new BoardGauges(),
		cipher: NATIVE_CIPHER,
		firmware: NATIVE_FIRMWARE,
		// The last byte of the address.
		id: address() % 0x100,
	};
}

/**
 * Recovers the node from the board's flash at once. The caller gives it its turns.
 * @param machine null for the store
 * @param kind the class that runs these limits
 */
export function bootNode(machine: StateMachine | null, kind = Replica, limits = PROFILE_M): Replica {
	const trace = new ConsoleTrace(print);
	const replica = new kind(portsOf(trace), limits, machine);
	announce(replica, trace);
	return replica;
}
