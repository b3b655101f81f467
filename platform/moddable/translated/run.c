/*
 * Runs translated code. It handles integers, own properties, typed arrays and calls within that code, and is small enough to
 * stay in a chip's cache. Each instruction reads all its operands before it writes its result.
 */
#include "elements.h"

const txSlot* compactConstants;

/* What the engine may push for a getter or a setter, without a test of its stack. */
enum { SPARE_SLOTS = 10 };
/* METHOD gives a register this kind, and the place of a function, for the CALL that follows. No value has that kind. */
#define CODE_KIND XS_UNINITIALIZED_KIND

#define ONE(N) { .kind = XS_INTEGER_KIND, .value.integer = N }
#define FOUR(N) ONE(N), ONE(N + 1), ONE(N + 2), ONE(N + 3)
#define TWENTY(N) FOUR(N), FOUR(N + 4), FOUR(N + 8), FOUR(N + 12), FOUR(N + 16)
const txSlot compactSmalls[SMALLS] = {
	{ .kind = XS_UNDEFINED_KIND }, { .kind = XS_NULL_KIND },
	{ .kind = XS_BOOLEAN_KIND, .value.boolean = 0 }, { .kind = XS_BOOLEAN_KIND, .value.boolean = 1 },
	TWENTY(-1), TWENTY(19), FOUR(39), FOUR(43), FOUR(47),
	ONE(64), ONE(100), ONE(128), ONE(200), ONE(255), ONE(256), ONE(1000), ONE(65535),
};

/* The operands at an offset in the instruction. */
#define REGISTER(AT) (registers + pc[AT])
#define VALUE(AT) valueOf(pc[AT], registers, smallsEnd)
#define BYTE(AT) ((txS1)pc[AT])
#define U2(AT) (*(const Uint16*)(pc + (AT)))
#define PLACE(AT) (code + (U2(AT) | pc[(AT) + 2] << 16))

#define NEXT(BYTES) goto* labels[*(pc = KEPT(pc + (BYTES)))]
#define BRANCH(CONDITION) if (RARELY(CONDITION)) goto taken; NEXT(4)
/* Follows each call of C, so that the compiler need not keep these two across the call. */
#define RESET() property = own, lastObject = C_NULL

#define INTEGER_IN(SLOT, OTHERWISE) \
	({ const txSlot* operand = (SLOT); if (RARELY(operand->kind != integerKind)) goto OTHERWISE; operand->value.integer; })

/* HOLDS says that the result is an integer. -0 is none. */
#define RESULT_IF(HOLDS, RESULT) \
	if (RARELY(!(HOLDS))) goto operate; \
	z = (txInteger)(RESULT); \
	goto store
#define INTEGERS() x = INTEGER_IN(VALUE(2), operate), y = INTEGER_IN(VALUE(3), operate)
#define INTEGER_AND_BYTE() x = INTEGER_IN(REGISTER(2), operate), y = pc[3]

#define COMPARISON(NAME, OPERATOR) \
	NAME: BRANCH(INTEGER_IN(REGISTER(1), compare) OPERATOR INTEGER_IN(VALUE(2), compare))
#define BYTE_COMPARISON(NAME, OPERATOR) NAME: BRANCH(INTEGER_IN(REGISTER(1), compare) OPERATOR BYTE(2))

/*
 * An ordinary object in RAM without a copy has no flags and no name, and its properties are just a list. This gives the head
 * of that list. For any other value, it gives a slot that no other follows.
 */
#define PROPERTIES_OF(OBJECT) ({ \
	const txSlot* object = (OBJECT); \
	txSlot* head = object->value.reference; \
	if (RARELY((txU4)object->kind != referenceKind || head->KIND_FLAG_ID != instanceKind)) head = (txSlot*)smallsEnd - 1; \
	head; })

/* To pass a property takes half the time of looking at it. A guess leads into a row of these steps. */
#define PASS(LABEL) LABEL: if (RARELY(!(property = property->next))) goto access;
#define SHARED(LABEL) LABEL:

/*
 * Goes on to the property with the instruction's name, and leaves its kind in x. A slot has its name, flags and kind in one
 * word, so one comparison also rules out an accessor, an internal slot, and a property that is read-only or in flash.
 */
