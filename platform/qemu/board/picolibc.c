/* What picolibc needs, on a computer that has no newlib. It calls the functions of start.c by their names in POSIX. */
#include "board.h"

#include <stddef.h>
#include <stdio.h>
#include <sys/time.h>

extern void* _sbrk(int bytes);
extern int _gettimeofday(struct timeval* time, void* zone);

void* sbrk(ptrdiff_t bytes) { return _sbrk(bytes); }

int gettimeofday(struct timeval* time, void* zone) { return _gettimeofday(time, zone); }

void abort(void) { boardRestart(); }

static int discard(char character, FILE* file)
{
	(void)file;
	return (unsigned char)character;
}

static FILE nowhere = FDEV_SETUP_STREAM(discard, NULL, NULL, _FDEV_SETUP_WRITE);
FILE* const stdout = &nowhere;
FILE* const stderr = &nowhere;

/* `errno` is thread-local. Arm's ABI has such data 8 bytes after this pointer, and lets this function change only r0. */
__attribute__((naked)) void* __aeabi_read_tp(void)
{
	__asm volatile("ldr r0, =threadData - 8\n bx lr\n .ltorg");
}
