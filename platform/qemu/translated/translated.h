/*
 * Functions that host/build/translator has compiled from bytecode to C, and how the engine meets them. Decision 33 has
 * the design.
 *
 * Translated code keeps its values in the slots where the interpreter would have them, but it leaves the rest of its frame
 * unwritten. It never allocates or throws by itself. Before the engine looks at the stack, `translatedCompleteFrames`
 * writes what is missing.
 */
#ifndef BALSA_TRANSLATED_H
#define BALSA_TRANSLATED_H

#include "safe-point.h"

/* Slots below its own that a frame of translated code may use. */
enum { TRANSLATED_FRAME_SLOTS_MAX = 96 };

typedef struct {
	TranslatedFunction* function;
	/* Of the function's bytecode in the first module. */
	uint32_t offset : 24;
	uint32_t parameters : 8;
} Translation;

/* Row 0. No call has so many arguments, so a call that fits its row needs no other test. */
#define NO_TRANSLATION { C_NULL, 0, UINT8_MAX }

/* In the order of their offsets, from row 1 on. A function's row is in the identifier of its home slot, which is free. */
extern const Translation translations[];
extern const unsigned translationCount;

extern const unsigned safePointCount;

/* Exits since the start. It wraps around. */
extern unsigned translatedExitCount;

/* Returns the row of the function whose bytecode begins there, or 0. */
txID translationAt(const txByte* code);

/* Runs the function for which the interpreter has just made the machine's frame, if the stack has room. */
TranslatedOutcome translatedEnter(txMachine* the, txID row);

/* Makes all frames on the stack valid for the collector and for a stack trace. */
void translatedCompleteFrames(txMachine* the);

/* Returns the bytecode for a return address in a frame: behind the call, as in a frame of the interpreter. */
const txByte* translatedPlace(const txByte* returnAddress);

/*
 * Marks a frame of translated code. The interpreter returns when it comes back to one, as it does for a native's frame. It
 * is not XS_C_FLAG, because the collector would then take the safe point for a chunk. Only a debugger needs this bit.
 */
enum { TRANSLATED_FLAG = XS_DEBUG_FLAG };

/* As the count of fxRunID: the interpreter goes on with the machine's frame, and returns when that ends. */
enum { TRANSLATED_RESUME = -1 };

#endif
