/*
 * All that the translator's output refers to in an engine that we cannot change. There a translated function is a native.
 * Decision 33 has the design.
 *
 * The native has a property `translation`, a frozen array that the build makes (host/build/natives): the
 * function's row, its continuation, and the constants of its module that it reads.
 */
#ifndef BALSA_CODE_H
#define BALSA_CODE_H

#include "../../native/translated/runtime.h"

#if !(XS_MAJOR_VERSION == 13 || XS_MAJOR_VERSION == 17)
#error "Translated code reads the slots of XS 17. Use the SDK that docs/esp32.md names, or build ./manifest.json."
#endif

/* Positions in a translated frame. It lies among the variables of a native, so the engine's own layout does not matter. */
enum { THIS = 4, FUNCTION = 3, TRANSLATION = 2, FIRST_ARGUMENT = -2 };

/* Places in the array `translation`. */
enum { ROW = 0, CONTINUATION = 1 };

typedef struct {
	TranslatedFunction* function;
	uint8_t parameters;
	/* Slots below its own that the frame uses. */
	uint8_t slots;
} Translation;

extern const Translation translations[];
/* The engine's number for the name `translation`. */
extern const txID translationId;

#define ENTER(DEPTH, FIRST_POINT) \
	enum { depth = DEPTH, firstPoint = FIRST_POINT }; \
	txSlot* const lowest = frame - depth

/* calls.c: the body of each native. */
void translatedEnter(txMachine* the);

ALWAYS_INLINE txSlot* globalOf(const txSlot* frame) { return frame[TRANSLATION].value.reference; }

/* A name that is no constant has the place of ROW, and the continuation reads it. */
ALWAYS_INLINE const txSlot* translatedGlobal(const txSlot* translation, unsigned place)
{
	return place == ROW ? C_NULL : translation->next->value.array.address + place;
}

/*
 * numbers.c: each returns 0, with nothing changed, unless both operands are numbers. The result may have an operand's slot.
 * A function whose name ends with Integer has a second operand that the translator knows to be one.
 */
#define OPERATOR(NAME) \
	int translated##NAME(const txSlot* a, const txSlot* b, txSlot* result); \
	int translated##NAME##Integer(const txSlot* a, txInteger b, txSlot* result)
OPERATOR(Add);
OPERATOR(Subtract);
OPERATOR(Multiply);
OPERATOR(Modulo);
#undef OPERATOR

/* These return one of the four relations in place of a result. */
enum { IS_LESS = 1, IS_EQUAL = 2, IS_MORE = 4, IS_UNORDERED = 8 };
__attribute__((pure)) int translatedCompare(const txSlot* a, const txSlot* b);
__attribute__((pure)) int translatedCompareInteger(const txSlot* a, txInteger b);

ALWAYS_INLINE void setUnsigned(txSlot* slot, txU4 word)
{
	if (word <= INT32_MAX) setInteger(slot, (txInteger)word);
	else setDouble(slot, word);
}

#endif
