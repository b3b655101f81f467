/* The ways in which the SDK's classes keep themselves and their callbacks alive. */
#include "xsmc.h"

static struct Holder {
	xsSlot self, *callback;
} gHolders[8];
static int gCount;

static void mark(xsMachine *the, void *data, xsMarkRoot markRoot)
{
	struct Holder *holder = data;

	if (NULL != holder->callback)
		markRoot(the, holder->callback);
}

void xs_model_remember(xsMachine *the)
{
	gHolders[gCount].self = xsArg(0);
	xsRemember(gHolders[gCount++].self);
}

void xs_model_forgetAll(xsMachine *the)
{
	while (gCount > 0)
		xsForget(gHolders[--gCount].self);
}

void xs_model_withoutHooks(xsMachine *the)
{
	xsResult = xsNewHostObject(NULL);
}

void xs_model_withHooks(xsMachine *the)
{
	static const xsHostHooks hooks = { NULL, mark, NULL };

	gHolders[gCount].callback = xsmcArgc > 0 ? fxToReference(the, &xsArg(0)) : NULL;
	xsResult = xsNewHostObject(NULL);
	xsmcSetHostData(xsResult, &gHolders[gCount]);
	xsSetHostHooks(xsResult, &hooks);
}