#define FIND_PLAIN() \
	y = (txInteger)((txU4)U2(2) << 16); \
	while (RARELY((txU4)(x = property->KIND_FLAG_ID ^ y) > referenceKind)) \
		if (!(property = property->next)) goto access
_Static_assert(sizeof(txID) == 2 && offsetof(txSlot, ID) == offsetof(txSlot, kind) + 2, "the name is the upper half of the word");

/* Leaves the index in x, and the array's type in y. */
#define FIND_ELEMENTS(AT, FLAGS, OTHERWISE) \
	x = INTEGER_IN(VALUE((AT) + 1), OTHERWISE); \
	if (RARELY((txU4)REGISTER(AT)->kind != referenceKind)) goto OTHERWISE; \
	if (!findElements(REGISTER(AT)->value.reference, x, FLAGS, &bytes, &y)) goto OTHERWISE

/* Returns 0 if the list has no row for the object's class. */
ALWAYS_INLINE int findFunction(const txSlot* object, const txU1* code, const txU1* pc, const txU1** function)
{
	if (RARELY(object->kind != XS_REFERENCE_KIND || object->value.reference->flag & XS_EXOTIC_FLAG)) return 0;
	const txSlot *prototype = object->value.reference->value.instance.prototype, *constants = constantAt(0);
	while (constants[U2(2)].value.reference != prototype) {
		if (BYTE(7) > 0) pc += 6;
		else if (BYTE(7) < 0) pc = PLACE(8);
		else return 0;
	}
	return *function = PLACE(4), 1;
}

/* Returns the instruction behind the words. */
ALWAYS_INLINE const txU1* behind(const txU1* words) { return (const txU1*)((uintptr_t)(words + 2 + *words) & ~(uintptr_t)1); }

/* Puts the registers of a function on the stack. The caller then fills so many parameters, and the rest is undefined. */
ALWAYS_INLINE txSlot* allocate(txMachine* the, txSlot* top, const txU1* function, int count)
{
	txSlot* registers = top - function[1];
	if (RARELY(registers - SPARE_SLOTS < the->stackBottom)) for (;;) fxOverflow(the, -function[1] - SPARE_SLOTS, C_NULL, 0);
	/* This may reach the parameters and the spare slots. */
	do top = KEPT(top - 4), top[0].kind = top[1].kind = top[2].kind = top[3].kind = XS_UNDEFINED_KIND;
	while (top > registers + FIRST_PARAMETER + count);
	registers[LINK].kind = XS_UNDEFINED_KIND;
	return the->stack = registers;
}

