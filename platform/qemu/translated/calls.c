/* Calls into translated code, and from there to other translated code, to natives and to the interpreter. */
#include "frames.h"

#include "code.h"

#include <stddef.h>

/*
 * Translated code calls on the machine stack, which is small. So it runs only in this many slots at the top of the engine's
 * stack, and deeper frames are interpreted. That bounds the machine stack.
 */
enum { TRANSLATED_SLOTS_MAX = 384 };

/* The lowest frame that translated code may have. */
static const txSlot* frameLimit;

txID translationAt(const txByte* code)
{
	uintptr_t offset = (uintptr_t)code - (uintptr_t)imageModules[0].code;
	unsigned low = 1, high = translationCount + 1;
	while (low < high) {
		unsigned middle = low + (high - low) / 2;
		if (translations[middle].offset == offset) return (txID)middle;
		if (translations[middle].offset < offset) low = middle + 1;
		else high = middle;
	}
	return 0;
}

/* Missing arguments are undefined. The function cannot see surplus ones, so its locals take their slots. */
static TranslatedOutcome runWith(txSlot* frame, const Translation* translation, int argumentCount)
{
	for (int i = argumentCount; i < translation->parameters; i++) setUndefined(frame + FIRST_ARGUMENT - i);
	return translation->function(frame);
}

TranslatedOutcome translatedEnter(txMachine* the, txID row)
{
	txSlot* frame = the->frame;
	ptrdiff_t room = the->stackTop - the->stackBottom - TRANSLATED_FRAME_SLOTS_MAX - (ptrdiff_t)imageOperandsMax;
	frameLimit = the->stackTop - (room < 0 ? 0 : room < TRANSLATED_SLOTS_MAX ? room : TRANSLATED_SLOTS_MAX);
	if (frame < frameLimit || frame[TARGET].kind != XS_UNDEFINED_KIND) return TRANSLATED_EXITED;
	return runWith(frame, &translations[row], frame[COUNT].value.integer);
}

/* The frame is that which the interpreter makes for a native. */
static __attribute__((noipa)) TranslatedOutcome callNative(txSlot* frame, const SafePoint* call, txCallback native)
{
	txMachine* the = engineMachine;
	int count = call->argumentCount;
	txSlot* variables = frame + FIRST_ARGUMENT - count;
	frame->next = callerOf(frame, call);
	frame->KIND_FLAG_ID = XS_FRAME_KIND | XS_C_FLAG << 8;
	beginSlotAs(frame + TARGET, XS_UNDEFINED_KIND);
	beginSlotAs(frame + RESULT, XS_UNDEFINED_KIND);
	setInteger(frame + COUNT, count);
	beginSlotAs(variables, XS_VAR_KIND);
	variables->value.environment.variable.count = 0;
	the->stack = the->scope = variables;
	the->frame = frame;
	the->code = C_NULL;
	native(the);
	setValue(frame + THIS, frame + RESULT);
	return TRANSLATED_RETURNED;
}

/* Any other callee, and anything that is no function. */
static __attribute__((noinline)) TranslatedOutcome callInterpreter(txSlot* frame, const SafePoint* call)
{
	txMachine* the = engineMachine;
	beginSlotAs(frame + TARGET, XS_UNDEFINED_KIND);
	beginSlotAs(frame + RESULT, XS_UNDEFINED_KIND);
	beginSlotAs(frame, XS_UNINITIALIZED_KIND);
	beginSlotAs(frame + COUNT, XS_UNINITIALIZED_KIND);
	the->frame = callerOf(frame, call);
	the->frame->flag = TRANSLATED_FLAG;
	the->stack = frame + COUNT - call->argumentCount;
	the->code = (txByte*)call;
	fxRunID(the, C_NULL, call->argumentCount);
	return TRANSLATED_RETURNED;
}

static __attribute__((noipa)) TranslatedOutcome callOtherwise(txSlot* frame, const SafePoint* call)
{
	const txSlot* code = frame[FUNCTION].kind == XS_REFERENCE_KIND ? frame[FUNCTION].value.reference->next : C_NULL;
	if (!code) return callInterpreter(frame, call);
	int isNative = code->kind == XS_CALLBACK_KIND || code->kind == XS_CALLBACK_X_KIND;
	if (isNative && !(code->flag & (XS_BASE_FLAG | XS_DERIVED_FLAG)))
		return callNative(frame, call, code->value.callback.address);
	if (code->kind == XS_CODE_X_KIND && code->next->ID && frame >= frameLimit)
		return runWith(frame, &translations[code->next->ID], call->argumentCount);
	return callInterpreter(frame, call);
}

TranslatedOutcome translatedCall(txSlot* frame, const SafePoint* call)
{
	const txSlot* function = frame + FUNCTION;
	frame->value.frame.code = (txByte*)call;
	if (function->kind == XS_HOST_FUNCTION_KIND)
		return callNative(frame, call, function->value.hostFunction.builder->callback);
	if (function->kind != XS_REFERENCE_KIND || frame < frameLimit) return callOtherwise(frame, call);
	const txSlot* code = function->value.reference->next;
	if (!code || code->kind != XS_CODE_X_KIND) return callOtherwise(frame, call);
	const Translation* translation = &translations[code->next->ID];
	__asm__("" : "+r"(translation)); /* as in ../engine/found.h */
	return translation->parameters == call->argumentCount ? translation->function(frame) : callOtherwise(frame, call);
}

TranslatedOutcome translatedGet(txSlot* frame, const SafePoint* call, const txSlot* property)
{
	return prepareGetter(frame + THIS, property) ? translatedCall(frame, call) : TRANSLATED_RETURNED;
}
