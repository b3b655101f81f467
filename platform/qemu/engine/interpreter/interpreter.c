/*
 * The engine's interpreter, compiled from its own source, with five changes that make it faster. Without them, a cluster
 * takes 1,572,000 instructions for each entry that it commits at depth 1.
 *
 * 1. Its variables are in registers (184,000 less). The whole interpreter is one function, and it calls setjmp where
 *    JavaScript begins a `try`. Variables that are alive across setjmp must be in memory, because setjmp returns twice.
 *    These would be the stack pointer, the program counter and others that every instruction uses. So no variable stays
 *    alive there: all are saved before the call and restored after it. On the second return, the engine's source takes
 *    the values that count from the jump record.
 * 2. It finds properties without a search (properties.h), and elements of typed arrays without their accessor
 *    (elements.h).
 * 3. It reads the next instruction where that is needed, handles the common case of some instructions first, and has a
 *    constant for the end of the stack. host/build/toolchain/interpreter.ts makes these edits of the source.
 * 4. It executes frequent sequences of instructions at once (fusions.h).
 * 5. It tests the stack's bound at calls and at rarer instructions, not at each push (43,000 less).
 *
 * It also calls the functions that were translated to C, and goes on where they exit (../translated).
 *
 * Moddable's own build of the engine, for an ESP32, has neither these changes nor those of the other files here.
 */
/* The compiler's guesses about branches and loops are wrong for an interpreter. This saves 22,000 instructions. */
#pragma GCC optimize("no-reorder-blocks", "no-guess-branch-probability", "no-tree-pre", "no-ivopts")
#include "fused.h"
#include "../image.h"

#include "../../translated/translated.h"

/* Runs the translation of the function whose frame was just made, if it has one. `slot` is the function's code. */
#define enterTranslation \
	if (slot->next->ID) { \
		mxSaveState; \
		if (translatedEnter(the, slot->next->ID) == TRANSLATED_RETURNED) { \
			slot = mxFrameThis; \
			goto XS_CODE_END_ALL; \
		} \
		mxRestoreState; \
	}

#define resumeTranslation \
	if (count == TRANSLATED_RESUME) { \
		mxRestoreState; \
		goto XS_CODE_JUMP; \
	}

/* Without this, a product or remainder of integers is 0 where the language and V8 have -0. */
#define mxMinusZero 1

/* The other setjmp in that file is in a function without these variables, so it stays as it is. */
#undef mxTry
#define mxTry(THE) \
	txJump __JUMP__ = { .nextJump = (THE)->firstJump, .stack = (THE)->stack, .scope = (THE)->scope, \
		.frame = (THE)->frame, .code = (THE)->code, .flag = 0 }; \
	(THE)->firstJump = &__JUMP__; \
	if (setjmp(__JUMP__.buffer) == 0) {

/* Volatile, because the compiler would otherwise recognize the values and keep them alive. */
static volatile struct {
	txSlot *stack, *scope, *frame, *environment, *slot;
	txByte* code;
	txS4 offset;
} kept;

/* Indexes from a Float64Array are doubles, and the library's remainder takes 60 instructions. */
static inline txNumber remainderOf(txNumber a, txNumber b)
{
	if (a > 0 && a <= UINT32_MAX && b >= 1 && b <= UINT32_MAX && (txU4)a == a && (txU4)b == b) return (txU4)a % (txU4)b;
	return fmod(a, b);
}
#undef c_fmod
#define c_fmod remainderOf

typedef uint64_t __attribute__((may_alias)) HalfSlot;

/* Begins a new slot of the stack in one write: link, name and flags are zero, and with the kind they are half a slot. */
#if UINTPTR_MAX > 0xffffffffu
#define beginSlot(SLOT, KIND) \
	(SLOT)->next = C_NULL; \
	mxInitSlotKind(SLOT, KIND)
#else
#define beginSlot(SLOT, KIND) (*(HalfSlot*)(SLOT) = (uint64_t)((KIND) & 0xff) << 32)
#endif

/*
 * Makes room on the stack without a test of its bound, because the last test left room (../compiler/operands.c). On a
 * host, where time does not count, this is proven each time.
 */
#if UINTPTR_MAX > 0xffffffffu
#define pushUntested(COUNT) \
	do { \
		if (mxStack - (COUNT) < the->stackBottom) { \
			mxSaveState; \
			fxAbort(the, XS_FATAL_CHECK_EXIT); \
		} \
		mxStack -= (COUNT); \
	} while (0)
#else
#define pushUntested(COUNT) (mxStack -= (COUNT))
#endif

#undef c_setjmp
#define c_setjmp(BUFFER) \
	({ \
		kept.stack = stack, kept.scope = scope, kept.frame = frame, kept.environment = environment; \
		kept.slot = slot, kept.code = code, kept.offset = offset; \
		int returns = setjmp(BUFFER); \
		stack = kept.stack, scope = kept.scope, frame = kept.frame, environment = kept.environment; \
		slot = kept.slot, code = kept.code, offset = kept.offset; \
		jump = C_NULL, variable = C_NULL, address = C_NULL, index = 0, primitive = 0, byte = 0; \
		returns; \
	})
#include "edited-interpreter.c"
