/* All that the translator's output refers to on the emulated board. */
#ifndef BALSA_CODE_H
#define BALSA_CODE_H

#include "translated.h"

#include "runtime.h"
#include "../engine/internal.h"

/*
 * Begins a function. It addresses its slots from the lowest one, because short instructions have only positive offsets.
 * The empty statement keeps the compiler from undoing that.
 */
#define ENTER(DEPTH, FIRST_POINT) \
	enum { depth = DEPTH, firstPoint = FIRST_POINT }; \
	txSlot* lowest = frame - depth; \
	__asm__("" : "+r"(lowest))
#define PLACE(OFFSET) (engineMachine->place = imageModules[0].code + (OFFSET))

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

/* objects.c: the global object, and one of its variables. That is NULL where the interpreter must find it. */
txSlot* globalOf(const txSlot* frame);
const txSlot* translatedGlobal(txSlot* global, txID id);

#endif
