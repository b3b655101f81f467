/*
 * How deep operands pile up on the engine's stack. The interpreter tests the stack's bound at each call, where a function
 * reserves its locals, and at most instructions that push. It does not at the five commonest ones (fused.h of ../engine).
 * Instead it keeps as many slots free as those can push between two tests, and this file computes that number.
 *
 * `grown` is an upper bound for the slots that were pushed since the last test. It is followed along every path until it
 * no longer changes. An instruction that is missing in the table pops nothing, which makes the bound too high at worst.
 */
#include "bytecode.h"

enum { GROWN_MAX = 255, UNREACHED = -1 };

/* The change of the stack by an instruction without a test. */
static const signed char changes[XS_CODE_COUNT] = {
	[XS_CODE_CALL] = 4,
	[XS_CODE_DUB] = 1,
	[XS_CODE_GET_LOCAL_1] = 1,
	[XS_CODE_INTEGER_1] = 1,
	[XS_CODE_THIS] = 1,

	[XS_CODE_ADD] = -1,
	[XS_CODE_BIT_AND] = -1,
	[XS_CODE_BIT_OR] = -1,
	[XS_CODE_BIT_XOR] = -1,
	[XS_CODE_BRANCH_ELSE_1] = -1,
	[XS_CODE_BRANCH_ELSE_2] = -1,
	[XS_CODE_BRANCH_ELSE_4] = -1,
	[XS_CODE_BRANCH_IF_1] = -1,
	[XS_CODE_BRANCH_IF_2] = -1,
	[XS_CODE_BRANCH_IF_4] = -1,
	[XS_CODE_CLASS] = -3,
	[XS_CODE_DELETE_PROPERTY_AT] = -1,
	[XS_CODE_DIVIDE] = -1,
	[XS_CODE_EQUAL] = -1,
	[XS_CODE_EXPONENTIATION] = -1,
	[XS_CODE_GET_PROPERTY_AT] = -1,
	[XS_CODE_GET_SUPER_AT] = -1,
	[XS_CODE_IN] = -1,
	[XS_CODE_INSTANCEOF] = -1,
	[XS_CODE_LEFT_SHIFT] = -1,
	[XS_CODE_LESS] = -1,
	[XS_CODE_LESS_EQUAL] = -1,
	[XS_CODE_MODULO] = -1,
	[XS_CODE_MORE] = -1,
	[XS_CODE_MORE_EQUAL] = -1,
	[XS_CODE_MULTIPLY] = -1,
	[XS_CODE_NEW_PRIVATE_1] = -2,
	[XS_CODE_NEW_PRIVATE_2] = -2,
	[XS_CODE_NEW_PROPERTY] = -2,
	[XS_CODE_NEW_PROPERTY_AT] = -3,
	[XS_CODE_NOT_EQUAL] = -1,
	[XS_CODE_POP] = -1,
	[XS_CODE_PULL_CLOSURE_1] = -1,
	[XS_CODE_PULL_CLOSURE_2] = -1,
	[XS_CODE_PULL_LOCAL_1] = -1,
	[XS_CODE_PULL_LOCAL_2] = -1,
	[XS_CODE_SET_HOME] = -1,
	[XS_CODE_SET_PRIVATE_1] = -1,
	[XS_CODE_SET_PRIVATE_2] = -1,
	[XS_CODE_SET_PROPERTY] = -1,
	[XS_CODE_SET_PROPERTY_AT] = -2,
	[XS_CODE_SET_RESULT] = -1,
	[XS_CODE_SET_SUPER] = -1,
	[XS_CODE_SET_SUPER_AT] = -2,
	[XS_CODE_SET_VARIABLE] = -1,
	[XS_CODE_SIGNED_RIGHT_SHIFT] = -1,
	[XS_CODE_STRICT_EQUAL] = -1,
	[XS_CODE_STRICT_NOT_EQUAL] = -1,
	[XS_CODE_SUBTRACT] = -1,
	[XS_CODE_TRANSFER] = -1,
	[XS_CODE_UNSIGNED_RIGHT_SHIFT] = -1,
};

