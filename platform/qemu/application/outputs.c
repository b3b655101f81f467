/* The outputs of jobs on the emulated board. A level is a line on the console, and the second timer keeps the deadlines. */
#include "../engine/internal.h"

#include "../../native/outputs.h"
#include "../board/board.h"
#include "../board/registers.h"

#include <stdio.h>

enum { TIMER_CONTROL = 0x00, TIMER_RELOAD = 0x08, TIMER_CLEAR = 0x0c };
enum { STALL_MS = 200 };

/* host/emulator/application-lines.ts reads these lines. */
static void tell(unsigned pin, const char* verb, bool level)
{
	char line[32];
	/* The interrupt may come in the middle of another line. */
	bool isInterrupt = REGISTER(NVIC_ACTIVE) & 1u << TIMER1_INTERRUPT;
	snprintf(line, sizeof line, "%spin %u %s %d\n", isInterrupt ? "\n" : "", pin, verb, level);
	boardPrint(line);
}

/* By pin: true while it is driven high. A chip's GPIO outlives a restart, and so does the end of RAM, which is in no section. */
#define PADS ((volatile bool*)0x203ff100)

/* test/boards/hardware.test.ts plants a fault by emptying such a function in the image, so it must not be inlined. */
#define WHOLE static __attribute__((noipa))

WHOLE void releasePins(void)
{
	for (unsigned pin = 0; pin < OUTPUT_PINS; pin++) PADS[pin] = false;
}

/* Each boot releases the pins. This board runs no constructors, so their first use does it. */
static volatile bool* pads(void)
{
	static bool isReleased;
	if (!isReleased) releasePins();
	isReleased = true;
	return PADS;
}

WHOLE void startOutputTimer(void)
{
	if (REGISTER(TIMER1 + TIMER_CONTROL) != 0) return;
	REGISTER(TIMER1 + TIMER_RELOAD) = OUTPUT_PERIOD_MICROSECONDS * TICKS_PER_MICROSECOND;
	REGISTER(TIMER1 + TIMER_CONTROL) = 9; /* enable, with its interrupt */
	REGISTER(NVIC_ENABLE) = 1u << TIMER1_INTERRUPT;
}

static void setLevel(unsigned pin, bool level)
{
	pads()[pin] = level;
	tell(pin, "is", level);
}

static unsigned pinOf(txMachine* the) { return fxToUnsigned(the, mxArgv(0)) % OUTPUT_PINS; }

void outputsInterrupt(void)
{
	static uint64_t lastMs;
	uint64_t nowMs = boardMicroseconds() / 1000;
	REGISTER(TIMER1 + TIMER_CLEAR) = 1;
	/* If even this timer is late, the host has stopped the emulator, and the program has had no time to call `onStop`. */
	if (outputs.restartMs != 0 && lastMs != 0 && nowMs > lastMs + STALL_MS) outputs.restartMs += nowMs - lastMs;
	lastMs = nowMs;
	if (!outputsExpire(nowMs)) return;
	boardPrint("\nwatchdog: the program has hung beyond its lease\n");
	watchdogRestart();
}

void application_outputOpen(txMachine* the)
{
	unsigned pin = pinOf(the);
	bool offLevel = fxToBoolean(the, mxArgv(1));
	uint32_t mask = interruptsMask();
	tell(pin, "rests at", offLevel);
	outputOpen(pin, offLevel);
	interruptsRestore(mask);
	startOutputTimer();
}

void application_outputDrive(txMachine* the)
{
	unsigned pin = pinOf(the);
	uint64_t untilMs = (uint64_t)fxToNumber(the, mxArgv(1));
	uint32_t mask = interruptsMask();
	bool isInTime = outputDrive(pin, untilMs, boardMicroseconds() / 1000);
	interruptsRestore(mask);
	fxBoolean(the, mxResult, isInTime);
}

void application_outputsRestartAt(txMachine* the)
{
	uint64_t restartMs = (uint64_t)fxToNumber(the, mxArgv(0));
	uint32_t mask = interruptsMask();
	outputs.restartMs = restartMs;
	interruptsRestore(mask);
	startOutputTimer();
}

void application_outputLevel(txMachine* the)
{
	fxInteger(the, mxResult, pads()[pinOf(the)]);
}
