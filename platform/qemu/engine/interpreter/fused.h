/*
 * What the interpreter does for the superinstructions of fusions.h, and before some of the engine's own instructions. Each
 * handles the common case. In any other case it changes nothing and goes to the first instruction of its sequence.
 */
#ifndef BALSA_FUSED_H
#define BALSA_FUSED_H

#include "../elements.h"
#include "../fusions.h"
#include "properties.h"

#define FUSION_LABEL(NAME, ...) &&FUSED_##NAME,
#define fusedLabels FUSIONS(FUSION_LABEL) &&FUSED_PARAMETERS,

/* The local variable whose number is at an offset in the code. */
#define localAt(OFFSET) (mxEnvironment - mxRunU1(OFFSET))

#define pushValue(SLOT) \
	pushUntested(1); \
	beginSlot(mxStack, (SLOT)->kind); \
	mxStack->value = (SLOT)->value

#define goOn(BYTES) \
	mxNextCode(BYTES); \
	mxBreak

/* Ends a sequence with the BRANCH_ELSE_2 at an offset. */
#define goOnIf(CONDITION, OFFSET) \
	if (CONDITION) { \
		goOn(OFFSET + 3); \
	} \
	goOn(OFFSET + 3 + mxRunS2(OFFSET + 1))

/* The rest of a frame, as CALL pushes it. */
#define pushFrame \
	pushUntested(4); \
	mxInitSlotKind(mxStack, XS_UNINITIALIZED_KIND); \
	mxInitSlotKind(mxStack + 1, XS_UNINITIALIZED_KIND); \
	mxInitSlotKind(mxStack + 2, XS_UNDEFINED_KIND); \
	mxInitSlotKind(mxStack + 3, XS_UNDEFINED_KIND)

#define orderOf(A, B) ((A) < (B) ? BELOW : (A) > (B) ? ABOVE : (A) == (B) ? SAME : 0)

/* Each returns BELOW, SAME or ABOVE; or 0 if an operand is no number, or NaN. */
static inline __attribute__((always_inline)) int orderToInteger(const txSlot* a, txInteger b)
{
	if (a->kind == XS_INTEGER_KIND) return orderOf(a->value.integer, b);
	return a->kind == XS_NUMBER_KIND ? orderOf(a->value.number, b) : 0;
}

static inline __attribute__((always_inline)) int orderToSlot(const txSlot* a, const txSlot* b)
{
	if (b->kind == XS_INTEGER_KIND) return orderToInteger(a, b->value.integer);
	if (b->kind != XS_NUMBER_KIND) return 0;
	if (a->kind == XS_NUMBER_KIND) return orderOf(a->value.number, b->value.number);
	return a->kind == XS_INTEGER_KIND ? orderOf(a->value.integer, b->value.number) : 0;
}

static inline __attribute__((always_inline)) void setConstant(txSlot* local, const txSlot* value)
{
	local->flag = XS_DONT_SET_FLAG;
	local->kind = value->kind;
	local->value = value->value;
}

#define fusedProperties \
	FUSED_THIS_PROPERTY_CONST: { \
		const txSlot* property = foundValue(mxFrameThis, mxRunU2(2)); \
		if (!property) goto XS_CODE_THIS; \
		setConstant(localAt(5), property); \
		goOn(7); \
	} \
	FUSED_THIS_PROPERTY: { \
		const txSlot* property = foundValue(mxFrameThis, mxRunU2(2)); \
		if (!property) goto XS_CODE_THIS; \
		pushValue(property); \
		goOn(4); \
	} \
	FUSED_LOCAL_PROPERTY: { \
		const txSlot* property = foundValue(localAt(1), mxRunU2(3)); \
		if (!property) goto XS_CODE_GET_LOCAL_1; \
		pushValue(property); \
		goOn(5); \
	} \
	FUSED_LOCAL_SET_PROPERTY: { \
		const txSlot* local = localAt(1); \
		txSlot* property = foundValue(mxStack, mxRunU2(3)); \
		if (!isWritable(property) || local->kind < 0) goto XS_CODE_GET_LOCAL_1; \
		property->kind = local->kind; \
		property->value = local->value; \
		mxStack++; \
		goOn(6); \
	} \
	FUSED_LOCAL_ELEMENT: { \
		txIndex at; \
		if (!isIndex(localAt(1), &at) || !readElement(mxStack, at, mxStack)) goto XS_CODE_GET_LOCAL_1; \
		goOn(4); \
	} \
	FUSED_LOCAL_INTEGER_ELEMENT: { \
		pushUntested(1); \
		beginSlot(mxStack, XS_UNDEFINED_KIND); \
		if (readElement(localAt(1), (txIndex)mxRunS1(3), mxStack)) { \
			goOn(6); \
		} \
		mxStack++; \
		goto XS_CODE_GET_LOCAL_1; \
	}

