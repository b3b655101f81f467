/*
 * Fast access to elements of typed arrays for the interpreter. The engine uses an accessor, which calls two natives and
 * takes some 290 instructions. The accessor still handles the other cases: other kinds of arrays, buffers that may change
 * their size, and values that are not numbers.
 */
#ifndef BALSA_ELEMENTS_H
#define BALSA_ELEMENTS_H

#include "truncate.h"

#include "../../native/views.h"

/* A buffer is aligned to a word, which is enough for the board's doubles. A view begins at a whole element. */
typedef double __attribute__((may_alias)) Float64;
typedef uint32_t __attribute__((may_alias)) Uint32;
typedef uint16_t __attribute__((may_alias)) Uint16;

static inline __attribute__((always_inline)) txBoolean isTypedArray(const txSlot* instance)
{
	return instance->next && instance->next->kind == XS_TYPED_ARRAY_KIND;
}

/* Reads an element of a typed array into `slot`, which may be that of the array. Returns 0 when the accessor must do it. */
static inline __attribute__((always_inline)) txBoolean readElementOf(const txSlot* instance, txIndex index, txSlot* slot)
{
	const txSlot *array = instance->next, *view = array->next;
	const txByte* bytes = bytesOfView(view, 0);
	if (!bytes) return 0;
	txIndex size = (txIndex)view->value.dataView.size;
	txID kind = array->value.typedArray.dispatch->constructorID;
	txU4 value;
	if (kind == mxID(_Float64Array)) {
		if (index >= size / 8) return 0;
		slot->value.number = ((const Float64*)bytes)[index];
		slot->kind = XS_NUMBER_KIND;
		return 1;
	}
	if (kind == mxID(_Uint8Array) && index < size) value = ((const txU1*)bytes)[index];
	else if (kind == mxID(_Uint16Array) && index < size / 2) value = ((const Uint16*)bytes)[index];
	else if (kind == mxID(_Uint32Array) && index < size / 4) value = ((const Uint32*)bytes)[index];
	else return 0;
	if (value > INT32_MAX) {
		slot->kind = XS_NUMBER_KIND;
		slot->value.number = value;
	} else {
		slot->kind = XS_INTEGER_KIND;
		slot->value.integer = (txInteger)value;
	}
	return 1;
}

/* Writes the value in `slot` to an element of a typed array. Returns 0 when the accessor must do it. */
static inline txBoolean writeElementOf(const txSlot* instance, txIndex index, const txSlot* slot)
{
	const txSlot *array = instance->next, *view = array->next;
	txByte* bytes = bytesOfView(view, 1);
	if (!bytes) return 0;
	txIndex size = (txIndex)view->value.dataView.size;
	txID kind = array->value.typedArray.dispatch->constructorID;
	txU4 value;
	if (kind == mxID(_Float64Array)) {
		if (index >= size / 8) return 0;
		if (slot->kind == XS_NUMBER_KIND) ((Float64*)bytes)[index] = slot->value.number;
		else if (slot->kind == XS_INTEGER_KIND) ((Float64*)bytes)[index] = slot->value.integer;
		else return 0;
		return 1;
	}
	if (slot->kind == XS_INTEGER_KIND) value = (txU4)slot->value.integer;
	else if (slot->kind != XS_NUMBER_KIND || (value = toUnsigned(slot->value.number)) != slot->value.number) return 0;
	if (kind == mxID(_Uint8Array) && index < size) ((txU1*)bytes)[index] = (txU1)value;
	else if (kind == mxID(_Uint32Array) && index < size / 4) ((Uint32*)bytes)[index] = value;
	else if (kind == mxID(_Uint16Array) && index < size / 2) ((Uint16*)bytes)[index] = (txU2)value;
	else return 0;
	return 1;
}

#define readElement(ARRAY, INDEX, SLOT) \
	((ARRAY)->kind == XS_REFERENCE_KIND && isTypedArray((ARRAY)->value.reference) && \
		readElementOf((ARRAY)->value.reference, INDEX, SLOT))

static inline __attribute__((always_inline)) txBoolean isIndex(const txSlot* slot, txIndex* index)
{
	if (slot->kind == XS_INTEGER_KIND && slot->value.integer >= 0) *index = (txIndex)slot->value.integer;
	else if (slot->kind == XS_NUMBER_KIND && slot->value.number >= 0 && slot->value.number < UINT32_MAX) {
		*index = (txIndex)slot->value.number;
		return *index == slot->value.number;
	} else return 0;
	return 1;
}

/* The interpreter tries this first. It takes an index without a conversion, and reads the element if that comes next. */
#define getElementAt \
	txIndex elementIndex; \
	if (mxStack[1].kind == XS_REFERENCE_KIND && isIndex(mxStack, &elementIndex)) { \
		if (mxRunU1(1) == XS_CODE_GET_PROPERTY_AT && readElement(mxStack + 1, elementIndex, mxStack + 1)) { \
			mxStack++; \
			mxNextCode(2); \
			mxBreak; \
		} \
		mxStack->kind = XS_AT_KIND; \
		mxStack->value.at.id = XS_NO_ID; \
		mxStack->value.at.index = elementIndex; \
		mxNextCode(1); \
		mxBreak; \
	}

#define setElementAt \
	if (!mxStack[1].value.at.id && isTypedArray(mxStack[2].value.reference) && \
		writeElementOf(mxStack[2].value.reference, mxStack[1].value.at.index, mxStack)) { \
		mxStack[2].kind = mxStack->kind; \
		mxStack[2].value = mxStack->value; \
		mxStack += 2; \
		mxNextCode(1); \
		popValue; \
		mxBreak; \
	}

#endif
