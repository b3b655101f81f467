/*
 * The engine's header for natives, with the functions that read arguments inline. This saves 19,000 instructions for each
 * entry that a cluster commits at depth 1. Include it in place of xsmc.h. For an unchecked engine it is just xsmc.h.
 */
#ifndef BALSA_INLINE_XSMC_H
#define BALSA_INLINE_XSMC_H

#include "views.h"

#include "xsmc.h"

#if BALSA_PRIVATE_XS
static inline xsType slotType(xsMachine* the, xsSlot* slot)
{
	if (__builtin_expect(slot->kind == XS_INTEGER_KIND, 1)) return xsIntegerType;
	return (xsType)(__builtin_expect(slot->kind == XS_NUMBER_KIND, 1) ? xsNumberType : fxTypeOf(the, slot));
}
#undef xsmcTypeOf
#define xsmcTypeOf(SLOT) slotType(the, &(SLOT))

#undef xsmcArgc
#define xsmcArgc mxArgc

static inline xsIntegerValue slotToInteger(xsMachine* the, xsSlot* slot)
{
	return slot->kind == XS_INTEGER_KIND ? slot->value.integer : fxToInteger(the, slot);
}
#undef xsmcToInteger
#define xsmcToInteger(SLOT) slotToInteger(the, &(SLOT))

static inline xsNumberValue slotToNumber(xsMachine* the, xsSlot* slot)
{
	if (slot->kind == XS_INTEGER_KIND) return slot->value.integer;
	return slot->kind == XS_NUMBER_KIND ? slot->value.number : fxToNumber(the, slot);
}
#undef xsmcToNumber
#define xsmcToNumber(SLOT) slotToNumber(the, &(SLOT))

#undef xsmcSetInteger
#define xsmcSetInteger(SLOT, VALUE) ((SLOT).value.integer = (VALUE), (void)((SLOT).kind = XS_INTEGER_KIND))

/* Finds the bytes of a Uint8Array or a DataView at once. The engine's function does it for other buffers, and refuses the rest. */
static inline __attribute__((always_inline)) xsIntegerValue getBuffer(xsMachine* the, xsSlot* slot, void** data,
	xsUnsignedValue* size, xsBooleanValue writable)
{
	const txSlot* array = slot->kind == XS_REFERENCE_KIND ? slot->value.reference->next : C_NULL;
	int isBytes = array && array->kind == XS_TYPED_ARRAY_KIND && array->value.typedArray.dispatch->size == 1;
	if (isBytes || (array && array->kind == XS_DATA_VIEW_KIND)) {
		const txSlot* view = isBytes ? array->next : array;
		txByte* bytes = bytesOfView(view, writable);
		if (bytes) {
			*data = bytes;
			*size = (xsUnsignedValue)view->value.dataView.size;
			return xsBufferRelocatable;
		}
	}
	/* With copies, the caller's variables can stay in registers. */
	void* otherData;
	xsUnsignedValue otherSize;
	xsIntegerValue kind = _xsmcGetBuffer(the, slot, &otherData, &otherSize, writable);
	*data = otherData;
	*size = otherSize;
	return kind;
}
#define _xsmcGetBuffer getBuffer
#endif

#endif
