/** The header of a slot, and what was found out about it. */
export class Slot {
	/** True when header and stream are whole. */
	whole = false;
	/** True when the header is whole. Then a stream that does not match it has rotted. */
	finished = false;
	/** True when the program of the header surely ended, so its cells cannot fade. */
	settled = false;
	sequence = 0;
	index = 0;
	term = 0;
	size = 0;
	streamCrc = 0;
	hash = 0;
}
