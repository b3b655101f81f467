/* Measures how much of the machine stack a garbage collection needs. */
#include "xs.h"

#include "bare.h"

extern uint32_t stackBottom[], stackTop[];

/* Makes the stack beyond the caller look unused, with the pattern that main.c has left at its end. Returns the depth. */
__attribute__((noinline)) static unsigned repaint(void)
{
	char* end = (char*)__builtin_frame_address(0) - 32;
	for (volatile uint32_t* word = stackBottom; (char*)word < end; word++) *word = stackBottom[0];
	return (unsigned)((char*)stackTop - (char*)__builtin_frame_address(0));
}

void xs_measureCollection(xsMachine* the)
{
	unsigned depth = repaint();
	xsCollectGarbage();
	xsResult = xsInteger((xsIntegerValue)(boardStackPeak() - depth));
	repaint();
}