const unsigned char* targetOf(const unsigned char* p)
{
	const unsigned char* next = p + instructionBytes(p);
	switch (*p) {
	case XS_CODE_BRANCH_1:
	case XS_CODE_BRANCH_CHAIN_1:
	case XS_CODE_BRANCH_COALESCE_1:
	case XS_CODE_BRANCH_ELSE_1:
	case XS_CODE_BRANCH_IF_1:
	case XS_CODE_BRANCH_STATUS_1:
	case XS_CODE_CATCH_1: return next + (signed char)p[1];
	case XS_CODE_BRANCH_2:
	case XS_CODE_BRANCH_CHAIN_2:
	case XS_CODE_BRANCH_COALESCE_2:
	case XS_CODE_BRANCH_ELSE_2:
	case XS_CODE_BRANCH_IF_2:
	case XS_CODE_BRANCH_STATUS_2:
	case XS_CODE_CATCH_2: return next + (int16_t)read16(p + 1);
	case XS_CODE_BRANCH_4:
	case XS_CODE_BRANCH_CHAIN_4:
	case XS_CODE_BRANCH_COALESCE_4:
	case XS_CODE_BRANCH_ELSE_4:
	case XS_CODE_BRANCH_IF_4:
	case XS_CODE_BRANCH_STATUS_4:
	case XS_CODE_CATCH_4: return next + (int32_t)read32(p + 1);
	default: return NULL;
	}
}

/* Returns the bytes of the function whose code follows an instruction, or 0. */
static unsigned functionBytes(const unsigned char* p)
{
	switch (*p) {
	case XS_CODE_CODE_ARCHIVE_1: return p[1];
	case XS_CODE_CODE_ARCHIVE_2: return read16(p + 1);
	case XS_CODE_CODE_ARCHIVE_4: return read32(p + 1);
	default: return 0;
	}
}

/* Returns the bound after an instruction on the way to the next one, or UNREACHED if it never goes there. */
static int after(const unsigned char* p, int grown)
{
	switch (*p) {
	case XS_CODE_BRANCH_1:
	case XS_CODE_BRANCH_2:
	case XS_CODE_BRANCH_4:
	case XS_CODE_END:
	case XS_CODE_END_ARROW:
	case XS_CODE_END_BASE:
	case XS_CODE_END_DERIVED:
	case XS_CODE_RETHROW:
	case XS_CODE_RETURN:
	case XS_CODE_THROW: return UNREACHED;
	/* A call is a test, and takes its operands from the stack. */
	case XS_CODE_RUN:
	case XS_CODE_RUN_1:
	case XS_CODE_RUN_2:
	case XS_CODE_RUN_4:
	case XS_CODE_RUN_TAIL:
	case XS_CODE_RUN_TAIL_1:
	case XS_CODE_RUN_TAIL_2:
	case XS_CODE_RUN_TAIL_4: return 0;
	/* Pops the value that is null or undefined, and keeps any other on its branch. */
	case XS_CODE_BRANCH_COALESCE_1:
	case XS_CODE_BRANCH_COALESCE_2:
	case XS_CODE_BRANCH_COALESCE_4: return grown > 0 ? grown - 1 : 0;
	default: return grown + changes[*p] > 0 ? grown + changes[*p] : 0;
	}
}

static int raise(signed short* known, int grown)
{
	if (grown <= *known) return 0;
	*known = (signed short)grown;
	return 1;
}

unsigned operandsMax(const unsigned char* code, unsigned bytes)
{
	const unsigned char* end = code + bytes;
	signed short* known = malloc((bytes + 1) * sizeof *known);
	int max = 1, changed = 1;
	if (!known) return 0;
	for (unsigned i = 0; i <= bytes; i++) known[i] = UNREACHED;
	known[0] = 0;
	while (changed && max <= GROWN_MAX) {
		changed = 0;
		for (const unsigned char* p = code; p < end; p += instructionBytes(p)) {
			int grown = known[p - code];
			if (grown == UNREACHED) continue;
			const unsigned char *next = p + instructionBytes(p), *target = targetOf(p);
			if (target) changed |= raise(&known[target - code], grown + changes[*p] > 0 ? grown + changes[*p] : 0);
			if (functionBytes(p)) {
				changed |= raise(&known[next - code], 0);
				next += functionBytes(p);
			}
			grown = after(p, grown);
			if (grown != UNREACHED) changed |= raise(&known[next - code], grown);
			if (grown > max) max = grown;
		}
	}
	free(known);
	return max <= GROWN_MAX ? (unsigned)max : 0;
}
