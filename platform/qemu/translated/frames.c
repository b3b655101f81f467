/* Turns a frame of translated code into one of the interpreter: for an exit, the collector, or a stack trace. */
#include "frames.h"

#include "code.h"

unsigned translatedExitCount;

static const txByte* bytecodeAt(const SafePoint* point) { return (const txByte*)imageModules[0].code + point->offset; }

const txByte* translatedPlace(const txByte* returnAddress)
{
	const SafePoint* call = safePointAt(returnAddress);
	return call ? bytecodeAt(call) + 1 : returnAddress;
}

/*
 * Writes the slots that translated code does not use. So that code may go on afterwards, and the frame may be completed
 * again. Returns the frame's environment.
 */
static txSlot* complete(txSlot* frame, const SafePoint* point)
{
	const SafePoint* call = safePointAt(frame->value.frame.code);
	txSlot* closures = mxFunctionInstanceCode(frame[FUNCTION].value.reference)->value.code.closures;
	txSlot* environment = frame + FIRST_ARGUMENT - point->parameters;
	const txSlot* captured = closures ? closures->next : C_NULL;
	int capturedCount = 0;
	if (call) frame->next = callerOf(frame, call);
	beginSlotAs(frame, XS_FRAME_KIND);
	frame->flag = TRANSLATED_FLAG;
	beginSlotAs(frame + TARGET, XS_UNDEFINED_KIND);
	beginSlotAs(frame + RESULT, XS_UNDEFINED_KIND);
	setInteger(frame + COUNT, point->parameters);
	beginSlotAs(environment, closures ? XS_REFERENCE_KIND : XS_NULL_KIND);
	environment->value.reference = closures;
	for (int i = 0; i < point->slots; i++) {
		txSlot* slot = environment - 1 - i;
		switch (point->layout[i]) {
		case 'v': beginSlotAs(slot, slot->kind); break;
		case 'c':
			beginSlotAs(slot, slot->kind);
			slot->flag = XS_DONT_SET_FLAG;
			break;
		case 'p':
			beginSlotAs(slot, XS_UNDEFINED_KIND);
			setValue(slot, frame + FIRST_ARGUMENT - (i - capturedCount));
			break;
		case 'e':
			captured = captured->next;
			*slot = *captured;
			capturedCount++;
			break;
		case 'u': beginSlotAs(slot, XS_UNINITIALIZED_KIND); break;
		default: beginSlotAs(slot, XS_UNDEFINED_KIND); break;
		}
	}
	return environment;
}

void translatedCompleteFrames(txMachine* the)
{
	const txByte* place = the->code;
	for (txSlot* frame = the->frame; frame; place = frame->value.frame.code, frame = frame->next) {
		const SafePoint* point = safePointAt(place);
		if (point) complete(frame, point);
	}
}

TranslatedOutcome translatedExit(txSlot* frame, const SafePoint* point)
{
	txMachine* the = engineMachine;
	txSlot* environment = complete(frame, point);
	translatedExitCount++;
	frame->flag = XS_STRICT_FLAG;
	the->frame = frame;
	the->scope = environment - point->scope;
	the->stack = environment - point->slots;
	the->code = (txByte*)bytecodeAt(point);
	if (!safePointAt(frame->value.frame.code)) return TRANSLATED_EXITED;
	frame->next->flag = TRANSLATED_FLAG;
	fxRunID(the, C_NULL, TRANSLATED_RESUME);
	return TRANSLATED_RETURNED;
}
