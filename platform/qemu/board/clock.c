/* Time: the FPGA's 1 MHz counter, an alarm that ends a sleep, and a timer that ends a stall. */
#include "registers.h"

#include "board.h"

enum { TIMER_CONTROL = 0x00, TIMER_VALUE = 0x04, TIMER_CLEAR = 0x0c };
enum { ALARM_LOAD = 0x00, ALARM_CONTROL = 0x08, ALARM_CLEAR = 0x0c };
/* The mode: with an interrupt, 32 bits, once. */
enum { ALARM_MODE = 0x23, ALARM_ENABLE = 0x80 };
enum { COUNTER = 0x18, PRESCALE = 0x1c };
enum { SLEEP_MICROSECONDS_MAX = 100000000 };

/* When the alarm rings; UINT64_MAX if it is not set. */
static volatile uint64_t alarmMicroseconds = UINT64_MAX;

void clockInitialize(void)
{
	REGISTER(FPGAIO + PRESCALE) = TICKS_PER_MICROSECOND - 1;
	REGISTER(DUAL_TIMER + ALARM_CONTROL) = ALARM_MODE;
	REGISTER(NVIC_ENABLE) = 1u << DUAL_TIMER_INTERRUPT;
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

static uint32_t ticksOf(uint64_t microseconds)
{
	return (uint32_t)(microseconds < SLEEP_MICROSECONDS_MAX ? microseconds : SLEEP_MICROSECONDS_MAX) * TICKS_PER_MICROSECOND;
}

/*
 * A node's deadline moves with each datagram, and to set a timer wakes another thread of the emulator. So the alarm only
 * moves to an earlier time.
 */
void clockSleep(uint64_t microseconds)
{
	if (microseconds == 0) return;
	uint64_t due = boardMicroseconds() + microseconds;
	if (due < alarmMicroseconds) {
		alarmMicroseconds = due;
		REGISTER(DUAL_TIMER + ALARM_LOAD) = ticksOf(microseconds);
		REGISTER(DUAL_TIMER + ALARM_CONTROL) = ALARM_MODE | ALARM_ENABLE;
	}
	__asm volatile("dsb; wfi; isb" ::: "memory");
}

void clockInterrupt(void)
{
	REGISTER(DUAL_TIMER + ALARM_CLEAR) = 1;
	alarmMicroseconds = UINT64_MAX;
}

/*
 * The processor sleeps and does not spin, because several boards share the host's processors. A pending interrupt ends a
 * sleep even when it is masked, so only the timer's is enabled meanwhile, and is taken back after each sleep.
 */
void clockStallUntil(uint64_t due)
{
	uint32_t mask = interruptsMask(), enabled = REGISTER(NVIC_ENABLE);
	REGISTER(NVIC_DISABLE) = enabled;
	REGISTER(NVIC_ENABLE) = 1u << TIMER0_INTERRUPT;
	for (uint64_t now; (now = boardMicroseconds()) < due;) {
		/* Without a value to reload, the timer runs once. */
		REGISTER(TIMER0 + TIMER_VALUE) = ticksOf(due - now);
		REGISTER(TIMER0 + TIMER_CONTROL) = 9; /* enable, with its interrupt */
		__asm volatile("dsb; wfi; isb" ::: "memory");
		REGISTER(TIMER0 + TIMER_CONTROL) = 0;
		REGISTER(TIMER0 + TIMER_CLEAR) = 1;
		REGISTER(NVIC_CLEAR_PENDING) = 1u << TIMER0_INTERRUPT;
	}
	REGISTER(NVIC_DISABLE) = 1u << TIMER0_INTERRUPT;
	REGISTER(NVIC_ENABLE) = enabled;
	interruptsRestore(mask);
}
