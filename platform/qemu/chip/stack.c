/* Reports the depth of the machine stack wherever XS checks it. host/build/chip/stack.ts converts that to a chip's. */
#include "../engine/internal.h"

#include "../board/board.h"

/* A chip enters XS for each timer, with a jump buffer and a frame of the interpreter. Our event loop does that only for jobs. */
enum { ENTRY_BYTES = 576, JUMPS_MAX = 128 };

extern uint32_t stackTop[];
void __real_fxCheckCStack(txMachine* the);
void __real_fxRunPromiseJobs(txMachine* the);

static bool isInJob;

void __wrap_fxRunPromiseJobs(txMachine* the)
{
	isInJob = true;
	__real_fxRunPromiseJobs(the);
	isInJob = false;
}

/* Prints the depth and the calls, unless the stack has been as deep with as many jump buffers on it. */
void __wrap_fxCheckCStack(txMachine* the)
{
	static unsigned peaks[JUMPS_MAX];
	static char line[32];
	unsigned bytes = (unsigned)((char*)stackTop - (char*)__builtin_frame_address(0)), jumps = 0;
	if (!isInJob) bytes += ENTRY_BYTES, jumps++;
	/* The buffer of a `try` in JavaScript has a flag, and is on the heap. */
	for (txJump* jump = the->firstJump; jump; jump = jump->nextJump) jumps += !jump->flag;
	if (!engineIsPreloading() && jumps < JUMPS_MAX && bytes > peaks[jumps]) {
		peaks[jumps] = bytes;
		c_snprintf(line, sizeof line, "chip: stack %u %u\n", bytes, jumps);
		boardPrint(line);
		enginePrintStack();
	}
	__real_fxCheckCStack(the);
}
