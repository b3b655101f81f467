/* How full the memory and the message queue of XS are. */

/* With this, the public xs.h declares the platform's fields of a machine, such as its queue. */
#ifndef INCLUDE_XSPLATFORM
#define INCLUDE_XSPLATFORM
#endif
#include "../native/private-xs.h"
#include "xsmc.h"

#include "mc.xs.h"

#include "gauges.h"

unsigned gaugeFreeMessages(void *machine)
{
	return uxQueueSpacesAvailable(((xsMachine *)machine)->msgQueue);
}

#if BALSA_PRIVATE_XS
#define POOL_BYTES(SLOTS, CHUNK_BYTES) ((double)the->SLOTS * (double)sizeof(xsSlot) + (double)the->CHUNK_BYTES)
#else
/* No public function measures the pools. A status shows 0 as "not measured". */
#define POOL_BYTES(SLOTS, CHUNK_BYTES) 0
#endif

/* Garbage fills the pools between two collections, so only a collection tells what is in use. */
void xs_balsa_heapUsedBytes(xsMachine *the)
{
	if (BALSA_PRIVATE_XS)
		xsCollectGarbage();
	xsmcSetNumber(xsResult, POOL_BYTES(currentHeapCount, currentChunksSize));
}

void xs_balsa_heapBytes(xsMachine *the)
{
	xsmcSetNumber(xsResult, POOL_BYTES(maximumHeapCount, maximumChunksSize));
}
