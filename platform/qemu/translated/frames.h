/* What calls.c and frames.c share. */
#ifndef BALSA_FRAMES_H
#define BALSA_FRAMES_H

#include "translated.h"

/* Positions in a frame, as in the engine's xsRun.c. */
enum { THIS = 4, FUNCTION = 3, TARGET = 2, RESULT = 1, COUNT = -1, FIRST_ARGUMENT = -2 };

/*
 * Where translated code is the caller, a frame has the call's safe point in place of a return address. Returns that safe
 * point, or NULL for any other address.
 */
static inline const SafePoint* safePointAt(const txByte* returnAddress)
{
	uintptr_t offset = (uintptr_t)returnAddress - (uintptr_t)safePoints;
	return offset < safePointCount * sizeof(SafePoint) ? (const SafePoint*)(const void*)returnAddress : C_NULL;
}

static inline txSlot* callerOf(txSlot* frame, const SafePoint* call)
{
	return frame + THIS + 1 + call->slots + call->parameters - FIRST_ARGUMENT;
}

static inline void beginSlotAs(txSlot* slot, txKind kind) { mxInitSlotKind(slot, kind); }

#endif
