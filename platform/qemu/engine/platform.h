/*
 * The engine's platform header for the board, the host program and the compiler. -DXSPLATFORM selects it. All three must
 * have the same size of identifiers (16 bits) and the same strings (CESU-8).
 */
#ifndef BALSA_PLATFORM_H
#define BALSA_PLATFORM_H

#include <ctype.h>
#include <errno.h>
#include <float.h>
#include <limits.h>
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#undef mxLittleEndian
#define mxLittleEndian 1
#undef mx32bitID
#define mxMisalignedSettersCrash 1
#define mxUseDefaultSharedChunks 1
#define XS_FUNCTION_NORETURN __attribute__((noreturn))
#define mxExport extern
#define mxImport extern

#if defined(__linux__)
#undef mxLinux
#define mxLinux 1
#include <arpa/inet.h>
#include <pthread.h>
#include <unistd.h>
#elif defined(__APPLE__)
#include <arpa/inet.h>
#define C_PATH_MAX PATH_MAX
#else
#define htonl(x) __builtin_bswap32(x)
#define ntohl(x) __builtin_bswap32(x)
#define htons(x) __builtin_bswap16(x)
#define ntohs(x) __builtin_bswap16(x)
#define C_PATH_MAX 128
#endif

#if defined(__ARM_FP) && !defined(__linux__) && !defined(__APPLE__)
/*
 * The library's longjmp does not restore these registers, which a function must keep for its caller. So each function that
 * calls setjmp saves them itself.
 */
#undef setjmp
#define setjmp(BUFFER) \
	({ \
		__asm__ volatile("" ::: "d8", "d9", "d10", "d11", "d12", "d13", "d14", "d15"); \
		setjmp(BUFFER); \
	})
#endif

#if defined(__XTENSA__)
/* The processor traps on an unaligned access, which the engine would make in bytecode and in a DataView. */
#define mxUnalignedAccess 0
#define c_read32(POINTER) (((const struct __attribute__((packed, may_alias)) { uint32_t word; }*)(POINTER))->word)
#endif

#if defined(BALSA_PRELOAD)
/* While the read-only heap is built, all memory that the engine allocates must become a part of it. */
extern void* engineAllocate(size_t bytes);
extern void* engineAllocateCleared(size_t count, size_t bytes);
extern void* engineReallocate(void* block, size_t bytes);
extern void engineFree(void* block);
#define c_malloc engineAllocate
#define c_calloc engineAllocateCleared
#define c_realloc engineReallocate
#define c_free engineFree
#define c_malloc_uint32 engineAllocate
#define c_free_uint32 engineFree
#endif

#define mxMachinePlatform \
	int promiseJobs; \
	void* host; \
	void* waiterCondition; \
	void* waiterData; \
	void* waiterLink;

#endif
