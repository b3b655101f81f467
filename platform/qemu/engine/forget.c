/*
 * The engine's ordinary objects, compiled from its own source, with one addition: when a property is removed or a
 * prototype replaced, the table of found properties is cleared (found.h).
 */
#include "found.h"

enum { PATIENCE = 64 };

/* The linker script puts this section first, where the alignment wastes no memory. */
Found foundRows[BALSA_FOUND_ROWS] __attribute__((aligned(BALSA_FOUND_ROWS * sizeof(Found)), section(".bss.found")));
struct FoundState engineFound;

void engineForget(void)
{
	engineFound.patience = PATIENCE;
	if (!engineFound.isFilled) return;
	engineFound.isFilled = 0;
	c_memset(foundRows, 0, sizeof foundRows);
}

/*
 * These macros have parameters, so they rename only definitions and calls in the engine's source. Its table of functions
 * keeps the old names, which the functions below have.
 */
#define fxOrdinaryDeleteProperty(THE, INSTANCE, ID, INDEX) deleteProperty(THE, INSTANCE, ID, INDEX)
#define fxOrdinarySetPrototype(THE, INSTANCE, PROTOTYPE) setPrototype(THE, INSTANCE, PROTOTYPE)
txBoolean deleteProperty(txMachine* the, txSlot* instance, txID id, txIndex index);
txBoolean setPrototype(txMachine* the, txSlot* instance, txSlot* prototype);
#include "xsType.c"
#undef fxOrdinaryDeleteProperty
#undef fxOrdinarySetPrototype

txBoolean fxOrdinaryDeleteProperty(txMachine* the, txSlot* instance, txID id, txIndex index)
{
	engineForget();
	return deleteProperty(the, instance, id, index);
}

txBoolean fxOrdinarySetPrototype(txMachine* the, txSlot* instance, txSlot* prototype)
{
	engineForget();
	return setPrototype(the, instance, prototype);
}
