/*
 * Runs translated code. It handles integers, own properties and calls within that code, and is small enough to stay in a
 * chip's cache. Each instruction reads all its operands before it writes its result.
 */
#include "code.h"

const txSlot* compactConstants;

/* What the engine may push for a getter or a setter, without a test of its stack. */
enum { SPARE_SLOTS = 10 };
/* METHOD gives a register this kind, and the place of a function, for the CALL that follows. No value has that kind. */
#define CODE_KIND XS_UNINITIALIZED_KIND

/* A negative operand counts from the end of this table. host/build/natives/body.ts knows its order. */
#define ONE(N) { .kind = XS_INTEGER_KIND, .value.integer = N }
#define FOUR(N) ONE(N), ONE(N + 1), ONE(N + 2), ONE(N + 3)
#define TWENTY(N) FOUR(N), FOUR(N + 4), FOUR(N + 8), FOUR(N + 12), FOUR(N + 16)
static const txSlot smalls[64] = {
	{ .kind = XS_UNDEFINED_KIND }, { .kind = XS_NULL_KIND },
	{ .kind = XS_BOOLEAN_KIND, .value.boolean = 0 }, { .kind = XS_BOOLEAN_KIND, .value.boolean = 1 },
	TWENTY(-1), TWENTY(19), TWENTY(39),
};

/* The operands at an offset in the instruction. */
#define REGISTER(AT) (registers + pc[AT])
#define VALUE(AT) (((txS1)pc[AT] < 0 ? lastSmall : registers) + (txS1)pc[AT])
#define U2(AT) (pc[AT] | pc[(AT) + 1] << 8)
#define S2(AT) (pc[AT] | (txS1)pc[(AT) + 1] * 256)
#define PLACE(AT) (U2(AT) | pc[(AT) + 2] << 16)

#define RARELY(CONDITION) __builtin_expect(!!(CONDITION), 0)
#define NEXT(BYTES) goto* labels[*(pc += (BYTES))]
#define BRANCH(CONDITION, BYTES) NEXT((CONDITION) ? S2((BYTES) - 2) : (BYTES))

#define INTEGERS(AT, OTHERWISE) \
	a = VALUE(AT), b = VALUE((AT) + 1); \
	if (RARELY(a->kind != XS_INTEGER_KIND || b->kind != XS_INTEGER_KIND)) goto OTHERWISE; \
	x = a->value.integer, y = b->value.integer

/* HOLDS says that the result is an integer. -0 is none. */
#define ARITHMETIC(NAME, HOLDS, RESULT) \
	NAME: INTEGERS(2, operate); \
	if (!(HOLDS)) goto operate; \
	setInteger(REGISTER(1), (txInteger)(RESULT)); \
	NEXT(4)

#define COMPARISON(NAME, OPPOSITE, OPERATOR) \
	IF_##NAME: UNLESS_##OPPOSITE: INTEGERS(1, compare); \
	BRANCH(x OPERATOR y, 5)

/* An ordinary object in RAM without a copy has none of these flags and no name. Its properties are just a list. */
static const txSlot notList = { .flag = XS_EXOTIC_FLAG | XS_MARK_FLAG, .ID = (txID)-1 };

/* To pass a property of that list takes half the time of looking at it. A guess leads into this row of steps. */
#define GUESSES(X) \
	X(30) X(29) X(28) X(27) X(26) X(25) X(24) X(23) X(22) X(21) X(20) X(19) X(18) X(17) X(16) \
	X(15) X(14) X(13) X(12) X(11) X(10) X(9) X(8) X(7) X(6) X(5) X(4) X(3) X(2) X(1) X(0)
#define PASS(GUESS) __attribute__((fallthrough)); case GUESS: if (!(slot = slot->next)) break;

/* Returns the first slot with this name from `slot` on, or NULL. */
ALWAYS_INLINE txSlot* find(txSlot* slot, txID id)
{
	while (slot && slot->ID != id) slot = slot->next;
	return slot;
}

/*
 * Returns NULL unless the object has a property with a value in its list, and with none of the flags. An internal slot may
 * have any number as its name.
 */
ALWAYS_INLINE txSlot* ownProperty(const txSlot* object, txU4 unlisted, txID id, unsigned guess, int flags)
{
	txSlot* slot = object->value.reference;
	if (RARELY(object->kind != XS_REFERENCE_KIND || slot->KIND_FLAG_ID & unlisted)) return C_NULL;
	switch (guess) {
	default: __builtin_unreachable();
	GUESSES(PASS)
	}
	if (RARELY(!slot || slot->ID != id) && !(slot = find(slot, id)) && !(slot = find(object->value.reference->next, id)))
		return C_NULL;
	return RARELY(slot->flag & (XS_INTERNAL_FLAG | flags) || slot->kind == XS_ACCESSOR_KIND) ? C_NULL : slot;
}

/* The compiler cannot compute such a value again at each use, so it keeps it in a register. */
#define KEPT(VALUE) ({ __auto_type kept = (VALUE); __asm("" : "+r"(kept)); kept; })

