/* Functions that the files in this folder share, beside those of the engine's own sources. */
#ifndef BALSA_INTERNAL_H
#define BALSA_INTERNAL_H

#include "xsAll.h"
#include "xsScript.h"

#include "engine.h"
#include "image.h"

/* The running machine, or NULL. */
extern txMachine* engineMachine;

/* Counts of garbage collections and allocations since boot, see memory.c. */
typedef struct {
	uint64_t microseconds;
	double slotsAllocated;
	double chunkBytesAllocated;
	txSize slotsAfter;
	txSize chunkBytesAfter;
	txSize slotsPeak;
	txSize chunkBytesPeak;
	txSize liveBytesPeak;
	unsigned collections;
} EngineCollections;
extern EngineCollections engineCollections;

/* True while the read-only heap is being built. */
int engineIsPreloading(void);
txSlot* enginePreloadSlots(txSize count);
void engineColor(txMachine* the);
void engineTakeFirstAlias(txMachine* the);
/* Loads the module "main" with its imports, and calls its default export if `call` is set. */
void engineRunMain(txMachine* the, int call);
/* Prints the exception that was just caught, with its stack. */
void enginePrintException(txMachine* the);
void engineRunJobs(txMachine* the);
/* Ends after a fatal error: restarts the board, or fails the build while the read-only heap is made. */
__attribute__((noreturn)) void engineStop(void);

#endif
