/* The board's engine and bytecode as a program of the host, for tests in XS. */
#include "../bare/bare.h"
#include "../engine/engine.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>

void boardPrint(const char* text)
{
	fputs(text, stdout);
	fflush(stdout);
}

void boardExit(int code) { exit(code); }

uint64_t boardMicroseconds(void)
{
	struct timespec now;
	clock_gettime(CLOCK_MONOTONIC, &now);
	return (uint64_t)now.tv_sec * 1000000 + (uint64_t)now.tv_nsec / 1000;
}

uint32_t boardRandom32(void)
{
	uint32_t value = 0;
	if (getrandom(&value, sizeof value, 0) != sizeof value) abort();
	return value;
}

unsigned boardStackPeak(void) { return 0; }

/* The engine's limit for the machine stack: one megabyte below the current frame. */
char* fxCStackLimit(void) { return (char*)__builtin_frame_address(0) - (1 << 20); }

int main(void)
{
	static uint8_t flash[1 << 20];
	flashUse(memset(flash, 0xff, sizeof flash), sizeof flash);
	engineStart(NULL);
	while (engineHasTurn()) {
		uint64_t microseconds = engineTurn();
		struct timespec wait = { (time_t)(microseconds / 1000000), (long)(microseconds % 1000000) * 1000 };
		nanosleep(&wait, NULL);
	}
	return 0;
}
