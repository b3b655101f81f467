/* Lets another thread call the script. However often it asks, it takes at most one of the ten places in the machine's queue. */
#ifndef BALSA_WAKE_H
#define BALSA_WAKE_H

#include "gauges.h"

/* Places of the machine's message queue that stay free for other threads, which may post while this one does. */
#define MESSAGES_SPARE 3U

struct Wake {
	xsMachine *machine;
	xsSlot callback;
	uint32_t isPending;
};

/* Runs on the script's thread. It clears the flag first, so that the next event wakes the script again. */
static void wakeDeliver(void *machine, void *context, uint8_t *message, uint16_t messageLength)
{
	xsMachine *the = machine;
	struct Wake *wake = context;

	(void)message;
	(void)messageLength;
	__atomic_store_n(&wake->isPending, 0, __ATOMIC_SEQ_CST);
	xsBeginHost(the);
		xsCallFunction0(wake->callback, xsGlobal);
	xsEndHost(the);
}

static void wakeScript(struct Wake *wake)
{
	/*
	 * The SDK waits for room in a full queue, while the script may wait for this thread. Without a message, the next
	 * event or the node's timer brings the turn.
	 */
	if (gaugeFreeMessages(wake->machine) <= MESSAGES_SPARE)
		return;
	if (0 == __atomic_exchange_n(&wake->isPending, 1, __ATOMIC_SEQ_CST)) {
		if (0 != modMessagePostToMachine(wake->machine, NULL, 0, wakeDeliver, wake))
			__atomic_store_n(&wake->isPending, 0, __ATOMIC_SEQ_CST);
	}
}

#endif