static void run(txMachine* the, txSlot* registers, const txU1* pc)
{
#define LABEL(NAME) &&NAME,
	static const void* const labelTable[] = { ALL_INSTRUCTIONS(LABEL) };
	const void* const* labels = KEPT(labelTable);
	const txU1* const code = KEPT(&compactCode[0]);
	const int integerKind = KEPT(+XS_INTEGER_KIND), instanceKind = KEPT(+XS_INSTANCE_KIND);
	const txU4 referenceKind = KEPT((txU4)XS_REFERENCE_KIND);
	const txSlot *const smallsEnd = KEPT(compactSmalls + SMALLS), *a, *b;
	/* The properties of the first parameter, and those that the next GET or SET searches. */
	txSlot *own = PROPERTIES_OF(registers + FIRST_PARAMETER), *property = own, *slot, scratch;
	/* A GET or SET tells by this address whether OBJECT stands before it. */
	const txU1 *lastObject = C_NULL, *function, *words, *back;
	txU1* bytes;
	txInteger x, y, z;
	NEXT(0);

ADD_BYTE: INTEGER_AND_BYTE(); RESULT_IF((z = (txInteger)((txU4)x + y)) >= x, z);
SUBTRACT_BYTE: INTEGER_AND_BYTE(); RESULT_IF((z = (txInteger)((txU4)x - y)) <= x, z);
MULTIPLY_BYTE: INTEGER_AND_BYTE(); RESULT_IF((txU4)x >> 24 == 0, x * y);
INCREMENT: x = INTEGER_IN(REGISTER(2), operate); RESULT_IF((z = (txInteger)((txU4)x + 1)) > x, z);
DECREMENT: x = INTEGER_IN(REGISTER(2), operate); RESULT_IF(x > INT32_MIN, x - 1);
MULTIPLY: INTEGERS(); RESULT_IF(!__builtin_mul_overflow(x, y, &z) && (z != 0 || (x | y) >= 0), z);
MODULO: INTEGERS(); RESULT_IF(x >= 0 && y > 0, x % y);
SUBTRACT: INTEGERS(); RESULT_IF(!__builtin_sub_overflow(x, y, &z), z);
ADD: INTEGERS(); RESULT_IF(!__builtin_add_overflow(x, y, &z), z);
store:
	slot = REGISTER(1), slot->kind = (txKind)integerKind, slot->value.integer = z;
	NEXT(4);

	/* The rarer operators share the code that reads their operands, to save room in the cache. */
DIVIDE: QUOTIENT: AND: OR: XOR: LEFT: RIGHT: UNSIGNED_RIGHT: IMUL: MIN: MAX: NEGATE: INVERT: PLUS: FLOOR: NUMERIC:
	INTEGERS();
	switch (*pc) {
	case OP_DIVIDE: RESULT_IF(y > 0 && x % y == 0, x / y);
	case OP_QUOTIENT: RESULT_IF(x >= 0 && y > 0, x / y);
	case OP_AND: RESULT_IF(1, x & y);
	case OP_OR: RESULT_IF(1, x | y);
	case OP_XOR: RESULT_IF(1, x ^ y);
	case OP_LEFT: RESULT_IF(1, (txU4)x << (y & 31));
	case OP_RIGHT: RESULT_IF(1, x >> (y & 31));
	case OP_UNSIGNED_RIGHT: RESULT_IF(x >= 0 || y & 31, (txU4)x >> (y & 31));
	case OP_IMUL: RESULT_IF(1, (txU4)x * (txU4)y);
	case OP_MIN: RESULT_IF(1, x < y ? x : y);
	case OP_MAX: RESULT_IF(1, x > y ? x : y);
	case OP_NEGATE: RESULT_IF(x != 0 && x > INT32_MIN, -x);
	case OP_INVERT: RESULT_IF(1, ~x);
	case OP_PLUS: case OP_FLOOR: case OP_NUMERIC: RESULT_IF(1, x);
	default: __builtin_unreachable();
	}
LESS: LESS_EQUAL: MORE: MORE_EQUAL: POWER: TYPEOF: INSTANCEOF: IN: LOOSELY_EQUAL: TO_STRING: THROW:
operate:
	x = *pc, b = VALUE(3);
	if (x >= OP_ADD_BYTE) x -= OP_ADD_BYTE - OP_ADD, b = &scratch, setInteger(&scratch, BYTE(3));
	compactOperate(the, x, VALUE(2), b, REGISTER(1));
	goto resume;

UNLESS_MORE_EQUAL: COMPARISON(IF_LESS, <);
UNLESS_MORE: COMPARISON(IF_LESS_EQUAL, <=);
UNLESS_LESS_EQUAL: COMPARISON(IF_MORE, >);
UNLESS_LESS: COMPARISON(IF_MORE_EQUAL, >=);
IF_EQUAL: BRANCH(INTEGER_IN(REGISTER(1), equate) == INTEGER_IN(VALUE(2), compare));
UNLESS_EQUAL: BRANCH(INTEGER_IN(REGISTER(1), equate) != INTEGER_IN(VALUE(2), compare));
equate:
	if (RARELY(!isNullish(b = VALUE(2)))) goto compare;
	BRANCH((REGISTER(1)->kind == b->kind) == (*pc == OP_IF_EQUAL));
UNLESS_MORE_EQUAL_BYTE: BYTE_COMPARISON(IF_LESS_BYTE, <);
UNLESS_MORE_BYTE: BYTE_COMPARISON(IF_LESS_EQUAL_BYTE, <=);
UNLESS_LESS_EQUAL_BYTE: BYTE_COMPARISON(IF_MORE_BYTE, >);
UNLESS_LESS_BYTE: BYTE_COMPARISON(IF_MORE_EQUAL_BYTE, >=);
	BYTE_COMPARISON(IF_EQUAL_BYTE, ==);
	BYTE_COMPARISON(UNLESS_EQUAL_BYTE, !=);
compare:
	x = *pc, b = VALUE(2);
	if (x >= OP_IF_LESS_BYTE) x -= OP_IF_LESS_BYTE - OP_IF_LESS, b = &scratch, setInteger(&scratch, BYTE(2));
	if ((y = x >= OP_UNLESS_LESS)) x -= OP_UNLESS_LESS - OP_IF_LESS;
	z = compactCompare(the, x, REGISTER(1), b);
	RESET();
	BRANCH(z != y);
IF_TRUE:
	if (RARELY(REGISTER(1)->kind != XS_BOOLEAN_KIND)) goto convert;
	BRANCH(REGISTER(1)->value.boolean);
UNLESS_TRUE:
	if (RARELY(REGISTER(1)->kind != XS_BOOLEAN_KIND)) goto convert;
	BRANCH(!REGISTER(1)->value.boolean);
convert:
	setValue(&scratch, REGISTER(1));
	z = scratch.kind == XS_REFERENCE_KIND || (!isNullish(&scratch) && fxToBoolean(the, &scratch));
	RESET();
	BRANCH(z == (*pc == OP_IF_TRUE));
IF_NULLISH: UNLESS_NULLISH:
	BRANCH(isNullish(REGISTER(1)) == (*pc == OP_IF_NULLISH));
BOOLEAN:
	slot = REGISTER(1), slot->kind = XS_BOOLEAN_KIND, slot->value.boolean = pc[2];
taken:
	NEXT(2 * BYTE(3));
JUMP:
	NEXT((txS2)U2(2));

MOVE:
	setValue(REGISTER(1), VALUE(2));
	NEXT(2 * BYTE(3));
SHORT:
	RESULT_IF(1, (txS2)U2(2));
INTEGER:
	setInteger(REGISTER(1), (txInteger)(U2(2) | (txU4)U2(4) << 16));
	NEXT(6);
CONSTANT:
	setValue(REGISTER(1), constantAt(U2(2)));
	NEXT(4);

METHOD: GETTER:
	if (RARELY(!findFunction(REGISTER(5), code, PLACE(2), &function))) {
		compactGet(the, REGISTER(5), *(const Uint16*)PLACE(2), REGISTER(1));
		RESET();
	} else if (*pc == OP_GETTER) {
		x = 1, words = pc + 4, back = pc + 6;
		goto enter;
	} else slot = REGISTER(1), slot->kind = CODE_KIND, slot->value.frame.code = (txByte*)function;
	NEXT(6);
	GUESSES(SHARED, FOLLOW_)
	property = PROPERTIES_OF(REGISTER(1));
	goto* labels[*pc + (OP_GET_0 - OP_FOLLOW_0)];
OBJECT:
	property = PROPERTIES_OF(REGISTER(1));
	lastObject = pc;
	NEXT(2);
	GUESSES(PASS, GET_)
	FIND_PLAIN();
	slot = REGISTER(1), slot->kind = (txKind)x, slot->value = property->value;
	property = own;
	NEXT(4);
	GUESSES(PASS, SET_)
	FIND_PLAIN();
	setValue(property, VALUE(1));
	property = own;
	NEXT(4);
access:
	a = *pc <= OP_FOLLOW_0 ? REGISTER(1) : lastObject == pc - 2 ? REGISTER(-1) : registers + FIRST_PARAMETER;
	if (*pc <= OP_GET_0) compactGet(the, a, U2(2), REGISTER(1));
	else compactSet(the, a, U2(2), VALUE(1));
	goto resume;

GET_AT:
	FIND_ELEMENTS(2, 0, getItem);
	/* KEPT prevents a table of jumps, which is slower than these tests. */
	if (y == _Float64Array) z = naturalOf((Double) { ((Float64*)bytes)[x] });
	else if (KEPT(y) == _Uint8Array) z = bytes[x];
	else if (y == _Uint16Array) z = ((Uint16*)bytes)[x];
	else if (y == _Uint32Array || y == _Int32Array) z = (txInteger)((Uint32*)bytes)[x];
	else goto getItem;
	if (z >= 0 || y == _Int32Array) goto store;
	if (y == _Float64Array) compactSetNumber(REGISTER(1), ((Float64*)bytes)[x]);
	else compactSetWord(REGISTER(1), (txU4)z);
	goto resume;
getItem:
	/* Otherwise the usual case would keep copies of the operands for this one. */
	pc = KEPT(pc);
	compactGetAt(the, REGISTER(2), VALUE(3), REGISTER(1));
	goto resume;
SET_AT:
	FIND_ELEMENTS(1, READ_ONLY, setItem);
	z = INTEGER_IN(a = VALUE(3), setNumber);
	if (y == _Float64Array && z >= 0) putNatural((Uint32*)bytes + 2 * x, z);
	else if (y == _Uint8Array) bytes[x] = (txU1)z;
	else if (y == _Uint16Array) ((Uint16*)bytes)[x] = (txU2)z;
	else if (y == _Uint32Array || y == _Int32Array) ((Uint32*)bytes)[x] = (txU4)z;
	else goto setNumber;
	NEXT(4);
setNumber:
	if (y == _Float64Array && isNumber(a)) ((Float64*)bytes)[x] = compactNumberIn(a);
	else if (y == _Uint32Array && isNumber(a)) ((Uint32*)bytes)[x] = compactWordIn(a);
	else goto setItem;
	goto resume;
setItem:
	pc = KEPT(pc);
	compactSetAt(the, REGISTER(1), VALUE(2), VALUE(3));
resume:
	RESET();
	NEXT(4);

CALL_NATIVE:
	compactCallNative(the, constantAt(U2(2)), pc + 4, REGISTER(1));
	RESET();
	pc = behind(pc + 4);
	NEXT(0);
CALL: NEW:
	a = REGISTER(2), words = pc + 3;
	if (RARELY(a->kind != CODE_KIND)) goto leave;
	function = (const txU1*)a->value.frame.code;
	goto call;
CALL_CODE:
	function = PLACE(2), words = pc + 5;
	goto call;
CALL_METHOD:
	words = pc + 5;
	if (RARELY(!findFunction(REGISTER(6), code, PLACE(2), &function))) {
		/* The collector does not see `scratch`, but cannot run until the function is on the stack. */
		compactGet(the, REGISTER(6), *(const Uint16*)PLACE(2), &scratch);
		a = &scratch;
		goto leave;
	}
call:
	x = *words < function[0] ? *words : function[0], back = behind(words);
	/* The function takes the first x words, and returns to `back`. */
enter:
	slot = allocate(the, registers, function, x);
	slot[LINK].ID = pc[1];
	slot[LINK].next = own;
	slot[LINK].value.frame.code = (txByte*)back;
	slot[LINK].value.frame.scope = registers;
	txSlot* to = slot + LINK;
	pc = words, words += x;
	if (x > 0) do setValue(to = KEPT(to + 1), VALUE(1)); while (++pc != words);
	registers = slot;
	property = own = PROPERTIES_OF(registers + FIRST_PARAMETER);
	pc = function;
	NEXT(2);
RETURN:
	slot = registers[LINK].value.frame.scope;
	setValue(slot + registers[LINK].ID, VALUE(1));
	pc = (const txU1*)registers[LINK].value.frame.code;
	if (RARELY(!pc)) return;
	property = own = registers[LINK].next;
	the->stack = registers = slot;
	NEXT(0);
leave:
	compactCall(the, a, words, REGISTER(1), *pc == OP_NEW);
	RESET();
	pc = behind(words);
	NEXT(0);
}

static void enter(txMachine* the, const txU1* function, int hasThis)
{
	int count = hasThis + mxArgc < function[0] ? hasThis + mxArgc : function[0];
	if (!compactConstants) {
		push(the, &mxGlobal);
		fxGetID(the, compactConstantsId);
		compactConstants = (the->stack++)->value.reference->next;
		compactTestItself(the);
	}
	/* A write that fails must throw, also in the engine's functions. */
	the->frame->flag |= XS_STRICT_FLAG;
	txSlot* registers = allocate(the, the->stack, function, count);
	registers[LINK].ID = 0;
	registers[LINK].value.frame.code = C_NULL;
	registers[LINK].value.frame.scope = mxResult;
	for (int i = 0; i < count; i++) setValue(registers + FIRST_PARAMETER + i, i < hasThis ? mxThis : mxArgv(i - hasThis));
	run(the, registers, function + 2);
}

void compactEnterFunction(txMachine* the, unsigned place) { enter(the, compactCode + place, 0); }
void compactEnterMethod(txMachine* the, unsigned place) { enter(the, compactCode + place, 1); }
