/*
 * The settings, in an EEPROM on an I2C bus that the processor drives bit by bit (Arm SBCon). They are keys and texts in
 * turn, each with a zero behind it, and an empty key ends them (host/emulator/settings-file.ts). QEMU writes the EEPROM to
 * its file in one piece when a transfer ends, so a power cut leaves the old settings or the new ones.
 */
#include "../../native/inline-xsmc.h"

#include "../board/registers.h"

#include <stdbool.h>
#include <string.h>

enum { SETTINGS_BYTES = 4096, EEPROM = 0x50 << 1, READING = 1 };
/* QEMU puts a device on one of the two buses of the shields. */
enum { SHIELD_0 = 0x40029000, SHIELD_1 = 0x4002a000 };
enum { SET = 0, CLEAR = 4, CLOCK = 1, DATA = 2 };

static uint32_t bus;
/* The end of RAM is in no section, so it outlives a restart. The zeros behind it end a damaged text too. */
static char* const settings = (char*)0x203fd000;

static void drive(uint32_t line, bool level) { REGISTER(bus + (level ? SET : CLEAR)) = line; }

/* Sends a bit. Returns the level of the line, which the EEPROM may pull down. */
static bool exchangeBit(bool bit)
{
	drive(DATA, bit);
	drive(CLOCK, true);
	bit = REGISTER(bus) & DATA;
	drive(CLOCK, false);
	return bit;
}

static uint8_t exchangeByte(uint8_t byte)
{
	for (int count = 0; count < 8; count++) byte = (uint8_t)(byte << 1 | exchangeBit(byte & 0x80));
	return byte;
}

/* Returns true if the byte was acknowledged. */
static bool send(uint8_t byte)
{
	exchangeByte(byte);
	return !exchangeBit(true);
}

/* An edge of the data while the clock is high begins a transfer, or ends it. */
static void edge(bool level)
{
	drive(DATA, !level);
	drive(CLOCK, true);
	drive(DATA, level);
	drive(CLOCK, level);
}

/* Begins a transfer at address 0. Returns false if the bus has no EEPROM. */
static bool begin(void)
{
	edge(false);
	return send(EEPROM) && send(0) && send(0);
}

static void load(void)
{
	bus = SHIELD_1;
	if (!begin()) bus = SHIELD_0;
	edge(true);
	if (!begin()) return;
	edge(false);
	send(EEPROM | READING);
	bool isLast = false;
	for (size_t at = 0; !isLast; at++) {
		settings[at] = (char)exchangeByte(0xff);
		isLast = at == SETTINGS_BYTES - 1 || (settings[at] == 0 && (at == 0 || settings[at - 1] == 0));
		exchangeBit(isLast);
	}
	edge(true);
}

static char* after(char* text) { return text + strlen(text) + 1; }

/* Returns the key among the settings, or else their end. */
static char* find(const char* key)
{
	if (bus == 0) load();
	char* at = settings;
	while (*at && strcmp(at, key)) at = after(after(at));
	return at;
}

void device_settingRead(xsMachine* the)
{
	char* found = find(xsmcToString(xsArg(0)));
	if (*found) xsmcSetString(xsResult, after(found));
}

void device_settingWrite(xsMachine* the)
{
	const char *key = xsmcToString(xsArg(0)), *text = xsmcToString(xsArg(1));
	char *old = find(key), *rest = *old ? after(after(old)) : old, *oldEnd = find("");
	if (!strcmp(*old ? after(old) : "", text)) return;
	char* end = oldEnd - (rest - old);
	size_t bytes = *text ? strlen(key) + strlen(text) + 2 : 0;
	if (oldEnd >= settings + SETTINGS_BYTES || end + bytes >= settings + SETTINGS_BYTES) xsUnknownError("the settings are full");
	memmove(old, rest, (size_t)(oldEnd - rest));
	memset(end, 0, (size_t)(settings + SETTINGS_BYTES - end));
	if (*text) strcpy(after(strcpy(end, key)), text);
	/* It also overwrites what a longer text has left, which may be a password. */
	const char* last = end + bytes > oldEnd ? end + bytes : oldEnd;
	if (begin())
		for (const char* at = settings; at <= last; at++) send((uint8_t)*at);
	edge(true);
}
