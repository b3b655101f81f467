/* Time: the FPGA's 1 MHz counter, and a one-shot timer that ends a sleep. */
#include "registers.h"

#include "board.h"

enum { TIMER_CONTROL = 0x00, TIMER_VALUE = 0x04, TIMER_RELOAD = 0x08, TIMER_CLEAR = 0x0c };
enum { COUNTER = 0x18, PRESCALE = 0x1c };
enum { SLEEP_MICROSECONDS_MAX = 100000000 };

void clockInitialize(void)
{
	REGISTER(FPGAIO + PRESCALE) = TICKS_PER_MICROSECOND - 1;
	REGISTER(NVIC_ENABLE) = 1u << TIMER0_INTERRUPT;
}

/* The counter wraps after 71 minutes; the event loop reads it at least once a minute. Interrupts read it too. */
uint64_t boardMicroseconds(void)
{
	static uint32_t wraps, last;
	uint32_t mask = interruptsMask();
	uint32_t now = REGISTER(FPGAIO + COUNTER);
	if (now < last) wraps++;
	last = now;
	uint64_t microseconds = (uint64_t)wraps << 32 | now;
	interruptsRestore(mask);
	return microseconds;
}

void clockSleep(uint64_t microseconds)
{
	if (microseconds == 0) return;
	uint32_t ticks =
		(uint32_t)(microseconds < SLEEP_MICROSECONDS_MAX ? microseconds : SLEEP_MICROSECONDS_MAX) * TICKS_PER_MICROSECOND;
	REGISTER(TIMER0 + TIMER_CONTROL) = 0;
	REGISTER(TIMER0 + TIMER_CLEAR) = 1;
	REGISTER(TIMER0 + TIMER_RELOAD) = ticks;
	REGISTER(TIMER0 + TIMER_VALUE) = ticks;
	REGISTER(TIMER0 + TIMER_CONTROL) = 9; /* enable, with its interrupt */
	__asm volatile("dsb; wfi; isb" ::: "memory");
}

/*
 * The processor sleeps and does not spin, because several boards share the host's processors. A pending interrupt ends a
 * sleep even when it is masked, so only the timer's stays enabled, and is taken back after each sleep.
 */
void clockStall(uint32_t microseconds)
{
	uint32_t mask = interruptsMask(), enabled = REGISTER(NVIC_ENABLE), start = REGISTER(FPGAIO + COUNTER), passed;
	REGISTER(NVIC_DISABLE) = enabled & ~(1u << TIMER0_INTERRUPT);
	while ((passed = REGISTER(FPGAIO + COUNTER) - start) < microseconds) {
		clockSleep(microseconds - passed);
		clockInterrupt();
		REGISTER(NVIC_CLEAR_PENDING) = 1u << TIMER0_INTERRUPT;
	}
	REGISTER(NVIC_ENABLE) = enabled;
	interruptsRestore(mask);
}

void clockInterrupt(void)
{
	REGISTER(TIMER0 + TIMER_CLEAR) = 1;
	REGISTER(TIMER0 + TIMER_CONTROL) = 0;
}
