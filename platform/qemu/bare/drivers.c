/* The drivers of a machine without devices: flash in memory with the rules of NOR, no network, no watchdog. */
#include "bare.h"

#include <string.h>

NetworkCounters networkCounters;
static uint8_t* flash;
static uint32_t partitionBytes;

void flashUse(uint8_t* memory, uint32_t bytes) { flash = memory, partitionBytes = bytes; }

void boardRestart(void) { boardExit(EXIT_RESTARTED); }
void boardStopWatchdog(void) {}
unsigned boardHeapUsed(void) { return 0; }
unsigned boardResetReason(void) { return 0; }

uint32_t flashBytes(void) { return partitionBytes; }
void flashSetTimes(uint32_t page, uint32_t erase)
{
	(void)page;
	(void)erase;
}
static const char* check(double offset, uint32_t length)
{
	if (!(offset >= 0 && offset + length <= partitionBytes)) return "flash: outside the partition";
	return offset == (double)(uint32_t)offset ? NULL : "flash: offset is not an integer";
}
const char* flashRead(double offset, uint8_t* target, uint32_t length)
{
	const char* refusal = check(offset, length);
	if (!refusal) memcpy(target, flash + (uint32_t)offset, length);
	return refusal;
}
const char* flashProgram(double offset, const uint8_t* source, uint32_t length)
{
	const char* refusal = check(offset, length);
	if (refusal) return refusal;
	uint8_t* target = flash + (uint32_t)offset;
	for (uint32_t i = 0; i < length; i++)
		if (source[i] & ~target[i]) return "flash: a program cannot raise a bit";
	memcpy(target, source, length);
	return NULL;
}
const char* flashErase(double offset)
{
	const char* refusal = check(offset, FLASH_SECTOR_BYTES);
	if (refusal) return refusal;
	if ((uint32_t)offset % FLASH_SECTOR_BYTES) return "flash: not the start of a sector";
	memset(flash + (uint32_t)offset, 0xff, FLASH_SECTOR_BYTES);
	return NULL;
}

int datagramOpen(uint16_t port)
{
	(void)port;
	return 0;
}
int datagramHear(const uint8_t* heads, uint32_t bytes, uint32_t seed, uint32_t memberSeed)
{
	(void)heads;
	(void)bytes;
	(void)seed;
	(void)memberSeed;
	return 1;
}
uint32_t datagramReceive(uint8_t* target, uint32_t bytes, uint32_t* address, uint16_t* port)
{
	(void)target;
	(void)bytes;
	(void)address;
	(void)port;
	return 0;
}
void datagramUnproven(void) {}
void datagramSend(uint32_t address, uint16_t port, const uint8_t* source, uint32_t length)
{
	(void)address;
	(void)port;
	(void)source;
	(void)length;
	networkCounters.droppedSending++;
}
uint32_t networkAddress(void) { return 0x7f000001; }
