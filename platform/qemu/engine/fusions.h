/*
 * Superinstructions (Proebsting, POPL 1995; Ertl and Gregg, PLDI 2003): frequent sequences that the interpreter executes
 * at once. To go to the next instruction costs five machine instructions, and to push and pop a value some ten.
 *
 * The compiler writes the new number over the first instruction of a sequence (../compiler/fuse.c). The others stay, so a
 * branch may still lead to them, and a superinstruction can leave any rare case to the original ones (fused.h).
 */
#ifndef BALSA_FUSIONS_H
#define BALSA_FUSIONS_H

#include "xsCommon.h"

/* In a sequence: any comparison that `relationsOf` knows. */
#define ANY_COMPARISON XS_CODE_COUNT

/* Each name with its sequence. The first one that fits is taken. */
#define FUSIONS(X) \
	X(THIS_PROPERTY_CONST, XS_CODE_THIS, XS_CODE_GET_PROPERTY, XS_CODE_CONST_LOCAL_1, XS_CODE_POP) \
	X(THIS_PROPERTY, XS_CODE_THIS, XS_CODE_GET_PROPERTY) \
	X(LOCAL_PROPERTY, XS_CODE_GET_LOCAL_1, XS_CODE_GET_PROPERTY) \
	X(LOCAL_ELEMENT, XS_CODE_GET_LOCAL_1, XS_CODE_AT, XS_CODE_GET_PROPERTY_AT) \
	X(LOCAL_INTEGER_ELEMENT, XS_CODE_GET_LOCAL_1, XS_CODE_INTEGER_1, XS_CODE_AT, XS_CODE_GET_PROPERTY_AT) \
	X(LOCAL_INTEGER_BRANCH, XS_CODE_GET_LOCAL_1, XS_CODE_INTEGER_1, ANY_COMPARISON, XS_CODE_BRANCH_ELSE_2) \
	X(LOCAL_INTEGER_ADD, XS_CODE_GET_LOCAL_1, XS_CODE_INTEGER_1, XS_CODE_ADD) \
	X(LOCAL_BRANCH, XS_CODE_GET_LOCAL_1, ANY_COMPARISON, XS_CODE_BRANCH_ELSE_2) \
	X(LOCAL_SET_PROPERTY, XS_CODE_GET_LOCAL_1, XS_CODE_SET_PROPERTY, XS_CODE_POP) \
	X(LOCAL_LOCAL, XS_CODE_GET_LOCAL_1, XS_CODE_GET_LOCAL_1) \
	X(INTEGER_BRANCH, XS_CODE_INTEGER_1, ANY_COMPARISON, XS_CODE_BRANCH_ELSE_2) \
	X(CONST, XS_CODE_CONST_LOCAL_1, XS_CODE_POP) \
	X(METHOD, XS_CODE_DUB, XS_CODE_GET_PROPERTY, XS_CODE_CALL) \
	X(FUNCTION, XS_CODE_UNDEFINED, XS_CODE_GET_CLOSURE_1, XS_CODE_CALL) \
	X(AND, XS_CODE_DUB, XS_CODE_BRANCH_ELSE_2, XS_CODE_POP) \
	X(OR, XS_CODE_DUB, XS_CODE_BRANCH_IF_2, XS_CODE_POP) \
	X(ENTER, XS_CODE_BEGIN_STRICT, XS_CODE_RESERVE_1)

#define FUSION_NUMBER(NAME, ...) FUSED_##NAME,
enum {
	FUSED_BEFORE_FIRST = XS_CODE_COUNT - 1,
	FUSIONS(FUSION_NUMBER)
	/*
	 * Declares a function's parameters, copies its arguments, and declares its first locals. Its two operands are their
	 * numbers. They lose their names, which only the text of an error would show.
	 */
	FUSED_PARAMETERS,
};
_Static_assert(FUSED_PARAMETERS <= UINT8_MAX, "an instruction has one byte");

/* Bytes of the instructions that declare a local, and that copy an argument to one. */
enum { DECLARATION_BYTES = 3, ARGUMENT_BYTES = 5 };

/* By comparison: the orders of two numbers for which it holds. */
enum { BELOW = 1, SAME = 2, ABOVE = 4 };
static const unsigned char relationsOf[UINT8_MAX + 1] = {
	[XS_CODE_LESS] = BELOW,
	[XS_CODE_LESS_EQUAL] = BELOW | SAME,
	[XS_CODE_MORE] = ABOVE,
	[XS_CODE_MORE_EQUAL] = ABOVE | SAME,
	[XS_CODE_STRICT_EQUAL] = SAME,
	[XS_CODE_STRICT_NOT_EQUAL] = BELOW | ABOVE,
};

#endif
