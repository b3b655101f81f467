/* Calls from translated code into the engine. */
#include "code.h"

/* More than the head of a frame has in either version of the engine. */
enum { HEAD_SLOTS = 8 };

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
	push(the, a);
	push(the, b);
	push(the, c);
	compactEndCall(the, 3, result);
}

/* For the self-test: each digit of the result is something that a native reads from its frame. */
void xs_compactProbe(txMachine* the)
{
	fxInteger(the, mxResult, 100 * mxArgc + 10 * fxToInteger(the, mxArgv(0)) + fxToInteger(the, mxArgv(1)));
}

void compactTestItself(txMachine* the)
{
	static const char failure[] = "SELF_TEST_FAILED: Balsa's compact code computes wrong results in this engine. "
		"Build with --interpreter, or install the checked Moddable SDK that docs/esp32.md names.";
	/* The test is the constant behind the operators. The engine's own macros call it, because ours are in doubt. */
	mxPushUndefined();
	mxPushSlot(constantAt(OP_SET_AT + 1));
	mxCall();
	mxRunCount(0);
	if (fxToBoolean(the, the->stack)) return (void)mxPop();
#ifndef BALSA_PLATFORM_H
	/* Our own engine prints the exception when it aborts, but a release build of the SDK prints nothing. */
	c_printf("%s\n", failure);
#endif
	/* The program could catch a `throw` and go on. Its hook `abort` can make even fxAbort return. */
	for (;;) {
		fxStringX(the, &mxException, (txString)failure);
		fxAbort(the, XS_UNHANDLED_EXCEPTION_EXIT);
	}
}
