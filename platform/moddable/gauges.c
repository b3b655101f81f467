/* How full the memory and the message queue of XS are. Only the engine's internal header has these fields. */
#include "xsAll.h"

#include "mc.xs.h"

#include "gauges.h"

unsigned gaugeFreeMessages(void *machine)
{
	return uxQueueSpacesAvailable(((txMachine *)machine)->msgQueue);
}

/* Garbage fills the pools between two collections, so only a collection tells what is in use. */
void xs_balsa_heapUsedBytes(txMachine *the)
{
	fxCollectGarbage(the);
	mxResult->value.number = (txNumber)the->currentHeapCount * (txNumber)sizeof(txSlot) + (txNumber)the->currentChunksSize;
	mxResult->kind = XS_NUMBER_KIND;
}

void xs_balsa_heapBytes(txMachine *the)
{
	mxResult->value.number = (txNumber)the->maximumHeapCount * (txNumber)sizeof(txSlot) + (txNumber)the->maximumChunksSize;
	mxResult->kind = XS_NUMBER_KIND;
}
