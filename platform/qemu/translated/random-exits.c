/* Decides where translated code exits although no guard has failed. Only images for tests have it. */
#include "runtime.h"

/* The seed also sets the rate: one exit in 4 to 512 instructions. The generator is xorshift32 (Marsaglia, 2003). */
int translatedExitsNow(void)
{
	static uint32_t state = BALSA_EXIT_SEED * 2654435761u | 1;
	state ^= state << 13;
	state ^= state >> 17;
	state ^= state << 5;
	return state % (4u << BALSA_EXIT_SEED % 8) == 0;
}
