/* Calls from translated code into the engine. */
#include "code.h"

/* More than the head of a frame has in either version of the engine. */
enum { HEAD_SLOTS = 8 };

ALWAYS_INLINE void push(txMachine* the, const txSlot* value)
{
	txSlot* slot = --the->stack;
	mxInitSlotKind(slot, value->kind);
	slot->value = value->value;
}

void compactPush(txMachine* the, const txSlot* value) { push(the, value); }

/* Without a receiver, it begins a `new`. */
void compactBeginCall(txMachine* the, const txSlot* function, const txSlot* receiver, int count)
{
	if (the->stack - the->stackBottom < HEAD_SLOTS + count) fxOverflow(the, -HEAD_SLOTS - count, C_NULL, 0);
	if (receiver) push(the, receiver);
	push(the, function);
	if (receiver) fxCall(the);
	else fxNew(the);
}

void compactEndCall(txMachine* the, int count, txSlot* result)
{
	fxRunCount(the, count);
	setValue(result, the->stack++);
}

static txCallback callbackOf(const txSlot* function)
{
	if (function->kind == XS_HOST_FUNCTION_KIND) return function->value.hostFunction.builder->callback;
	const txSlot* code = function->kind == XS_REFERENCE_KIND ? function->value.reference->next : C_NULL;
	return code && (code->kind == XS_CALLBACK_KIND || code->kind == XS_CALLBACK_X_KIND) ? code->value.callback.address : C_NULL;
}

/* Makes the frame as XS_CODE_RUN of xsRun.c does. So the interpreter's code stays out of the cache. */
void compactEndNativeCall(txMachine* the, const txSlot* function, int count, txSlot* result)
{
	txCallback callback = callbackOf(function);
	if (!callback) return compactEndCall(the, count, result);
	txSlot *frame = the->stack + count, *caller = the->frame, *scope = the->scope;
#if XS_MAJOR_VERSION == 13
	setInteger(frame++, count);
#else
	frame->ID = (txID)count;
#endif
	frame->next = caller;
	frame->kind = XS_FRAME_KIND;
	frame->flag = XS_C_FLAG;
	frame->value.frame.code = C_NULL;
	frame->value.frame.scope = scope;
	the->frame = frame;
	the->scope = --the->stack;
	mxInitSlotKind(the->scope, XS_VAR_KIND);
	the->scope->value.environment.variable.count = 0;
	callback(the);
	setValue(result, mxResult);
	the->stack = mxThis + 1;
	the->frame = caller;
	the->scope = scope;
}

void compactAsk(txMachine* the, int operator, const txSlot* a, const txSlot* b, const txSlot* c, txSlot* result)
{
	compactBeginCall(the, constantAt((unsigned)operator), a, 3);
	compactPush(the, a);
	compactPush(the, b);
	compactPush(the, c);
	compactEndCall(the, 3, result);
}
