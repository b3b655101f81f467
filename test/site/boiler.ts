/** A machine whose program has no safety option: an async loop follows the owner's mode, and writes the burner. */
export const MODE = "boiler/mode";
/** A mode on which the program's watch throws. */
export const BAD_MODE = "{";

export class Boiler {
	/** Since when the store has had the mode "off"; Infinity once the owner asks for another one. */
	offMs = Infinity;
	/** True from the owner's first try to switch it off until another mode is stored. */
	mayBeOff = false;
	/** The boards whose loop awaits a write to the store in each round. */
	readonly logging = new Set<number>();
	/** The boards whose loop has ended in this boot, because an outage or a full store has rejected that write. */
	readonly ended = new Set<number>();
	/** The boards whose failure the owner has yet to hear of. */
	readonly untold = new Set<number>();
	/** The last time at which a promise has waited for the boards to cope. */
	awaitedMs = 0;
}
