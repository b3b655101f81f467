/* The functions of natives.js, documented in natives.d.ts. */
#include "../engine/internal.h"

#include "../../native/rejections.h"
#include "../board/board.h"
#include "../board/control.h"

void application_runJobs(txMachine* the)
{
	for (;;) {
		while (the->promiseJobs) {
			the->promiseJobs = 0;
			fxRunPromiseJobs(the);
		}
		/* As `fxCheckUnhandledRejections`, with a callback in place of `fxAbort`. */
		txSlot** link = &mxUnhandledPromises.value.reference->next;
		while (*link && (*link)->value.weakRef.target) link = &(*link)->next->next;
		if (!*link) break;
		txSlot* reason = (*link)->next;
		mxPushUndefined();
		mxPushSlot(mxArgv(0));
		mxCall();
		mxPushSlot(reason);
		*link = reason->next;
		mxRunCount(1);
		mxPop();
	}
	fxEndJob(the);
}

void application_lookForRejections(txMachine* the) { rejectionsAge(the); }

void application_collectGarbage(txMachine* the) { fxCollectGarbage(the); }

void application_seedRandom(txMachine* the)
{
	(void)the;
	srand(boardRandom32());
}

void application_inputLevel(txMachine* the)
{
	txUnsigned pin = fxToUnsigned(the, mxArgv(0));
	unsigned input = pin < sizeof CONTROL->inputs ? CONTROL->inputs[pin] : 0;
	fxInteger(the, mxResult, input == INPUT_LOW ? 0 : input == INPUT_HIGH ? 1 : -1);
}

void application_inputMillivolts(txMachine* the)
{
	txUnsigned pin = fxToUnsigned(the, mxArgv(0));
	fxInteger(the, mxResult, pin < sizeof CONTROL->inputs ? CONTROL->millivolts[pin] - 1 : -1);
}

void application_hostSeconds(txMachine* the)
{
	fxUnsigned(the, mxResult, CONTROL->seconds);
}

void application_postAnswer(txMachine* the) { fxUnsigned(the, mxResult, CONTROL->postAnswer); }
