/*
 * Counts what may still call JavaScript. Each timer, input and socket of the SDK keeps itself or its callback alive with
 * xsRemember, so the count comes from that list. Also looks for rejected promises that have no callback.
 */
#include "../native/private-xs.h"
#include "xsmc.h"

#include "mc.xs.h"

#include <math.h>

#if BALSA_PRIVATE_XS

#include "../native/rejections.h"

static int gCount;

static void countMarked(txMachine *the, txSlot *callback)
{
	(void)the;
	gCount += NULL != callback;
}

static void countRoot(txMachine *the, txSlot *root)
{
	txSlot *host = XS_REFERENCE_KIND == root->kind ? root->value.reference->next : NULL;

	if (NULL == host || XS_HOST_KIND != host->kind)
		gCount++;
	else if (!(host->flag & XS_HOST_HOOKS_FLAG))
		/* An older class, such as Socket, may call any of its methods. Analog and PWM, which have a resolution, never do. */
		gCount += !xsmcHas(*root, fxID(the, "resolution"));
	else if (NULL != host->value.host.data && NULL != host->value.host.variant.hooks->marker)
		/* The other classes show their callbacks to the garbage collector. */
		host->value.host.variant.hooks->marker(the, host->value.host.data, countMarked);
}

void xs_balsa_callbackCount(xsMachine *the)
{
	gCount = 0;
	for (txSlot *root = the->cRoot; NULL != root; root = root->next)
		countRoot(the, root);
	xsmcSetInteger(xsResult, gCount);
}

void xs_balsa_lookForRejections(xsMachine *the)
{
	rejectionsAge(the);
}

#else

/* No public function shows the list. */
void xs_balsa_callbackCount(xsMachine *the)
{
	xsmcSetNumber(xsResult, NAN);
}

/* Only a collection is left. It takes long, and misses a promise that the program keeps in a variable. */
void xs_balsa_lookForRejections(xsMachine *the)
{
	static int looks;

	looks = (looks + 1) % 3;
	if (0 == looks)
		xsCollectGarbage();
}

#endif
