/*
 * Calls into translated natives and out of them. The collector may run during any call and cannot be told to wait. So a
 * caller first gives a value to each of its slots that translated code leaves unwritten.
 */
#include "code.h"

txMachine* engineMachine;

/* Beyond its own slots, a frame needs the head of a callee's. */
enum { HEAD_SLOTS = THIS - FIRST_ARGUMENT };

/* Returns the function's array `translation`, or NULL if it is no translated native. */
static txSlot* translationOf(const txSlot* function)
{
	const txSlot* slot = function->kind == XS_REFERENCE_KIND ? function->value.reference->next : C_NULL;
	if (!slot || (slot->kind != XS_CALLBACK_KIND && slot->kind != XS_CALLBACK_X_KIND)) return C_NULL;
	/* The second slot is the function's home. */
	for (slot = slot->next->next; slot; slot = slot->next)
		if (slot->ID == translationId) return slot->value.reference;
	return C_NULL;
}

ALWAYS_INLINE const txSlot* itemOf(const txSlot* translation, int place)
{
	return translation->next->value.array.address + place;
}

/* Ends the program by the engine's own error, unless the stack reaches down to a slot. */
ALWAYS_INLINE void needStack(txMachine* the, const txSlot* frame, int slots)
{
	if (frame - the->stackBottom < slots) fxOverflow(the, (txInteger)(the->stackBottom - the->stack) - 1, C_NULL, 0);
}

/* Missing arguments are undefined. The function cannot see surplus ones, so its locals take their slots. */
static TranslatedOutcome run(txSlot* frame, txSlot* translation, int argumentCount)
{
	const Translation* row = &translations[itemOf(translation, ROW)->value.integer];
	needStack(engineMachine, frame, row->slots + HEAD_SLOTS);
	setObject(frame + TRANSLATION, translation);
	for (txSlot* slot = frame + TRANSLATION - 1; slot > frame + FIRST_ARGUMENT; slot--) setUndefined(slot);
	for (int i = argumentCount; i < row->parameters; i++) setUndefined(frame + FIRST_ARGUMENT - i);
	setUndefined(frame + FIRST_ARGUMENT - row->parameters);
	return row->function(frame);
}

void translatedEnter(txMachine* the)
{
	txSlot* frame = the->stack - 1 - THIS;
	txSlot* translation = translationOf(mxFunction);
	int parameters = translations[itemOf(translation, ROW)->value.integer].parameters;
	int count = mxArgc < parameters ? mxArgc : parameters;
	engineMachine = the;
	needStack(the, the->stack, HEAD_SLOTS + count);
	setValue(frame + THIS, mxThis);
	setValue(frame + FUNCTION, mxFunction);
	for (int i = 0; i < count; i++) setValue(frame + FIRST_ARGUMENT - i, mxArgv(i));
	run(frame, translation, count);
	setValue(mxResult, frame + THIS);
}

/* The engine's frame is not longer than a translated one, so each value moves up or stays. */
static TranslatedOutcome callEngine(txSlot* frame, int argumentCount)
{
	txMachine* the = engineMachine;
	for (txSlot* slot = frame + THIS; slot >= frame + FUNCTION; slot--) mxInitSlotKind(slot, slot->kind);
	the->stack = frame + FUNCTION;
	fxCall(the);
	for (const txSlot* argument = frame + FIRST_ARGUMENT; argument > frame + FIRST_ARGUMENT - argumentCount; argument--) {
		txSlot* slot = --the->stack;
		setValue(slot, argument);
		mxInitSlotKind(slot, slot->kind);
	}
	fxRunCount(the, argumentCount);
	return TRANSLATED_RETURNED;
}

/* The letters are MARKS of host/build/translator/frame.ts. */
static void clearUnwritten(txSlot* firstLocal, const SafePoint* point)
{
	for (int i = 0; i < point->slots; i++)
		if (point->layout[i] != 'v' && point->layout[i] != 'c') setUndefined(firstLocal - i);
}

TranslatedOutcome translatedCall(txSlot* frame, const SafePoint* call)
{
	txSlot* translation = translationOf(frame + FUNCTION);
	clearUnwritten(frame + THIS + call->slots, call);
	return translation ? run(frame, translation, call->argumentCount) : callEngine(frame, call->argumentCount);
}

TranslatedOutcome translatedGet(txSlot* frame, const SafePoint* call, const txSlot* property)
{
	return prepareGetter(frame + THIS, property) ? translatedCall(frame, call) : TRANSLATED_RETURNED;
}

/* The frame's slots are the continuation's arguments as they stand: parameters, the safe point, locals and operands. */
TranslatedOutcome translatedExit(txSlot* frame, const SafePoint* point)
{
	txSlot* place = frame + FIRST_ARGUMENT - point->parameters;
	clearUnwritten(place - 1, point);
	for (int i = 0; i < point->slots; i++) {
		txSlot* slot = place - 1 - i;
		if (point->layout[i] == 'p') setValue(slot, frame + FIRST_ARGUMENT - i);
		else if (slot->kind == XS_AT_KIND) setInteger(slot, (txInteger)slot->value.at.index);
	}
	setInteger(place, (txInteger)point->offset);
	setValue(frame + FUNCTION, itemOf(globalOf(frame), CONTINUATION));
	return callEngine(frame, point->parameters + 1 + point->slots);
}
