/* Finds the sequences of ../engine/fusions.h in linked code, and marks each as its superinstruction. */
#include "bytecode.h"

#include "../engine/fusions.h"

enum { SEQUENCE_MAX = 4 };

#define FUSION_ROW(NAME, ...) { FUSED_##NAME, { __VA_ARGS__ } },
static const struct Fusion {
	unsigned char number;
	/* Ends with 0. */
	unsigned char sequence[SEQUENCE_MAX + 1];
} fusions[] = { FUSIONS(FUSION_ROW) };

static int begins(const unsigned char* p, const unsigned char* end, const unsigned char* sequence)
{
	for (; *sequence; sequence++, p += instructionBytes(p))
		if (p >= end || (*sequence == ANY_COMPARISON ? !relationsOf[*p] : *p != *sequence)) return 0;
	return 1;
}

/* Returns the superinstruction that begins at `p`, or the instruction that is there. */
static unsigned char fusionAt(const unsigned char* p, const unsigned char* end)
{
	for (size_t i = 0; i < sizeof fusions / sizeof *fusions; i++)
		if (begins(p, end, fusions[i].sequence)) return fusions[i].number;
	return *p;
}

static unsigned declarationsAt(const unsigned char* p)
{
	unsigned count = 0;
	while (p[count * DECLARATION_BYTES] == XS_CODE_NEW_LOCAL) count++;
	return count;
}

/* Fuses the declarations with which a function begins. `captured` variables have the slots before them. */
static void fuseParameters(unsigned char* p, unsigned captured)
{
	unsigned declared = declarationsAt(p), copied = 0;
	const unsigned char* q = p + declared * DECLARATION_BYTES;
	for (; copied < declared; copied++, q += ARGUMENT_BYTES) {
		int isCopy = q[0] == XS_CODE_ARGUMENT && q[2] == XS_CODE_VAR_LOCAL_1 && q[4] == XS_CODE_POP;
		if (!isCopy || q[1] != copied || q[3] != captured + copied + 1) break;
	}
	/* Parameters with defaults or patterns are only declared. */
	p[0] = FUSED_PARAMETERS;
	p[1] = (unsigned char)(copied == declared ? declared : 0);
	p[2] = (unsigned char)(copied == declared ? declarationsAt(q) : declared);
}

int fuse(unsigned char* code, unsigned bytes)
{
	unsigned char *end = code + bytes, *isTarget = calloc(bytes + 1, 1), *body = NULL;
	unsigned captured = 0;
	if (!isTarget) return 0;
	for (const unsigned char* p = code; p < end; p += instructionBytes(p))
		if (targetOf(p)) isTarget[targetOf(p) - code] = 1;
	for (unsigned char *p = code, *next; p < end; p = next) {
		unsigned char number = fusionAt(p, end);
		next = p + instructionBytes(p);
		if (number == FUSED_ENTER) {
			body = next + instructionBytes(next);
			captured = *body == XS_CODE_RETRIEVE_1 ? body[1] : 0;
			if (captured > 0) body += instructionBytes(body);
		}
		/* The second local saves more as the beginning of another sequence. */
		if (number == FUSED_LOCAL_LOCAL && fusionAt(next, end) != number && fusionAt(next, end) != *next) continue;
		/* FUSED_PARAMETERS needs slots that were just reserved, so no loop may come back to it. */
		if (p == body && *p == XS_CODE_NEW_LOCAL && !isTarget[p - code]) fuseParameters(p, captured);
		else *p = number;
	}
	free(isTarget);
	return 1;
}
