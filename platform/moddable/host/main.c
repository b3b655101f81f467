/* Runs an application of the SDK on this machine, for checks: it calls the default export of the module `main`. */
#include "../../native/private-xs.h"

#if !BALSA_PRIVATE_XS
#error "This program needs a Moddable SDK whose engine is checked (docs/esp32.md#other-releases-of-the-sdk)."
#endif

#include "xsmc.h"

#include "mc.xs.h"

#include <stdio.h>
#include <stdlib.h>

void fxAbort(xsMachine* the, int status)
{
	(void)the;
	/* Otherwise the message may land within a line. */
	fflush(stdout);
	fprintf(stderr, "the engine ended with the status %d\n", status);
	exit(1);
}

static void print(xsMachine* the) { puts(xsmcToString(xsArg(0))); }

static void callMain(xsMachine* the)
{
	xsmcVars(1);
	xsVar(0) = xsNewHostFunction(print, 1);
	xsmcSet(xsGlobal, xsID_print, xsVar(0));
	xsVar(0) = xsAwaitImport("main", XS_IMPORT_DEFAULT);
	xsCallFunction0(xsVar(0), xsUndefined);
}

int main(void)
{
	volatile int status = 0;
	xsBeginHost(fxPrepareMachine(NULL, xsPreparation(), "balsa", NULL, NULL));
	xsTry { callMain(the); }
	xsCatch
	{
		fprintf(stderr, "%s\n", xsmcToString(xsException));
		status = 1;
	}
	xsEndHost(the);
	/* The jobs of promises. */
	while (g_main_context_iteration(NULL, FALSE)) {}
	return status;
}
