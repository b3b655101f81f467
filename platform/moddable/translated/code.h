/*
 * The compact code that host/build/natives makes of a function, and the functions that run it.
 * docs/internals/design.md#compact-code has the design.
 *
 * A function's code begins with two bytes: the number of its parameters, and of its registers. A method's first parameter
 * is `this`. A register is a slot on the engine's stack, so the collector sees it. An instruction is a byte at an even
 * address, so that one load reads an operand of 2 bytes. These operands follow it:
 *
 *   to, r     a register                       name      the engine's number for a name, 2 bytes
 *   a, b, c   a register, or a small constant  constant  a place in the array of constants, 2 bytes
 *   byte      an integer from -128 to 127      place     an offset in `compactCode`, 3 bytes
 *   label     half of a distance, as a byte    words     a count, and as many values
 *
 * A list has the classes with a certain method or getter. It begins with the name. Each row then has the constant that is
 * a class's prototype, the place of the function, and what follows: 0 for nothing, 1 for a row, and -1 for the place of
 * another list, in which the search goes on.
 */
#ifndef BALSA_CODE_H
#define BALSA_CODE_H

#include <stddef.h>

#include "xsAll.h"

/* The condition of platform/native/private-xs.h, which a copy of this folder cannot include. */
#if !(defined(BALSA_PLATFORM_H) || BALSA_SDK_CHECKED)
#error "Compact code needs a Moddable SDK whose engine is checked: install one (docs/esp32.md#other-releases-of-the-sdk), or build with --interpreter."
#endif

/* A chip's C is compiled for size. That would cost each instruction of the compact code a jump, and each call a frame. */
#ifndef __clang__
#pragma GCC optimize("O2", "jump-tables", "no-schedule-insns", "reorder-blocks-algorithm=simple", "align-labels=1", "align-jumps=1", "align-loops=1")
/* These passes make the instructions of the loop share their ends at the cost of a jump, or waste its registers. */
#pragma GCC optimize("no-crossjumping", "no-tree-tail-merge", "no-gcse", "no-tree-pre", "no-code-hoisting", "no-move-loop-invariants")
#endif

#define ALWAYS_INLINE static inline __attribute__((always_inline))
#define RARELY(CONDITION) __builtin_expect(!!(CONDITION), 0)
/* The compiler cannot compute such a value again at each use, or later, so it keeps it in a register. */
#define KEPT(VALUE) ({ __auto_type kept = (VALUE); __asm volatile("" : "+r"(kept)); kept; })

typedef txU2 __attribute__((may_alias)) Uint16;

/*
 * Each has the operands to, a, b. For GET_AT, INCREMENT and DECREMENT, a is a register.
 * The first constants are the same operators in JavaScript (operators.ts).
 */
#define OPERATORS(X) \
	X(ADD) X(SUBTRACT) X(MULTIPLY) X(DIVIDE) X(MODULO) X(AND) X(OR) X(XOR) X(LEFT) X(RIGHT) X(UNSIGNED_RIGHT) \
	X(INCREMENT) X(DECREMENT) X(NUMERIC) X(PLUS) X(NEGATE) X(INVERT) X(MIN) X(MAX) X(FLOOR) X(QUOTIENT) X(IMUL) \
	X(GET_AT) X(LESS) X(LESS_EQUAL) X(MORE) X(MORE_EQUAL) X(POWER) X(TYPEOF) X(INSTANCEOF) X(IN) X(LOOSELY_EQUAL) \
	X(TO_STRING) X(THROW)

#define INSTRUCTIONS(X) \
	OPERATORS(X) \
	/* r, b, c */ X(SET_AT) \
	/* to, r, a byte that is not negative */ X(ADD_BYTE) X(SUBTRACT_BYTE) X(MULTIPLY_BYTE) \
	/* r, b, label */ X(IF_LESS) X(IF_LESS_EQUAL) X(IF_MORE) X(IF_MORE_EQUAL) X(IF_EQUAL) \
	X(UNLESS_LESS) X(UNLESS_LESS_EQUAL) X(UNLESS_MORE) X(UNLESS_MORE_EQUAL) X(UNLESS_EQUAL) \
	/* r, byte, label */ X(IF_LESS_BYTE) X(IF_LESS_EQUAL_BYTE) X(IF_MORE_BYTE) X(IF_MORE_EQUAL_BYTE) X(IF_EQUAL_BYTE) \
	X(UNLESS_LESS_BYTE) X(UNLESS_LESS_EQUAL_BYTE) X(UNLESS_MORE_BYTE) X(UNLESS_MORE_EQUAL_BYTE) X(UNLESS_EQUAL_BYTE) \
	/* r, 0, label */ X(IF_TRUE) X(UNLESS_TRUE) X(IF_NULLISH) X(UNLESS_NULLISH) \
	/* 0, a distance of 2 bytes */ X(JUMP) \
	/* to, a, label */ X(MOVE) \
	/* to, 0 or 1, label */ X(BOOLEAN) \
	/* to, 2 or 4 bytes */ X(SHORT) X(INTEGER) \
	/* to, constant */ X(CONSTANT) \
	/* r, which is the object of the GET or SET that follows */ X(OBJECT) \
	/* to, the place of a list, r */ X(METHOD) X(GETTER) \
	/* to, the function's register, words that begin with `this` */ X(CALL) X(NEW) \
	/* to, the place of a list, words that begin with the register of `this` */ X(CALL_METHOD) \
	/* to, place, words */ X(CALL_CODE) \
	/* to, constant, words */ X(CALL_NATIVE) \
	/* a */ X(RETURN)

