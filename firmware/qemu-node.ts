/** One node over the drivers of the emulated board. */
import { statusName } from "../core/journal/status";
import { PROFILE_M } from "../core/limits";
import { Replica } from "../core/replica/replica";
import type { StateMachine } from "../core/state-machine";
import { NATIVE_CIPHER } from "../platform/native/cipher";
import { NATIVE_FIRMWARE } from "../platform/native/firmware";
import { address, counter, print, TRANSLATED_FUNCTIONS } from "../platform/qemu/board";
import { BoardClock } from "../platform/qemu/clock";
import { BoardEntropy } from "../platform/qemu/entropy";
import { BoardFlash } from "../platform/qemu/flash";
import { BoardGauges } from "../platform/qemu/gauges";
import { BoardNetwork } from "../platform/qemu/network";
import { ConsoleTrace } from "./events";

/** UDP port of every board. The switch maps it to a port of the host. */
const PORT = 7000;

/**
 * Recovers the node from the board's flash, and says on the console what it found.
 * @param machine null for the store
 * @param kind the class that runs these limits
 */
export function bootNode(machine: StateMachine | null, kind = Replica, limits = PROFILE_M): Replica {
	print(`firmware: ${counter(TRANSLATED_FUNCTIONS)} functions are translated to C`);
	const trace = new ConsoleTrace(print);
	const ports = {
		network: new BoardNetwork(PORT),
		flash: new BoardFlash(),
		clock: new BoardClock(),
		entropy: new BoardEntropy(),
		trace,
		gauges: new BoardGauges(),
		cipher: NATIVE_CIPHER,
		firmware: NATIVE_FIRMWARE,
		id: address() % 0x100,
	};
	const replica = new kind(ports, limits, machine);
	const { journalStatus, member } = replica;
	if (member === null) print(`journal: ${statusName(journalStatus)}; this board answers its status only`);
	else {
		trace.ids = member.raft.slots.ids;
		const { bootEpoch, id, incarnation, lastIndex, term } = member.journal;
		print(`node ${id}.${incarnation}, boot ${bootEpoch}, term ${term}, log to ${lastIndex}`);
	}
	return replica;
}
