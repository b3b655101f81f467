/*
 * Only for tests: collects garbage often, and fills all free memory with a pattern. So a read of memory that was freed or
 * never written faults at once, instead of once in a thousand runs. The linker's --wrap leads the engine's allocations here.
 */
#include "internal.h"

/* A slot of these words is a string at an address that faults. Many other unused addresses just read as 0. */
static const uint32_t PATTERN = 0xdeadbe00 | XS_STRING_KIND;

/* The linker defines this symbol. Its address is the number of allocations from one collection to the next. */
extern const char stressInterval[];

txSlot* __real_fxNewSlot(txMachine* the);
void* __real_fxNewChunk(txMachine* the, txSize size);
void* __real_fxNewGrowableChunk(txMachine* the, txSize size, txSize capacity);

static uintptr_t slotsLeft, chunksLeft;

static void fill(void* start, const void* end)
{
	for (uint32_t* word = start; (void*)word < end; word++) *word = PATTERN;
}

static void collect(txMachine* the, txFlag flags)
{
	static int isFilled;
	txBlock* block = the->firstBlock;
	txByte* end = isFilled ? block->current : block->limit;
	isFilled = 1;
	fxCollect(the, flags | XS_ORGANIC_FLAG);
	fill(block->current, end);
	for (txSlot* slot = the->freeHeap; slot; slot = slot->next) fill(&slot->value, slot + 1);
}

static void count(txMachine* the, uintptr_t* left, txFlag flags)
{
	if (engineIsPreloading() || the != engineMachine || (*left)--) return;
	*left = (uintptr_t)stressInterval - 1;
	collect(the, flags);
}

/* The engine never moves chunks for a slot, and C code relies on that. */
txSlot* __wrap_fxNewSlot(txMachine* the)
{
	count(the, &slotsLeft, 0);
	return __real_fxNewSlot(the);
}

void* __wrap_fxNewChunk(txMachine* the, txSize size)
{
	count(the, &chunksLeft, XS_COMPACT_FLAG);
	return __real_fxNewChunk(the, size);
}

/* Such a chunk is soon replaced, so the next collection comes as early as it can. */
void* __wrap_fxNewGrowableChunk(txMachine* the, txSize size, txSize capacity)
{
	count(the, &chunksLeft, XS_COMPACT_FLAG);
	chunksLeft = 0;
	return __real_fxNewGrowableChunk(the, size, capacity);
}