/*
 * GET_n has the operands to and name, and SET_n has a and name. n is a guess of how many properties stand before the one
 * with that name. Unless OBJECT comes before them, their object is the first parameter, which the function must not change.
 * FOLLOW_n is OBJECT and GET_n in one, for a result that replaces its object, as in the middle of `a.b.c`.
 */
#define TEN(X, N) X(N##9) X(N##8) X(N##7) X(N##6) X(N##5) X(N##4) X(N##3) X(N##2) X(N##1) X(N##0)
#define GUESSES(X, NAME) TEN(X, NAME##4) TEN(X, NAME##3) TEN(X, NAME##2) TEN(X, NAME##1) TEN(X, NAME)
#define ALL_INSTRUCTIONS(X) INSTRUCTIONS(X) GUESSES(X, FOLLOW_) GUESSES(X, GET_) GUESSES(X, SET_)

#define ENUMERATED(NAME) OP_##NAME,
enum { ALL_INSTRUCTIONS(ENUMERATED) };

/* For the table `compactCode`, which has the low byte first. */
#define NAME(ID) (txU1)(ID), (txU1)((ID) >> 8)

/* The first registers. LINK has the way back to the caller. */
enum { LINK, FIRST_PARAMETER };

extern const txU1 compactCode[] __attribute__((aligned(2)));
/* The engine's number for the name of the global `balsaConstants`. */
extern const txID compactConstantsId;
/* The slot of that array. So only one machine may run translated code. */
extern const txSlot* compactConstants;

ALWAYS_INLINE const txSlot* constantAt(unsigned place) { return compactConstants->value.array.address + place; }

/* A negative operand counts from the end of this table. host/build/natives/body.ts knows its order. */
enum { SMALLS = 64 };
extern const txSlot compactSmalls[SMALLS];

ALWAYS_INLINE const txSlot* valueOf(txS1 operand, const txSlot* registers, const txSlot* smallsEnd)
{
	intptr_t offset = KEPT(operand * (intptr_t)sizeof(txSlot));
	if (RARELY(offset < 0)) return KEPT((const txSlot*)((const txByte*)smallsEnd + offset));
	return (const txSlot*)((const txByte*)registers + offset);
}

ALWAYS_INLINE int isNumber(const txSlot* slot) { return slot->kind == XS_INTEGER_KIND || slot->kind == XS_NUMBER_KIND; }
ALWAYS_INLINE int isNullish(const txSlot* slot) { return slot->kind == XS_UNDEFINED_KIND || slot->kind == XS_NULL_KIND; }

/* These leave a slot's link, flags and name as they are, so they also serve for properties. */
ALWAYS_INLINE void setValue(txSlot* slot, const txSlot* from) { slot->kind = from->kind, slot->value = from->value; }
ALWAYS_INLINE void setInteger(txSlot* slot, txInteger value) { slot->kind = XS_INTEGER_KIND, slot->value.integer = value; }

ALWAYS_INLINE void initialize(txSlot* slot, const txSlot* from) { mxInitSlotKind(slot, from->kind), slot->value = from->value; }
ALWAYS_INLINE void push(txMachine* the, const txSlot* value) { initialize(--the->stack, value); }

/* run.c: the body of each native. */
void compactEnterFunction(txMachine* the, unsigned place);
void compactEnterMethod(txMachine* the, unsigned place);

/*
 * calls.c: the engine does the work, and may collect or throw. The caller's registers are at the top of the stack, which
 * is afterwards as it was before.
 */
void compactCall(txMachine* the, const txSlot* function, const txU1* words, txSlot* result, int isNew);
/* Only for Balsa's own natives: the interpreter does more for some of the engine's. The words have no `this`. */
void compactCallNative(txMachine* the, const txSlot* function, const txU1* words, txSlot* result);
/* Calls an operator's JavaScript. */
void compactAsk(txMachine* the, int operator, const txSlot* a, const txSlot* b, const txSlot* c, txSlot* result);

/* Runs the test of host/build/natives/self-test.ts, and stops the board if it fails. */
void compactTestItself(txMachine* the);

/* numbers.c: an operator for any operands. The result may have an operand's slot. */
void compactOperate(txMachine* the, int operator, const txSlot* a, const txSlot* b, txSlot* result);
/* Says whether the condition of an instruction from IF_LESS to IF_EQUAL holds. */
int compactCompare(txMachine* the, int instruction, const txSlot* a, const txSlot* b);
/* For an integer or a number. A word is ToUint32 of ECMA-262. */
double compactNumberIn(const txSlot* slot);
txU4 compactWordIn(const txSlot* slot);
/* These store an integer if the number is one. */
void compactSetNumber(txSlot* slot, double number);
void compactSetWord(txSlot* slot, txU4 word);

/* objects.c: the cases that run.c leaves. */
void compactGet(txMachine* the, const txSlot* object, txID id, txSlot* result);
void compactSet(txMachine* the, const txSlot* object, txID id, const txSlot* value);
void compactGetAt(txMachine* the, const txSlot* object, const txSlot* key, txSlot* result);
void compactSetAt(txMachine* the, const txSlot* object, const txSlot* key, const txSlot* value);

#endif
