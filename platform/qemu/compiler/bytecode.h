/* How the engine's instructions lie in memory, and what the compiler's files know about them. */
#ifndef BALSA_BYTECODE_H
#define BALSA_BYTECODE_H

#include "xsScript.h"

static inline unsigned read16(const unsigned char* p) { return p[0] | (unsigned)p[1] << 8; }

static inline unsigned read32(const unsigned char* p) { return read16(p) | read16(p + 2) << 16; }

static inline unsigned instructionBytes(const unsigned char* p)
{
	int size = gxCodeSizes[*p];
	if (size > 0) return (unsigned)size;
	if (size == 0) return 1 + sizeof(txID);
	if (size == -1) return 2u + p[1];
	if (size == -2) return 3 + read16(p + 1);
	return 5 + read32(p + 1);
}

/*
 * Returns the most slots by which the stack can grow between two tests of its bound, over all functions in linked code
 * (operands.c). Returns 0 if there is no such number.
 */
unsigned operandsMax(const unsigned char* code, unsigned bytes);

/* Returns where an instruction may branch to, or NULL. */
const unsigned char* targetOf(const unsigned char* p);

/* Writes superinstructions into linked code (fuse.c). No function above can read it then. Returns 0 without memory. */
int fuse(unsigned char* code, unsigned bytes);

#endif