/* Each row of the list has a prototype among the constants, and a place. Returns 0 if the object's class has no row. */
ALWAYS_INLINE unsigned placeForClass(const txSlot* object, const txU1* pc)
{
	if (object->kind != XS_REFERENCE_KIND || object->value.reference->flag & XS_EXOTIC_FLAG) return 0;
	const txSlot* prototype = object->value.reference->value.instance.prototype;
	for (int rows = *pc++; rows > 0; rows--, pc += 5)
		if (constantAt(U2(0))->value.reference == prototype) return PLACE(2);
	return 0;
}

static int isTrue(txMachine* the, const txSlot* value)
{
	if (value->kind == XS_REFERENCE_KIND) return 1;
	txSlot copy = *value;
	return fxToBoolean(the, &copy);
}

/* Puts the registers of a function on the stack. The caller fills the first ones, and all others are undefined. */
ALWAYS_INLINE txSlot* allocate(txMachine* the, txSlot* top, const txU1* function, int filled)
{
	txSlot* registers = top - function[1];
	if (registers - SPARE_SLOTS < the->stackBottom) fxOverflow(the, -function[1] - SPARE_SLOTS, C_NULL, 0);
	for (txSlot* slot = registers + filled; slot < top; slot++) slot->kind = XS_UNDEFINED_KIND;
	registers[LINK].kind = XS_UNDEFINED_KIND;
	return the->stack = registers;
}

