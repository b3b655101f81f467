/*
 * The engine's interpreter for profiles, compiled from its own source. The engine can count how often each instruction
 * runs (mxFrequency). Here it also stores the place of the instruction, which board/profile.c samples in an interrupt.
 */
#include "xsAll.h"

unsigned profileOpcodes[256];
static unsigned exitCounts[256];

#define mxFrequency 1
#define frequencies place = (const void*)code, profileOpcodes
#define exits place, exitCounts
#include "interpreter.c"
