/* Arm MPS2+ with application note 500 (QEMU's mps2-an500): Cortex-M7, LAN9118, 16 MiB PSRAM. */
#ifndef BALSA_REGISTERS_H
#define BALSA_REGISTERS_H

#include <stdint.h>

#define REGISTER(address) (*(volatile uint32_t*)(uintptr_t)(address))

#define CODE_BASE 0x00000000u
#define CODE_BYTES 0x00400000u
#define TIMER0 0x40000000u
#define TIMER1 0x40001000u
#define DUAL_TIMER 0x40002000u
#define UART0 0x40004000u
#define UART1 0x40005000u
#define WATCHDOG 0x40008000u
#define FPGAIO 0x40028000u
#define PSRAM 0x60000000u
#define PSRAM_BYTES 0x01000000u
#define LAN9118 0xa0000000u

#define NVIC_ENABLE 0xe000e100u
#define NVIC_DISABLE 0xe000e180u
#define NVIC_CLEAR_PENDING 0xe000e280u
#define NVIC_ACTIVE 0xe000e300u
#define SCB_AIRCR 0xe000ed0cu
#define SCB_SHCSR 0xe000ed24u
#define SCB_CFSR 0xe000ed28u
#define SCB_HFSR 0xe000ed2cu
#define SCB_MMFAR 0xe000ed34u
#define SCB_BFAR 0xe000ed38u
#define SCB_CPACR 0xe000ed88u
#define MPU_CTRL 0xe000ed94u
#define MPU_RNR 0xe000ed98u
#define MPU_RBAR 0xe000ed9cu
#define MPU_RASR 0xe000eda0u

#define UART1_RECEIVE_INTERRUPT 2
#define TIMER0_INTERRUPT 8
#define TIMER1_INTERRUPT 9
#define DUAL_TIMER_INTERRUPT 10
#define LAN9118_INTERRUPT 13
#define TICKS_PER_MICROSECOND 25u

/* The registers of a UART (CMSDK), and the bits of its state. */
enum { UART_DATA = 0x00, UART_STATE = 0x04, UART_CONTROL = 0x08, UART_INTERRUPTS = 0x0c, UART_DIVISOR = 0x10 };
enum { UART_SENDS = 1, UART_HAS_BYTE = 2 };

/* Masks interrupts. Returns the value to pass to interruptsRestore. */
static inline uint32_t interruptsMask(void)
{
	uint32_t before;
	__asm volatile("mrs %0, primask; cpsid i" : "=r"(before)::"memory");
	return before;
}
static inline void interruptsRestore(uint32_t before) { __asm volatile("msr primask, %0" ::"r"(before) : "memory"); }

/* Internal parts of the board, not for the engine. */
void consoleInitialize(void);
/* Gives `put` each byte of a text of the engine, as UTF-8. */
void consoleEncode(const char* text, void (*put)(unsigned byte));
/* Prints one byte on the console. */
void consolePut(unsigned byte);
void clockInitialize(void);
/* Waits for an interrupt, at most so long; it may return earlier. Interrupts must be masked. */
void clockSleep(uint64_t microseconds);
/* Stops the program until boardMicroseconds reaches `due`, with interrupts masked. */
void clockStallUntil(uint64_t due);
void clockInterrupt(void);
void watchdogInitialize(void);
void watchdogFeed(void);
void protectCode(void);
/* Semihosting, for building an image and for ending the emulator. */
int semihost(int operation, void* arguments);

void networkInitialize(void);
/* Moves received frames to the socket's queues, and runs ARP's timers. */
void networkPoll(void);
/* True if a datagram waits. */
int datagramsWait(void);
/* Call it before a sleep, with interrupts masked. Returns true if a frame has come in, so that the board must not sleep. */
int networkPrepareSleep(void);
/* Milliseconds until ARP's timers need networkPoll. */
uint32_t networkSleepMilliseconds(void);
void networkInterrupt(void);

/* Only a firmware with a Wi-Fi station replaces these two. The first returns true if the frame was one for the radio. */
int radioTakes(const uint8_t* frame, uint32_t bytes);
/* True if the radio needs a turn of the script. */
int radioWaits(void);

#endif
