/*
 * NOR flash in the 16 MiB of PSRAM, which are a file of the host: it survives the emulator as flash survives a power cut.
 * A program can only clear bits, and an erase sets all bits of a sector. Bytes change in ascending order, so a killed
 * emulator leaves the same as a power cut. Program and erase take as long as on a real chip, with interrupts masked, as
 * when code runs from the same chip.
 */
#include "registers.h"

#include "board.h"
#include "control.h"
#include "loader.h"

#include <string.h>

enum { DEFAULT_PARTITION_BYTES = 1 << 20, DEFAULT_PAGE_MICROSECONDS = 700, DEFAULT_ERASE_MILLISECONDS = 45 };
enum { ERASE_MILLISECONDS_MAX = 400 };

static volatile uint8_t* const flash = (volatile uint8_t*)(uintptr_t)PSRAM;
static uint32_t pageMicroseconds = DEFAULT_PAGE_MICROSECONDS;
static uint32_t eraseMilliseconds = DEFAULT_ERASE_MILLISECONDS;

/* Returns the host's value if there is one, else the firmware's. */
static uint32_t choose(uint32_t word, uint32_t otherwise) { return word == 0 || word == UINT32_MAX ? otherwise : word; }

uint32_t flashBytes(void)
{
	uint32_t bytes = choose(CONTROL->partitionBytes, DEFAULT_PARTITION_BYTES);
	if (bytes > PSRAM_BYTES - CONTROL_BYTES || bytes % FLASH_SECTOR_BYTES) return DEFAULT_PARTITION_BYTES;
	return bytes;
}

void flashSetTimes(uint32_t page, uint32_t erase)
{
	pageMicroseconds = page;
	eraseMilliseconds = erase;
}

static const char* check(double offset, uint32_t length)
{
	if (!(offset >= 0 && offset + length <= flashBytes())) return "flash: outside the partition";
	if (offset != (double)(uint32_t)offset) return "flash: offset is not an integer";
	return NULL;
}

const char* flashRead(double offset, uint8_t* target, uint32_t length)
{
	const char* refusal = check(offset, length);
	if (refusal) return refusal;
	memcpy(target, (const uint8_t*)flash + (uint32_t)offset, length);
	return NULL;
}

/* Counts down to the torn byte. If this program has it, only some of its bits fall, and the board stands still. */
static void tear(uint32_t at, const uint8_t* source, uint32_t length)
{
	uint32_t number = choose(CONTROL->tornByte, 0);
	if (number == 0) return;
	CONTROL->tornByte = number > length ? number - length : 0;
	if (number > length) return;
	while (--number) flash[at++] = *source++;
	flash[at] &= (uint8_t)(*source | boardRandom32());
	boardPrint("the power fails in the middle of a program\n");
	clockStallUntil(UINT64_MAX);
}

const char* flashProgram(double offset, const uint8_t* source, uint32_t length)
{
	const char* refusal = check(offset, length);
	return refusal ? refusal : chipProgram((uint32_t)offset, source, length);
}

const char* chipProgram(uint32_t at, const uint8_t* source, uint32_t length)
{
	uint32_t end = at + length;
	for (uint32_t i = 0; i < length; i++)
		if (source[i] & ~flash[at + i]) return "flash: a program cannot raise a bit";
	tear(at, source, length);
	/* The host ends each stall late. The pages' times count from one start, so that these delays do not add up. */
	uint64_t due = boardMicroseconds();
	while (at < end) {
		uint32_t pageEnd = (at / FLASH_PAGE_BYTES + 1) * FLASH_PAGE_BYTES;
		for (; at < end && at < pageEnd; at++) flash[at] = *source++;
		due += choose(CONTROL->pageMicroseconds, pageMicroseconds);
		clockStallUntil(due);
	}
	return NULL;
}

const char* flashErase(double offset)
{
	const char* refusal = check(offset, FLASH_SECTOR_BYTES);
	if (refusal) return refusal;
	uint32_t at = (uint32_t)offset;
	if (at % FLASH_SECTOR_BYTES) return "flash: not the start of a sector";
	chipErase(at);
	return NULL;
}

void chipErase(uint32_t at)
{
	for (uint32_t i = 0; i < FLASH_SECTOR_BYTES; i++) flash[at + i] = 0xff;
	uint32_t milliseconds = choose(CONTROL->eraseMilliseconds, eraseMilliseconds);
	if (milliseconds > ERASE_MILLISECONDS_MAX) milliseconds = ERASE_MILLISECONDS_MAX;
	clockStallUntil(boardMicroseconds() + milliseconds * 1000);
	/* A node that formats itself without slices erases all sectors in one turn. */
	watchdogFeed();
}

const void* chipAt(uint32_t at) { return (const uint8_t*)flash + at; }
