/*
 * The compact code that host/build/natives makes of a function, and the functions that run it. Decision 33 has the design.
 *
 * A function's code begins with two bytes: the number of its parameters, and of its registers. A register is a slot on
 * the engine's stack, so the collector sees it. An instruction is a byte, and these operands follow it:
 *
 *   to        a register                       key       the engine's number for a name, 2 bytes, and a
 *                                                        guess of how many properties stand before it
 *   a, b, c   a register, or a small constant  constant  a place in the array of constants, 2 bytes
 *   label     a distance, 2 bytes              place     an offset in `compactCode`, 3 bytes
 *   words     a count, and as many values
 */
#ifndef BALSA_CODE_H
#define BALSA_CODE_H

#include "xsAll.h"

/* The condition of platform/native/private-xs.h, which a copy of this folder cannot include. */
#if !(defined(BALSA_PLATFORM_H) || BALSA_SDK_CHECKED)
#error "Compact code needs a checked Moddable SDK: run `xs-dev update --release 8.2.3`, or build with --interpreter (docs/esp32.md)."
#endif

/* A chip's C is compiled for size. That would cost each instruction of the compact code a jump, and each call a frame. */
#ifndef __clang__
#pragma GCC optimize("O2", "jump-tables", "no-schedule-insns", "reorder-blocks-algorithm=simple", "align-labels=1", "align-jumps=1", "align-loops=1")
#endif

#define ALWAYS_INLINE static inline __attribute__((always_inline))

/* Each has the operands to, a, b. The first constants are the same operators in JavaScript (operators.ts). */
#define OPERATORS(X) \
	X(ADD) X(SUBTRACT) X(MULTIPLY) X(DIVIDE) X(MODULO) X(AND) X(OR) X(XOR) X(LEFT) X(RIGHT) X(UNSIGNED_RIGHT) \
	X(INCREMENT) X(DECREMENT) X(NUMERIC) X(PLUS) X(NEGATE) X(INVERT) X(MIN) X(MAX) X(FLOOR) X(QUOTIENT) X(IMUL) \
	X(GET_AT) X(LESS) X(LESS_EQUAL) X(MORE) X(MORE_EQUAL) X(POWER) X(TYPEOF) X(INSTANCEOF) X(IN) X(LOOSELY_EQUAL) \
	X(TO_STRING) X(THROW)

#define INSTRUCTIONS(X) \
	OPERATORS(X) \
	/* a, b, c */ X(SET_AT) \
	/* a, b, label */ X(IF_LESS) X(IF_LESS_EQUAL) X(IF_MORE) X(IF_MORE_EQUAL) \
	X(UNLESS_LESS) X(UNLESS_LESS_EQUAL) X(UNLESS_MORE) X(UNLESS_MORE_EQUAL) X(IF_EQUAL) X(UNLESS_EQUAL) \
	/* a, label */ X(IF_TRUE) X(UNLESS_TRUE) X(IF_NULLISH) X(UNLESS_NULLISH) \
	/* label */ X(JUMP) \
	/* to, a */ X(MOVE) \
	/* to, 2 or 4 bytes */ X(SHORT) X(INTEGER) \
	/* to, constant */ X(CONSTANT) \
	/* to, a, key */ X(GET) \
	/* the value, a, key */ X(SET) \
	/* to, a, key, the place of the classes that have it */ X(METHOD) X(GETTER) \
	/* to, the function, `this`, words */ X(CALL) X(NEW) \
	/* to, place, words */ X(CALL_CODE) \
	/* to, constant, words */ X(CALL_NATIVE) \
	/* a */ X(RETURN)

#define ENUMERATED(NAME) OP_##NAME,
enum { INSTRUCTIONS(ENUMERATED) };

/* For the table `compactCode`, which has the low byte first. */
#define NAME(ID) (txU1)(ID), (txU1)((ID) >> 8)

/* The first registers. LINK has the way back to the caller. */
enum { LINK, THIS, FIRST_PARAMETER };

extern const txU1 compactCode[];
/* The engine's number for the name of the property `constants`, which each native has. */
extern const txID compactConstantsId;
/* The slot of that array. So only one machine may run translated code. */
extern const txSlot* compactConstants;

ALWAYS_INLINE const txSlot* constantAt(unsigned place) { return compactConstants->value.array.address + place; }

/* These leave a slot's link, flags and name as they are, so they also serve for properties. */
ALWAYS_INLINE void setValue(txSlot* slot, const txSlot* from) { slot->kind = from->kind, slot->value = from->value; }
ALWAYS_INLINE void setInteger(txSlot* slot, txInteger value) { slot->kind = XS_INTEGER_KIND, slot->value.integer = value; }

ALWAYS_INLINE void push(txMachine* the, const txSlot* value)
{
	txSlot* slot = --the->stack;
	mxInitSlotKind(slot, value->kind);
	slot->value = value->value;
}

/* run.c: the body of each native. */
void compactEnter(txMachine* the, unsigned place);

/* calls.c: the engine does the work, and may collect or throw. The stack is afterwards as it was before. */
void compactBeginCall(txMachine* the, const txSlot* function, const txSlot* receiver, int count);
void compactEndCall(txMachine* the, int count, txSlot* result);
/* Only for Balsa's own natives: the interpreter does more for some of the engine's. */
void compactEndNativeCall(txMachine* the, const txSlot* function, int count, txSlot* result);
/* Calls an operator's JavaScript. */
void compactAsk(txMachine* the, int operator, const txSlot* a, const txSlot* b, const txSlot* c, txSlot* result);

/* Runs the test of host/build/natives/self-test.ts, and stops the board if it fails. */
void compactTestItself(txMachine* the);

/* numbers.c: an operator for any operands. The result may have an operand's slot. */
void compactOperate(txMachine* the, int operator, const txSlot* a, const txSlot* b, txSlot* result);
/* Stores an integer if the number is one. */
void compactSetNumber(txSlot* slot, double number);

/* objects.c: the cases that run.c leaves. */
void compactGet(txMachine* the, const txSlot* object, txID id, txSlot* result);
void compactSet(txMachine* the, const txSlot* object, txID id, const txSlot* value);
void compactGetAt(txMachine* the, const txSlot* object, const txSlot* key, txSlot* result);
void compactSetAt(txMachine* the, const txSlot* object, const txSlot* key, const txSlot* value);

#endif
