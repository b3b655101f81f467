/* The message queue of the SDK, by which other threads reach the script. */
#include "xsmc.h"
#include "xsHost.h"

#include <assert.h>
#include <stdatomic.h>

#define MESSAGES 10U

static struct {
	atomic_uint others, own;
	void (*_Atomic deliver)(void *, void *, uint8_t *, uint16_t);
	void *_Atomic context;
} gQueue;

unsigned gaugeFreeMessages(void *machine) { return MESSAGES - gQueue.others - gQueue.own; }

int modMessagePostToMachine(void *machine, uint8_t *message, uint16_t length,
	void (*deliver)(void *, void *, uint8_t *, uint16_t), void *context)
{
	assert(gaugeFreeMessages(machine) > 0 && "the SDK would block this thread");
	gQueue.deliver = deliver;
	gQueue.context = context;
	gQueue.own++;
	return 0;
}

void xs_model_occupyQueue(xsMachine *the) { gQueue.others = xsmcToUnsigned(xsArg(0)); }

void xs_model_serveQueue(xsMachine *the)
{
	unsigned count = atomic_exchange(&gQueue.own, 0);

	for (unsigned message = 0; message < count; message++)
		gQueue.deliver(the, gQueue.context, NULL, 0);
	xsmcSetNumber(xsResult, count);
}
