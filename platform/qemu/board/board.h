/*
 * The functions that the board's drivers offer to the engine and to each other. A bare machine has drivers of its own
 * (../bare). Numbers have the units in their names.
 */
#ifndef BALSA_BOARD_H
#define BALSA_BOARD_H

#include <stddef.h>
#include <stdint.h>

/* Prints on the console. The text is CESU-8, as in the engine, and is printed as UTF-8. */
void boardPrint(const char* text);
/* Ends the emulator (or the program) with an exit code. */
__attribute__((noreturn)) void boardExit(int code);
/* Resets the chip. Flash stays, and memory is lost. */
__attribute__((noreturn)) void boardRestart(void);

/* Stops the watchdog until the next restart, for programs without turns. */
void boardStopWatchdog(void);
/* Restarts a board that hangs. */
void watchdogRestart(void);

/* Time since boot; monotonic, and never wraps. */
uint64_t boardMicroseconds(void);
/* Not for long-lived secrets, because the seed is in the flash image: see entropy.c. */
uint32_t boardRandom32(void);

/* Most bytes of the machine stack in use since boot; 0 when that is not known. */
unsigned boardStackPeak(void);
/* Bytes taken from the C heap. */
unsigned boardHeapUsed(void);
/* Why the board started, a number of core/text/resets.ts. */
unsigned boardResetReason(void);
enum { RESET_DEEP_SLEEP = 8 };
/* Stands still for this time, and then restarts with that reason. */
__attribute__((noreturn)) void boardSleep(uint64_t microseconds);

/* Flash with the rules of NOR. Each function returns NULL, or a text that says why it did nothing. */
enum { FLASH_SECTOR_BYTES = 4096, FLASH_PAGE_BYTES = 256 };
uint32_t flashBytes(void);
const char* flashRead(double offset, uint8_t* target, uint32_t length);
const char* flashProgram(double offset, const uint8_t* source, uint32_t length);
const char* flashErase(double offset);
/* Sets how long a page program and a sector erase take from now on; 0 is no time. */
void flashSetTimes(uint32_t pageMicroseconds, uint32_t eraseMilliseconds);

/* One UDP socket with bounded queues. */
enum { REFUSAL_REASONS = 15 };
typedef struct {
	uint32_t framesReceived;
	uint32_t framesSent;
	uint32_t datagramsReceived;
	uint32_t datagramsSent;
	uint32_t droppedReceiving;
	uint32_t droppedSending;
	/* Refused datagrams, by a reason of core/wire/drops.ts as a positive number. */
	uint32_t refused[REFUSAL_REASONS];
} NetworkCounters;
extern NetworkCounters networkCounters;
/* Atomic, because both the loop and the controller's interrupt count. */
static inline void countDrop(uint32_t* counter) { __atomic_fetch_add(counter, 1, __ATOMIC_RELAXED); }
enum { DATAGRAM_BYTES_MAX = 1472 };
/* Returns 0, or -1 if the port cannot be bound. */
int datagramOpen(uint16_t port);
/* Sets the gate's heads and seeds (platform/native/gate.h). Returns 0 if there is no room for the heads. */
int datagramHear(const uint8_t* heads, uint32_t bytes, uint32_t seed, uint32_t memberSeed);
/* Called in the interrupt. Returns 0, and counts, if the frame holds a datagram that the node would drop. */
int datagramIsWanted(const uint8_t* frame, uint32_t bytes);
/* Returns the datagram's length, or 0 if there is none. Empty ones and those longer than `bytes` are dropped. */
uint32_t datagramReceive(uint8_t* target, uint32_t bytes, uint32_t* address, uint16_t* port);
/* Charges the source of the last datagram (platform/native/throttle.h). */
void datagramUnproven(void);
void datagramSend(uint32_t address, uint16_t port, const uint8_t* source, uint32_t length);
/* The board's own IPv4 address, most significant byte first. */
uint32_t networkAddress(void);

#endif