static void run(txMachine* the, txSlot* registers, const txU1* pc)
{
#define LABEL(NAME) &&NAME,
	static const void* const labelTable[] = { INSTRUCTIONS(LABEL) };
	const void* const* labels = KEPT(labelTable);
	const txU4 unlisted = KEPT(notList.KIND_FLAG_ID);
	const txSlot *const lastSmall = KEPT(smalls + 64), *a, *b;
	txSlot *slot, scratch;
	txInteger x, y, z;
	NEXT(0);

	ARITHMETIC(ADD, !__builtin_add_overflow(x, y, &z), z);
	ARITHMETIC(SUBTRACT, !__builtin_sub_overflow(x, y, &z), z);
	ARITHMETIC(MULTIPLY, !__builtin_mul_overflow(x, y, &z) && (z != 0 || (x | y) >= 0), z);
	ARITHMETIC(DIVIDE, y > 0 && x % y == 0, x / y);
	ARITHMETIC(MODULO, x >= 0 && y > 0, x % y);
	ARITHMETIC(QUOTIENT, x >= 0 && y > 0, x / y);
	ARITHMETIC(AND, 1, x & y);
	ARITHMETIC(OR, 1, x | y);
	ARITHMETIC(XOR, 1, x ^ y);
	ARITHMETIC(LEFT, 1, (txU4)x << (y & 31));
	ARITHMETIC(RIGHT, 1, x >> (y & 31));
	ARITHMETIC(UNSIGNED_RIGHT, x >= 0 || y & 31, (txU4)x >> (y & 31));
	ARITHMETIC(IMUL, 1, (txU4)x * (txU4)y);
	ARITHMETIC(MIN, 1, x < y ? x : y);
	ARITHMETIC(MAX, 1, x > y ? x : y);
	ARITHMETIC(INCREMENT, x < INT32_MAX, x + 1);
	ARITHMETIC(DECREMENT, x > INT32_MIN, x - 1);
	ARITHMETIC(NEGATE, x != 0 && x > INT32_MIN, -x);
	ARITHMETIC(INVERT, 1, ~x);
PLUS: FLOOR:
	ARITHMETIC(NUMERIC, 1, x);
LESS: LESS_EQUAL: MORE: MORE_EQUAL: POWER: TYPEOF: INSTANCEOF: IN: LOOSELY_EQUAL: TO_STRING: THROW:
	a = VALUE(2), b = VALUE(3);
operate:
	compactOperate(the, *pc, a, b, REGISTER(1));
	NEXT(4);

	COMPARISON(LESS, MORE_EQUAL, <);
	COMPARISON(LESS_EQUAL, MORE, <=);
	COMPARISON(MORE, LESS_EQUAL, >);
	COMPARISON(MORE_EQUAL, LESS, >=);
compare:
	compactOperate(the, OP_LESS + (*pc - OP_IF_LESS) % 4, a, b, &scratch);
	BRANCH(scratch.value.boolean == (*pc < OP_UNLESS_LESS), 5);
IF_EQUAL:
	INTEGERS(1, equals);
	BRANCH(x == y, 5);
UNLESS_EQUAL:
	INTEGERS(1, equals);
	BRANCH(x != y, 5);
equals:
	BRANCH(!fxIsSameSlot(the, (txSlot*)a, (txSlot*)b) != (*pc == OP_IF_EQUAL), 5);
IF_TRUE:
	a = VALUE(1);
	BRANCH(a->kind == XS_BOOLEAN_KIND ? a->value.boolean : isTrue(the, a), 4);
UNLESS_TRUE:
	a = VALUE(1);
	BRANCH(!(a->kind == XS_BOOLEAN_KIND ? a->value.boolean : isTrue(the, a)), 4);
IF_NULLISH: UNLESS_NULLISH:
	a = VALUE(1);
	BRANCH((a->kind == XS_UNDEFINED_KIND || a->kind == XS_NULL_KIND) == (*pc == OP_IF_NULLISH), 4);
JUMP:
	BRANCH(1, 3);

MOVE:
	setValue(REGISTER(1), VALUE(2));
	NEXT(3);
SHORT:
	setInteger(REGISTER(1), S2(2));
	NEXT(4);
INTEGER:
	setInteger(REGISTER(1), (txInteger)(U2(2) | (txU4)U2(4) << 16));
	NEXT(6);
CONSTANT:
	setValue(REGISTER(1), constantAt(U2(2)));
	NEXT(4);

	/* The object of these four is always in a register. */
METHOD: GETTER:
	z = (txInteger)placeForClass(REGISTER(2), compactCode + PLACE(6));
	if (z == 0) {
		/* The rest of the instruction is a GET, with three more bytes. */
		y = 9;
		goto get;
	}
	if (*pc == OP_GETTER) {
		a = REGISTER(2), x = 0, y = 9;
		goto enter;
	}
	slot = REGISTER(1), slot->kind = CODE_KIND, slot->value.integer = z;
	NEXT(9);
GET:
	y = 6;
get:
	if ((slot = ownProperty(REGISTER(2), unlisted, U2(3), pc[5], 0))) {
		setValue(REGISTER(1), slot);
		NEXT(y);
	}
	compactGet(the, REGISTER(2), U2(3), REGISTER(1));
	NEXT(y);
SET:
	if ((slot = ownProperty(REGISTER(2), unlisted, U2(3), pc[5], XS_DONT_SET_FLAG | XS_MARK_FLAG))) setValue(slot, VALUE(1));
	else compactSet(the, REGISTER(2), U2(3), VALUE(1));
	NEXT(6);
GET_AT:
	compactGetAt(the, VALUE(2), VALUE(3), REGISTER(1));
	NEXT(4);
SET_AT:
	compactSetAt(the, VALUE(1), VALUE(2), VALUE(3));
	NEXT(4);

CALL_CODE:
	z = PLACE(2), a = smalls, x = pc[5], y = 6;
	goto enter;
CALL:
	a = VALUE(3), b = VALUE(2), x = pc[4], y = 5;
	if (b->kind != CODE_KIND) goto leave;
	z = b->value.integer;
	/* z is the function's place, and `a` its `this`. Its x arguments begin at the offset y. */
enter: {
	const txU1* function = compactCode + z;
	int count = x < function[0] ? x : function[0];
	slot = allocate(the, registers, function, FIRST_PARAMETER + count);
	slot[LINK].ID = pc[1];
	pc += y;
	slot[LINK].value.frame.code = (txByte*)pc + x;
	slot[LINK].value.frame.scope = registers;
	setValue(slot + THIS, a);
	for (txSlot* to = slot + FIRST_PARAMETER; count > 0; count--, pc++) setValue(to++, VALUE(0));
	registers = slot;
	pc = function;
	NEXT(2);
}
RETURN:
	slot = registers[LINK].value.frame.scope;
	setValue(slot + registers[LINK].ID, VALUE(1));
	pc = (const txU1*)registers[LINK].value.frame.code;
	if (!pc) return;
	the->stack = registers = slot;
	NEXT(0);

NEW:
	a = C_NULL, b = VALUE(2);
	goto leave;
CALL_NATIVE:
	a = smalls, b = constantAt(U2(2));
leave:
	x = pc[4];
	compactBeginCall(the, b, a, x);
	for (y = 5; y < 5 + x; y++) push(the, VALUE(y));
	if (*pc == OP_CALL_NATIVE) compactEndNativeCall(the, b, x, REGISTER(1));
	else compactEndCall(the, x, REGISTER(1));
	NEXT(5 + x);
}

void compactEnter(txMachine* the, unsigned place)
{
	const txU1* function = compactCode + place;
	int count = mxArgc < function[0] ? mxArgc : function[0];
	if (!compactConstants) {
		compactConstants = fxOrdinaryGetProperty(the, mxFunction->value.reference, compactConstantsId, 0, XS_OWN)
			->value.reference->next;
		compactTestItself(the);
	}
	/* A write that fails must throw, also in the engine's functions. */
	the->frame->flag |= XS_STRICT_FLAG;
	txSlot* registers = allocate(the, the->stack, function, FIRST_PARAMETER + count);
	registers[LINK].ID = 0;
	registers[LINK].value.frame.code = C_NULL;
	registers[LINK].value.frame.scope = mxResult;
	setValue(registers + THIS, mxThis);
	for (int i = 0; i < count; i++) setValue(registers + FIRST_PARAMETER + i, mxArgv(i));
	run(the, registers, function + 2);
}
