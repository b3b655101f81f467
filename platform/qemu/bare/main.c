/* The main program of an emulated processor without devices, and the functions that picolibc needs. */
#include "bare.h"

#include "../board/control.h"
#include "../engine/engine.h"

#include <stdio.h>
#include <sys/time.h>

extern unsigned char preloadStart[], preloadEnd[], externalStart[], externalEnd[];
extern uint32_t stackBottom[], stackTop[];
extern const void* enginePreloaded(const void* arena);

static const uint32_t PAINT = 0xa5a5a5a5;

unsigned boardStackPeak(void)
{
	const uint32_t* word = stackBottom;
	while (*word == PAINT) word++;
	return (unsigned)((const char*)stackTop - (const char*)word);
}

/* The engine checks the machine stack against this. */
char* fxCStackLimit(void) { return (char*)stackBottom + 1024; }

/* Marsaglia's xorshift. Every run gets the same numbers, so that it counts the same instructions. */
uint32_t boardRandom32(void)
{
	static uint32_t state = 2463534242u;
	state ^= state << 13;
	state ^= state >> 17;
	return state ^= state << 5;
}

int gettimeofday(struct timeval* time, void* zone)
{
	(void)zone;
	uint64_t now = boardMicroseconds();
	time->tv_sec = (time_t)(now / 1000000);
	time->tv_usec = (suseconds_t)(now % 1000000);
	return 0;
}

static int put(char character, FILE* file)
{
	(void)file;
	boardPrint((char[]) { character, 0 });
	return 0;
}

static FILE console = FDEV_SETUP_STREAM(put, NULL, NULL, _FDEV_SETUP_WRITE);
FILE* const stdout = &console;

void _exit(int code) { boardExit(code); }

void bareMain(void)
{
	for (volatile uint32_t* word = stackBottom; (char*)word < (char*)__builtin_frame_address(0) - 256; word++) *word = PAINT;
	const void* preload = enginePreloaded(preloadStart);
	if (!preload && BALSA_PRELOAD_MODULES) {
		uint32_t bytes = enginePreload(preloadStart, (unsigned)(preloadEnd - preloadStart));
		boardExit(bareWriteFile("preload.bin", preloadStart, bytes) ? 0 : 1);
	}
	bareProtectCode();
	/* The emulator has loaded the flash file of a board there, if it got one. A size of 0 means 1 MiB. */
	uint32_t partitionBytes = ((const Control*)(void*)externalEnd)->partitionBytes;
	flashUse(externalStart, partitionBytes ? partitionBytes : 1 << 20);
	engineStart(preload);
	/* Time passes only while instructions run, so there is nothing to wait for. */
	while (engineHasTurn()) engineTurn();
	boardExit(0);
}