#define fusedLocals \
	FUSED_LOCAL_LOCAL: { \
		const txSlot *first = localAt(1), *second = localAt(3); \
		if (first->kind < 0 || second->kind < 0) goto XS_CODE_GET_LOCAL_1; \
		pushValue(first); \
		pushValue(second); \
		goOn(4); \
	} \
	FUSED_LOCAL_INTEGER_ADD: { \
		const txSlot* local = localAt(1); \
		txInteger sum; \
		if (local->kind == XS_INTEGER_KIND && !__builtin_add_overflow(local->value.integer, mxRunS1(3), &sum)) { \
			pushUntested(1); \
			beginSlot(mxStack, XS_INTEGER_KIND); \
			mxStack->value.integer = sum; \
			goOn(5); \
		} \
		if (local->kind != XS_NUMBER_KIND) goto XS_CODE_GET_LOCAL_1; \
		pushUntested(1); \
		beginSlot(mxStack, XS_NUMBER_KIND); \
		mxStack->value.number = local->value.number + mxRunS1(3); \
		goOn(5); \
	} \
	FUSED_CONST: \
		setConstant(localAt(1), mxStack++); \
		goOn(3);

#define fusedBranches \
	FUSED_LOCAL_INTEGER_BRANCH: { \
		int order = orderToInteger(localAt(1), mxRunS1(3)); \
		if (!order) goto XS_CODE_GET_LOCAL_1; \
		goOnIf(order & relationsOf[mxRunU1(4)], 5); \
	} \
	FUSED_LOCAL_BRANCH: { \
		int order = orderToSlot(mxStack, localAt(1)); \
		if (!order) goto XS_CODE_GET_LOCAL_1; \
		mxStack++; \
		goOnIf(order & relationsOf[mxRunU1(2)], 3); \
	} \
	FUSED_INTEGER_BRANCH: { \
		int order = orderToInteger(mxStack, mxRunS1(1)); \
		if (!order) goto XS_CODE_INTEGER_1; \
		mxStack++; \
		goOnIf(order & relationsOf[mxRunU1(2)], 3); \
	} \
	FUSED_AND: \
		if (mxStack->kind != XS_BOOLEAN_KIND) goto XS_CODE_DUB; \
		if (!mxStack->value.boolean) { \
			goOn(4 + mxRunS2(2)); \
		} \
		mxStack++; \
		goOn(5); \
	FUSED_OR: \
		if (mxStack->kind != XS_BOOLEAN_KIND) goto XS_CODE_DUB; \
		if (mxStack->value.boolean) { \
			goOn(4 + mxRunS2(2)); \
		} \
		mxStack++; \
		goOn(5);

#define fusedCalls \
	FUSED_METHOD: { \
		const txSlot* method = foundValue(mxStack, mxRunU2(2)); \
		if (!method) goto XS_CODE_DUB; \
		pushValue(method); \
		pushFrame; \
		goOn(5); \
	} \
	FUSED_FUNCTION: { \
		const txSlot* function = localAt(2)->value.closure; \
		/* A variable of a module in flash may have a copy in RAM. */ \
		if (function->kind < 0 || (function->ID && the->aliasArray[function->ID])) goto XS_CODE_UNDEFINED; \
		mxAllocStack(2); \
		beginSlot(mxStack + 1, XS_UNDEFINED_KIND); \
		beginSlot(mxStack, function->kind); \
		mxStack->value = function->value; \
		pushFrame; \
		goOn(4); \
	} \
	FUSED_ENTER: \
		if (mxFrameTarget->kind != XS_UNDEFINED_KIND) goto XS_CODE_BEGIN_STRICT; \
		mxFrame->flag |= XS_STRICT_FLAG; \
		index = mxRunU1(3); \
		mxAllocStack(index); \
		clearLocals(index); \
		goOn(4); \
	FUSED_PARAMETERS: { \
		const txSlot* argument = mxFrameArgv(0); \
		const txSlot* last = mxScope - mxRunU1(1); \
		/* The arguments end at the environment. */ \
		for (; mxScope != last && argument != mxEnvironment; argument--) { \
			(--mxScope)->kind = argument->kind; \
			mxScope->value = argument->value; \
		} \
		while (mxScope != last) (--mxScope)->kind = XS_UNDEFINED_KIND; \
		mxScope -= mxRunU1(2); \
		goOn(mxRunU1(1) * (DECLARATION_BYTES + ARGUMENT_BYTES) + mxRunU1(2) * DECLARATION_BYTES); \
	}

#define fusedCases fusedProperties fusedLocals fusedBranches fusedCalls

/* Leaves the slots that a function has reserved as their declarations would, but without names. */
#define clearLocals(COUNT) \
	for (txSlot *local = mxStack, *end = mxStack + (COUNT); local != end; local++) { \
		beginSlot(local, XS_UNINITIALIZED_KIND); \
	}

/* Reads a local variable. This is the most common instruction, so it reads the slot only once. */
#define getLocal \
	{ \
		const txSlot* local = localAt(1); \
		if (local->kind >= 0) { \
			pushValue(local); \
			goOn(2); \
		} \
	}

/* Drops the value of an assignment, which is seldom used. */
#define popValue \
	if (*(txU1*)mxCode == XS_CODE_POP) { \
		mxStack++; \
		mxNextCode(1); \
	}

/* Branches at once after a comparison, because most comparisons are conditions. */
#define branchUnless(CONDITION) \
	if (mxRunU1(1) == XS_CODE_BRANCH_ELSE_2) { \
		mxStack += 2; \
		goOnIf(CONDITION, 1); \
	}

#endif
