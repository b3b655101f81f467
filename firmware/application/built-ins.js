/**
 * Mends built-ins of XS while the image is linked, before they are frozen (docs/debugging.md). The SDK's linker keeps each
 * built-in that some module names. This name is only a text, so a program that does not use dates does not pay for them.
 */
const DATE = "Date";

// `JSON.stringify` skips the engine's own method, which is not an object in a preloaded image.
Object.assign(globalThis[DATE].prototype, {
	toJSON() {
		return Number.isFinite(+this) ? this.toISOString() : null;
	},
});

// `Promise.any` rejects with this class, which the linker does not know.
void AggregateError;
