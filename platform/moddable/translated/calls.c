/* Calls from translated code into the engine. */
#include "code.h"

/* More than the head of a frame has in either version of the engine. */
enum { HEAD_SLOTS = 8 };

ALWAYS_INLINE int isStackShort(txMachine* the, int count) { return the->stack < the->stackBottom + HEAD_SLOTS + count; }

/* Without a receiver, it begins a `new`. */
static void beginCall(txMachine* the, const txSlot* function, const txSlot* receiver, int count)
{
	if (isStackShort(the, count)) fxOverflow(the, -HEAD_SLOTS - count, C_NULL, 0);
	if (receiver) push(the, receiver);
	push(the, function);
	if (receiver) fxCall(the);
	else fxNew(the);
}

static void endCall(txMachine* the, int count, txSlot* result)
{
	fxRunCount(the, count);
	setValue(result, the->stack++);
}

/* Returns the new top of the stack. */
ALWAYS_INLINE txSlot* pushOperands(txSlot* top, const txSlot* registers, const txU1* operands, int count)
{
	const txSlot* smallsEnd = KEPT(compactSmalls + SMALLS);
	const txU1* end = operands + count;
	if (count > 0) do initialize(top = KEPT(top - 1), valueOf(*operands, registers, smallsEnd)); while (++operands != end);
	return top;
}

static void call(txMachine* the, const txSlot* function, const txSlot* receiver, const txU1* operands, int count, txSlot* result)
{
	const txSlot* registers = the->stack;
	beginCall(the, function, receiver, count);
	the->stack = pushOperands(the->stack, registers, operands, count);
	endCall(the, count, result);
}

void compactCall(txMachine* the, const txSlot* function, const txU1* words, txSlot* result, int isNew)
{
	call(the, function, isNew ? C_NULL : valueOf(words[1], the->stack, compactSmalls + SMALLS), words + 2, words[0] - 1, result);
}

ALWAYS_INLINE txCallback callbackOf(const txSlot* function)
{
	if (function->kind == XS_HOST_FUNCTION_KIND) return function->value.hostFunction.builder->callback;
	const txSlot* code = function->kind == XS_REFERENCE_KIND ? function->value.reference->next : C_NULL;
	return code && (code->kind == XS_CALLBACK_KIND || code->kind == XS_CALLBACK_X_KIND) ? code->value.callback.address : C_NULL;
}

/* Makes the frame as fxCall and XS_CODE_RUN of xsRun.c do. So the interpreter's code stays out of the cache. */
void compactCallNative(txMachine* the, const txSlot* function, const txU1* words, txSlot* result)
{
	int count = *words++;
	txCallback callback = callbackOf(function);
	txSlot *registers = the->stack, *frame = registers - 1 - (mxThis - the->frame);
	if (RARELY(!callback || isStackShort(the, count))) return call(the, function, compactSmalls, words, count, result);
	frame->next = the->frame;
	frame->kind = XS_FRAME_KIND;
	frame->flag = XS_C_FLAG;
	frame->value.frame.code = C_NULL;
	frame->value.frame.scope = the->scope;
	the->frame = frame;
	mxInitSlotKind(mxThis, XS_UNDEFINED_KIND);
	mxInitSlotKind(mxResult, XS_UNDEFINED_KIND);
#if XS_MAJOR_VERSION == 13
	mxInitSlotKind(mxTarget, XS_UNDEFINED_KIND);
	frame->ID = XS_NO_ID;
	setInteger(frame - 1, count);
#else
	frame->ID = (txID)count;
#endif
	initialize(mxFunction, function);
	txSlot* scope = pushOperands(mxArgv(-1), registers, words, count) - 1;
	mxInitSlotKind(scope, XS_VAR_KIND);
	scope->value.environment.variable.count = 0;
	the->scope = the->stack = scope;
	callback(the);
	setValue(result, mxResult);
	the->stack = mxThis + 1;
	the->scope = the->frame->value.frame.scope;
	the->frame = the->frame->next;
}

void compactAsk(txMachine* the, int operator, const txSlot* a, const txSlot* b, const txSlot* c, txSlot* result)
{
	beginCall(the, constantAt((unsigned)operator), a, 3);
	push(the, a);
	push(the, b);
	push(the, c);
	endCall(the, 3, result);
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
