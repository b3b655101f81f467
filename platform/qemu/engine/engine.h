/* The JavaScript engine as the board and the host program see it. */
#ifndef BALSA_ENGINE_H
#define BALSA_ENGINE_H

#include <stdint.h>

/*
 * Numbers for engineCounter, the same as in ../board.js. The two "allocated" counters and the collections only grow, so
 * the difference of two readings says what happened between them.
 */
enum {
	COUNTER_SLOTS_USED,
	COUNTER_CHUNK_BYTES_USED,
	COUNTER_SLOTS_ALLOCATED,
	COUNTER_CHUNK_BYTES_ALLOCATED,
	COUNTER_COLLECTIONS,
	COUNTER_SLOTS_PEAK,
	COUNTER_CHUNK_BYTES_PEAK,
	COUNTER_SLOTS_CAPACITY,
	COUNTER_CHUNK_BYTES_CAPACITY,
	COUNTER_STACK_PEAK,
	COUNTER_STACK_CAPACITY,
	COUNTER_NATIVE_STACK_PEAK,
	COUNTER_NATIVE_HEAP_USED,
	COUNTER_FRAMES_RECEIVED,
	COUNTER_FRAMES_SENT,
	COUNTER_DATAGRAMS_RECEIVED,
	COUNTER_DATAGRAMS_SENT,
	COUNTER_DATAGRAMS_DROPPED_RECEIVING,
	COUNTER_DATAGRAMS_DROPPED_SENDING,
	COUNTER_HEAP_FREE_MIN,
	COUNTER_RESET_REASON,
	COUNTER_COLLECTION_MICROSECONDS,
	COUNTER_TRANSLATED_FUNCTIONS,
	COUNTER_COUNT
};
double engineCounter(unsigned counter);

/*
 * Builds the machine and calls the default export of the module "main". It uses the read-only heap at `image` (see
 * preload.c), or keeps everything in memory if `image` is NULL. An exception restarts the board.
 */
void engineStart(const void* image);

/* Calls the turn function. Returns the microseconds after which it must be called again at the latest. */
uint64_t engineTurn(void);

/* True once a turn function has been set. */
int engineHasTurn(void);

/* Builds the read-only heap from `arena` on, `bytes` at most. Returns its size in bytes. */
unsigned enginePreload(void* arena, unsigned bytes);

/* Prints the stack of the running JavaScript, a line for each frame. */
void enginePrintStack(void);

/* The pools, their sizes and the size of the engine's stack: pools.c, set when the image is built. */
typedef struct {
	unsigned slotCount;
	unsigned chunkBytes;
	unsigned stackCount;
	unsigned keyCount;
} EnginePools;
extern const EnginePools enginePools;
extern unsigned char engineSlotPool[];
extern unsigned char engineChunkPool[];

#endif
