/* The firmware's timers. As in the SDK they are in C, because the event loop looks at them in each turn. */
#include "../../native/inline-xsmc.h"

#include "../board/board.h"

#include <stdbool.h>

/* The firmware has about ten at most. A program's timers are not among them. */
enum { TIMERS_MAX = 24 };

typedef struct {
	xsSlot callback;
	uint64_t dueMs;
	/* 0 for a timer that ends with its next call. */
	uint32_t repeatMs;
	bool isSet, isFiring;
} Timer;

/* A timer's index is its name in JavaScript. */
static Timer timers[TIMERS_MAX];
/* The timers that are set, the oldest first. */
static Timer* order[TIMERS_MAX];
static int count;

static uint64_t nowMs(void) { return boardMicroseconds() / 1000; }

static void schedule(xsMachine* the, Timer* timer)
{
	int32_t delayMs = xsmcArgc > 1 ? xsmcToInteger(xsArg(1)) : 0;
	timer->dueMs = nowMs() + (uint32_t)(delayMs > 0 ? delayMs : 0);
	timer->repeatMs = xsmcArgc > 2 ? (uint32_t)xsmcToInteger(xsArg(2)) : 0;
}

void device_timerSet(xsMachine* the)
{
	if (count == TIMERS_MAX) xsUnknownError("too many timers");
	Timer* timer = timers;
	while (timer->isSet) timer++;
	*timer = (Timer){ .callback = xsArg(0), .isSet = true };
	xsRemember(timer->callback);
	order[count++] = timer;
	schedule(the, timer);
	xsmcSetInteger(xsResult, (int32_t)(timer - timers));
}

void device_timerSchedule(xsMachine* the)
{
	uint32_t index = (uint32_t)xsmcToInteger(xsArg(0));
	if (index >= TIMERS_MAX || !timers[index].isSet) xsUnknownError("the timer has ended");
	schedule(the, &timers[index]);
}

static void end(xsMachine* the, int place)
{
	order[place]->isSet = false;
	xsForget(order[place]->callback);
	for (count--; place < count; place++) order[place] = order[place + 1];
}

void device_fireTimers(xsMachine* the)
{
	uint64_t startMs = nowMs();
	xsmcVars(1);
	for (int place = 0; place < count; place++) order[place]->isFiring = order[place]->dueMs <= startMs;
	for (int place = 0; place < count; place++) {
		Timer* timer = order[place];
		if (!timer->isFiring) continue;
		timer->dueMs += timer->repeatMs;
		xsVar(0) = timer->callback;
		if (timer->repeatMs == 0) end(the, place--);
		xsCallFunction0(xsVar(0), xsUndefined);
	}
}

void device_timersIdleMs(xsMachine* the)
{
	uint64_t now = nowMs(), dueMs = now + INT32_MAX;
	for (int place = 0; place < count; place++)
		if (order[place]->dueMs < dueMs) dueMs = order[place]->dueMs;
	xsmcSetInteger(xsResult, dueMs > now ? (int32_t)(dueMs - now) : 0);
}
