/*
 * What the translator's output needs for operands, calls and properties. A macro with the parameter EXIT goes to that
 * label if its guard fails.
 */
#ifndef BALSA_RUNTIME_H
#define BALSA_RUNTIME_H

#include "safe-point.h"
#include "values.h"

/* The machine that runs translated code. */
extern txMachine* engineMachine;

/* ENTER of code.h defines `lowest`, `depth` and `firstPoint`. */
#define SLOT(POSITION) (lowest + (depth + (POSITION)))
#define POINT(NUMBER) (&safePoints[firstPoint + (NUMBER)])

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

/* Gives the frame to the interpreter. If the caller is translated too, it runs the function to its end. */
TranslatedOutcome translatedExit(txSlot* frame, const SafePoint* point);

/* The frame has `this`, the function and its arguments. The result takes the place of `this`. */
TranslatedOutcome translatedCall(txSlot* frame, const SafePoint* call);
/* The same for a property of the frame's `this` that may be a getter. */
TranslatedOutcome translatedGet(txSlot* frame, const SafePoint* call, const txSlot* property);

/* Replaces the receiver with a property's value, or else puts the getter below it. Returns 1 if that must be called. */
ALWAYS_INLINE int prepareGetter(txSlot* receiver, const txSlot* property)
{
	if (property->kind != XS_ACCESSOR_KIND) setValue(receiver, property);
	else if (!property->value.accessor.getter) setUndefined(receiver);
	else {
		setObject(receiver - 1, property->value.accessor.getter);
		return 1;
	}
	return 0;
}

/* Where the interpreter must find a property, the result is an accessor for which `isUnknown` holds. */
__attribute__((pure, returns_nonnull)) const txSlot* translatedProperty(txSlot* object, txID id);
extern const txSlot unknownProperty;
#define isUnknown(PROPERTY) ((PROPERTY) == &unknownProperty)

/* Each returns NULL or 0, with nothing changed, where the interpreter must do it. */
txSlot* translatedWritable(txSlot* object, txID id);
int translatedGetElement(const txSlot* array, txIndex index, txSlot* result);
int translatedSetElement(const txSlot* array, txIndex index, const txSlot* value);

/* random-exits.c, only for tests. */
int translatedExitsNow(void);

#endif
