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

// In the SDK 10.5.0, a decimal `parseInt` also reads a fraction and an exponent.
const { parseInt: original } = Number;
if (original("1.5") !== 1)
	globalThis.parseInt = Number.parseInt = (text, radix) =>
		original([0, 10].includes(radix | 0) ? /^\s*[+-]?(0x[\da-f]*|\d*)/i.exec(text)[0] : text, radix);

// `Promise.any` rejects with this class, which the linker does not know.
void AggregateError;
