/* All that the translator's output refers to. A macro with the parameter EXIT goes to that label if its guard fails. */
#ifndef BALSA_CODE_H
#define BALSA_CODE_H

#include "translated.h"
#include "values.h"

#include "../engine/internal.h"

/*
 * Begins a function. It addresses its slots from the lowest one, because short instructions have only positive offsets.
 * The empty statement keeps the compiler from undoing that.
 */
#define ENTER(DEPTH, FIRST_POINT) \
	enum { depth = DEPTH, firstPoint = FIRST_POINT }; \
	txSlot* lowest = frame - depth; \
	__asm__("" : "+r"(lowest))
#define SLOT(POSITION) (lowest + (depth + (POSITION)))
#define POINT(NUMBER) (&safePoints[firstPoint + (NUMBER)])
#define PLACE(OFFSET) (engineMachine->place = imageModules[0].code + (OFFSET))

#define GUARD(CONDITION, EXIT) \
	if (__builtin_expect(!(CONDITION), 0)) goto EXIT

#define NUMBER(FROM, EXIT) \
	({ \
		double number; \
		if ((FROM)->kind == XS_NUMBER_KIND) number = (FROM)->value.number; \
		else { \
			GUARD((FROM)->kind == XS_INTEGER_KIND, EXIT); \
			number = (FROM)->value.integer; \
		} \
		number; \
	})

#define INT32(FROM, EXIT) \
	({ \
		txInteger integer; \
		if ((FROM)->kind == XS_INTEGER_KIND) integer = (FROM)->value.integer; \
		else { \
			GUARD((FROM)->kind == XS_NUMBER_KIND, EXIT); \
			integer = toInt32((FROM)->value.number); \
		} \
		integer; \
	})

/* The first variable that the frame's function has captured. */
ALWAYS_INLINE const txSlot* firstCaptured(const txSlot* frame)
{
	return mxFunctionInstanceCode(frame[3].value.reference)->value.code.closures->next->next;
}

/* A variable of a module in flash may have a copy in RAM. */
const txSlot* translatedAlias(const txSlot* variable);

ALWAYS_INLINE const txSlot* variableOf(const txSlot* captured)
{
	const txSlot* variable = captured->value.closure;
	return __builtin_expect(variable->ID, 0) ? translatedAlias(variable) : variable;
}

/* frames.c: gives the frame to the interpreter. If the caller is translated too, it runs the function to its end. */
TranslatedOutcome translatedExit(txSlot* frame, const SafePoint* point);

/* calls.c: the frame has `this`, the function and its arguments. The result takes the place of `this`. */
TranslatedOutcome translatedCall(txSlot* frame, const SafePoint* call);
/* The same for a property of the frame's `this` that may be a getter. */
TranslatedOutcome translatedGet(txSlot* frame, const SafePoint* call, const txSlot* property);

/* objects.c: where the interpreter must find a property, the result is an accessor for which `isUnknown` holds. */
__attribute__((pure, returns_nonnull)) const txSlot* translatedProperty(txSlot* object, txID id);
extern const txSlot unknownProperty;
#define isUnknown(PROPERTY) ((PROPERTY) == &unknownProperty)

/* objects.c: each returns NULL or 0, with nothing changed, where the interpreter must do it. */
txSlot* translatedWritable(txSlot* object, txID id);
txSlot* globalOf(const txSlot* frame);
const txSlot* translatedGlobal(txSlot* global, txID id);
int translatedGetElement(const txSlot* array, txIndex index, txSlot* result);
int translatedSetElement(const txSlot* array, txIndex index, const txSlot* value);

/* random-exits.c, only for tests. */
int translatedExitsNow(void);

#endif
