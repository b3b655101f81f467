/*
 * The engine's memory: fixed pools that never grow. The build sets their sizes (host/build/toolchain/memory.ts), and
 * checks that they fit an ESP32.
 */
#include "engine.h"

#if UINTPTR_MAX > 0xffffffffu
enum { SLOT_BYTES = 32 };
#else
enum { SLOT_BYTES = 16 };
#endif

/* The linker script puts this section into external RAM. Its name begins with .bss, so it takes no room in the image. */
#if defined(BALSA_POOLS_EXTERNAL)
#define POOL __attribute__((aligned(16), section(".bss.external")))
#else
#define POOL __attribute__((aligned(16)))
#endif

const EnginePools enginePools = { BALSA_SLOT_COUNT, BALSA_CHUNK_BYTES, BALSA_STACK_COUNT, BALSA_KEY_COUNT };
unsigned char engineSlotPool[(BALSA_SLOT_COUNT + BALSA_STACK_COUNT) * SLOT_BYTES] POOL;
unsigned char engineChunkPool[BALSA_CHUNK_BYTES] POOL;
