/*
 * A table of the places where properties were found, by object and name. The engine finds a
 * property by walking the list of the object, then that of its class, and a node reads some 600 fields for each entry
 * that it commits.
 *
 * The table is cleared before a row could be wrong. A new property takes a new slot, and so does everything that reuses a
 * freed slot: memory.c clears the table then. forget.c clears it when a property is removed or a prototype replaced.
 */
#ifndef BALSA_FOUND_H
#define BALSA_FOUND_H

#include "xsAll.h"

/*
 * The number of a row is `place ^ name`, where an object's place is its address without the bits that are always zero:
 *
 *   key on a board     | name, bits 8 to 12 | place, bits 19 to 26, ^ name, bits 0 to 7 | place, bits 0 to 18 |
 *
 * The row's number gives back the lower bits of the name. So a key stands for exactly one object and one name, if there
 * are at most ENGINE_NAMES_MAX names.
 */
#if UINTPTR_MAX > 0xffffffffu
typedef uint64_t FoundKey;
enum { PLACE_BIT = 20 };
#else
typedef uint32_t FoundKey;
enum { PLACE_BIT = 0 };
#endif

typedef struct {
	FoundKey key;
	txSlot* property;
} Found;

_Static_assert(BALSA_FOUND_ROWS >= 256 && !(BALSA_FOUND_ROWS & (BALSA_FOUND_ROWS - 1)), "rows");

/* Aligned to its size, so that `otherRow` can work on addresses. */
extern Found foundRows[BALSA_FOUND_ROWS];

extern struct FoundState {
	/* Searches until rows are filled again. Code that allocates would only fill the table and clear it again. */
	int patience;
	int isFilled;
} engineFound;

/* Clears the table. */
extern void engineForget(void);

static inline __attribute__((always_inline)) FoundKey foundKey(const txSlot* instance, txID id)
{
#if UINTPTR_MAX > 0xffffffffu
	return (FoundKey)(uintptr_t)instance << 16 | id;
#else
	return (FoundKey)instance >> 4 ^ (FoundKey)id << 19;
#endif
}

/*
 * Returns the second row in which a key may stand, or the first for the second (cuckoo hashing: Pagh and Rodler, 2001).
 * The first rows of equal keys never differ in bit 1, because no region of the board has bit 24 in its addresses. The
 * distance always has that bit, so a key in its second row is not taken for an equal one in its first.
 */
static inline __attribute__((always_inline)) Found* otherRow(const Found* row, FoundKey key)
{
	uintptr_t distance = (uintptr_t)(key >> PLACE_BIT >> 1) % BALSA_FOUND_ROWS | 2;
	return (Found*)((uintptr_t)row ^ distance * sizeof(Found));
}

static inline __attribute__((always_inline)) Found* foundRow(const txSlot* instance, txID id)
{
	Found* row = &foundRows[((uintptr_t)(foundKey(instance, id) >> PLACE_BIT) ^ id) % BALSA_FOUND_ROWS];
	/* Otherwise the compiler keeps the row's number too, and has to save a register for it. */
	__asm__("" : "+r"(row));
	return row;
}

#endif
