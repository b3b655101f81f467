/*
 * The engine's allocator and collector, compiled from its own source, with counters. The engine reports each collection
 * at its end, which release builds leave out. Here that report calls `countCollection`.
 *
 * Between collections the engine only takes from its pools. `countCollection` resets the engine's "peak" fields to the
 * memory that is alive after the collection. So at the next collection they say how much was in use when that began, and
 * the difference is the memory that was allocated in between.
 */
#include "internal.h"

#include "../board/board.h"

EngineCollections engineCollections;
static uint64_t collectionBegan;

static void countCollection(txMachine* the, const char* format, ...)
{
	if (c_strncmp(format, "# Slot collection", 17)) return;
	EngineCollections* c = &engineCollections;
	c->collections++;
	c->microseconds += boardMicroseconds() - collectionBegan;
	c->slotsAllocated += the->peakHeapCount - c->slotsAfter;
	c->chunkBytesAllocated += the->peakChunksSize - c->chunkBytesAfter;
	if (c->slotsPeak < the->peakHeapCount) c->slotsPeak = the->peakHeapCount;
	if (c->chunkBytesPeak < the->peakChunksSize) c->chunkBytesPeak = the->peakChunksSize;
	c->slotsAfter = the->peakHeapCount = the->currentHeapCount;
	c->chunkBytesAfter = the->peakChunksSize = the->currentChunksSize;
	txSize liveBytes = c->slotsAfter * (txSize)sizeof(txSlot) + c->chunkBytesAfter;
	if (c->liveBytesPeak < liveBytes) c->liveBytesPeak = liveBytes;
}

/* The engine reports no beginning. In xsMemory.c, only the first line of a collection reads this constant. */
#define XS_COLLECTING_FLAG (collectionBegan = boardMicroseconds(), XS_COLLECTING_FLAG)
#undef mxReport
#define mxReport 1
#define fxReport countCollection
#include "xsMemory.c"

/*
 * When the engine shares a heap, it numbers the instances that are copied on a write, from 0 on. But 0 also means that an
 * instance is not copied, so the first one would be written to in place, in flash. This function makes an unused instance
 * that comes first: it is the first slot of the newest segment of the heap, and stays on the stack.
 */
void engineTakeFirstAlias(txMachine* the)
{
	c_malloc(16); /* leaves a gap, so that the engine does not join the segment to the one before */
	fxGrowSlots(the, 16);
	fxNewInstance(the);
}
