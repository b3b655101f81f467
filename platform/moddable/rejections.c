/* Looks for rejected promises that have no callback. */
#include "../native/private-xs.h"
#include "xsmc.h"

#include "mc.xs.h"

#if BALSA_PRIVATE_XS

#include "../native/rejections.h"

void xs_balsa_lookForRejections(xsMachine *the)
{
	rejectionsAge(the);
}

#else

/* Without XS's private parts, only a collection finds them. It takes long, and misses a promise that the program keeps. */
void xs_balsa_lookForRejections(xsMachine *the)
{
	static int looks;

	looks = (looks + 1) % 3;
	if (0 == looks)
		xsCollectGarbage();
}

#endif
