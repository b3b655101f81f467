/* The functions of drivers.js for datagrams and for sleep, documented in drivers.d.ts. */
#include "../../native/inline-xsmc.h"

#include "../board/board.h"
#include "../board/registers.h"

#include <string.h>

/* A node leaves its datagrams for a turn or two at most. */
enum { UNREAD_CALLS_MAX = 16 };

void device_hasDatagrams(xsMachine* the)
{
	static uint32_t received, unreadCalls;
	uint32_t address;
	uint16_t port;
	unreadCalls = datagramsWait() && received == networkCounters.datagramsReceived ? unreadCalls + 1 : 0;
	received = networkCounters.datagramsReceived;
	/* No datagram fits, so this drops all. */
	if (unreadCalls > UNREAD_CALLS_MAX) datagramReceive(NULL, 0, &address, &port);
	xsmcSetBoolean(xsResult, datagramsWait());
}

void device_sleepAndRestart(xsMachine* the) { boardSleep((uint64_t)xsmcToNumber(xsArg(0)) * 1000); }

/* The end of RAM is in no section, so it outlives a restart. */
#define NOTE ((uint8_t*)0x203ff000)
enum { NOTE_BYTES = 8 };

static void* noteOf(xsMachine* the)
{
	static int isKnown;
	void* data;
	xsUnsignedValue size;
	if (!isKnown && boardResetReason() != RESET_DEEP_SLEEP) memset(NOTE, 0, NOTE_BYTES);
	isKnown = 1;
	xsmcGetBufferWritable(xsArg(0), &data, &size);
	if (size != NOTE_BYTES) xsRangeError("a note has 8 bytes");
	return data;
}

void device_sleepNoteRead(xsMachine* the) { memcpy(noteOf(the), NOTE, NOTE_BYTES); }

void device_sleepNoteWrite(xsMachine* the) { memcpy(NOTE, noteOf(the), NOTE_BYTES); }
