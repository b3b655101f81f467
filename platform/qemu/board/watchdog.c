/*
 * The CMSDK watchdog, which the event loop feeds once a turn. Each expiry is a non-maskable interrupt. The third one
 * without a feed restarts the board, 4 to 6 seconds after it got stuck.
 *
 * The first two are ignored, because the host may stop the emulator for a while. It then wakes up with an expired
 * watchdog, although the board itself was not stuck. The chip's own reset would not wait, so it is not used.
 */
#include "registers.h"

#include "board.h"

#include <stdio.h>

enum { LOAD = 0x000, CONTROL = 0x008, CLEAR = 0x00c, LOCK = 0xc00 };
enum { PERIOD_TICKS = 2 * 1000000 * (int)TICKS_PER_MICROSECOND };

enum { EXPIRIES_MAX = 3 };

static volatile unsigned expiries;

/* The last word of RAM is in no section, so it outlives a restart. It has the reason of the next one (core/text/resets.ts). */
enum { NEXT_RESET = 0x203ffffc, POWER_ON = 1, SOFTWARE = 3, STUCK = 7 };
static unsigned resetReason;

unsigned boardResetReason(void) { return resetReason ? resetReason : POWER_ON; }

void watchdogInitialize(void)
{
	resetReason = REGISTER(NEXT_RESET);
	REGISTER(NEXT_RESET) = SOFTWARE;
	REGISTER(WATCHDOG + LOCK) = 0x1acce551;
	REGISTER(WATCHDOG + LOAD) = PERIOD_TICKS;
	REGISTER(WATCHDOG + CONTROL) = 1;
}

void boardStopWatchdog(void) { REGISTER(WATCHDOG + CONTROL) = 0; }

void boardSleep(uint64_t microseconds)
{
	boardStopWatchdog();
	clockStallUntil(boardMicroseconds() + microseconds);
	REGISTER(NEXT_RESET) = RESET_DEEP_SLEEP;
	boardRestart();
}

void watchdogFeed(void)
{
	expiries = 0;
	REGISTER(WATCHDOG + CLEAR) = 1;
}

void watchdogRestart(void)
{
	REGISTER(NEXT_RESET) = STUCK;
	boardRestart();
}

__attribute__((used)) static void expired(const uint32_t* stacked)
{
	REGISTER(WATCHDOG + CLEAR) = 1;
	if (++expiries < EXPIRIES_MAX) return;
	char line[64];
	snprintf(line, sizeof line, "watchdog: stuck at pc %08lx\n", (unsigned long)stacked[6]);
	boardPrint(line);
	watchdogRestart();
}

__attribute__((naked)) void watchdogInterrupt(void)
{
	__asm volatile("mrs r0, msp\n b expired");
}
