/* The bytes of a typed array or a DataView, without the engine's functions for them. */
#ifndef BALSA_VIEWS_H
#define BALSA_VIEWS_H

#include "private-xs.h"

#if BALSA_PRIVATE_XS
/* Returns NULL if the view's buffer is detached, may change its size, or is in flash and is to be written. */
static inline __attribute__((always_inline)) txByte* bytesOfView(const txSlot* view, txBoolean writes)
{
	const txSlot* buffer = view->next->value.reference->next;
	if (!buffer->value.arrayBuffer.address || buffer->next->value.bufferInfo.maxLength >= 0) return C_NULL;
	if (writes && buffer->flag & XS_DONT_SET_FLAG) return C_NULL;
	return buffer->value.arrayBuffer.address + view->value.dataView.offset;
}
#endif

#endif
