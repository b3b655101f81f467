/* Reads a word at an odd address. It is the main program of an emulated processor, in place of platform/qemu/bare/main.c. */
#include "../../platform/qemu/bare/bare.h"

static uint32_t words[2];
/* The compiler must not know the address, or it would read single bytes. */
static volatile uintptr_t offset = 1;

void bareMain(void) { boardExit((int)*(volatile uint32_t*)((uintptr_t)words + offset)); }
