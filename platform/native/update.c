/* The port `Firmware` (core/ports.ts) for every board: the progress of an update, over the board's slots. */
#include "arguments.h"
#include "slots.h"

enum { PHASE_CONFIRMED, PHASE_ON_TRIAL, PHASE_RESTARTING };
/* Time for the last response to leave. */
#define RESTART_MILLISECONDS 100u

static struct Incoming {
	uint32_t image, bytes, receivedBytes;
} incoming;
static bool isRestarting;

static uint32_t unsignedAt(xsMachine *the, int place, uint32_t max)
{
	uint64_t number = safeIntegerAt(the, place);

	if (number > max)
		xsRangeError("outside the bytes");
	return (uint32_t)number;
}

/* After a failure the slot may have anything, so the image must begin again. */
static void answerWritten(xsMachine *the, bool isWritten)
{
	if (!isWritten)
		incoming = (struct Incoming){ 0 };
	xsmcSetBoolean(xsResult, isWritten);
}

void xs_update_state(xsMachine *the)
{
	uint32_t phase = isRestarting ? PHASE_RESTARTING : slotsIsOnTrial() ? PHASE_ON_TRIAL : PHASE_CONFIRMED;
	const uint32_t row[] = { slotsRunningImage(), phase, slotsBytes(), incoming.image, incoming.bytes,
		incoming.receivedBytes };

	takes(the, 1);
	answer(the, row[unsignedAt(the, 0, sizeof row / sizeof *row - 1)]);
}

void xs_update_begin(xsMachine *the)
{
	takes(the, 2);
	incoming = (struct Incoming){ unsignedAt(the, 0, UINT32_MAX), unsignedAt(the, 1, slotsBytes()), 0 };
	answerWritten(the, slotsBegin());
}

void xs_update_append(xsMachine *the)
{
	takes(the, 3);
	struct Bytes chunk = partAt(the, 0, 2, 0, 0);
	uint32_t offset = incoming.receivedBytes;

	checkRange(the, offset, chunk.size, incoming.bytes);
	incoming.receivedBytes += chunk.size;
	answerWritten(the, slotsWrite(offset, chunk.data, chunk.size));
}

void xs_update_install(xsMachine *the)
{
	bool isInstalled = slotsInstall(incoming.image);

	incoming = (struct Incoming){ 0 };
	xsmcSetBoolean(xsResult, isInstalled);
}

void xs_update_confirm(xsMachine *the)
{
	bool isConfirmed = slotsConfirm();

	if (isConfirmed)
		slotsRestartIn(0);
	xsmcSetBoolean(xsResult, isConfirmed);
}

void xs_update_revert(xsMachine *the)
{
	xsmcSetBoolean(xsResult, slotsRevert());
}

void xs_update_restart(xsMachine *the)
{
	(void)the;
	isRestarting = true;
	slotsRestartIn(RESTART_MILLISECONDS);
}

void xs_update_limitTrial(xsMachine *the)
{
	(void)the;
	slotsLimitTrial();
}
