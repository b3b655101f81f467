/* Fast access to properties for the interpreter: it looks in the table of found.h, and searches only if that has no row. */
#ifndef BALSA_PROPERTIES_H
#define BALSA_PROPERTIES_H

#include "../search.h"

static __attribute__((noinline)) txSlot* getProperty(txMachine* the, txSlot* instance, txID id, txIndex index,
	txFlag flag)
{
	txSlot* property = flag ? searchAndRemember(the, instance, id) : C_NULL;
	return property ? property : (*mxBehavior(instance)->getProperty)(the, instance, id, index, flag);
}

static __attribute__((noinline)) txSlot* setProperty(txMachine* the, txSlot* instance, txID id, txIndex index,
	txFlag flag)
{
	txSlot* property = flag ? searchOwnAndRemember(instance, id) : C_NULL;
	return property ? property : (*mxBehavior(instance)->setProperty)(the, instance, id, index, flag);
}

#undef mxBehaviorGetProperty
#define mxBehaviorGetProperty getProperty
#undef mxBehaviorSetProperty
#define mxBehaviorSetProperty setProperty

/* Returns the property of an object if the table has it and it is no accessor, else NULL. */
static inline __attribute__((always_inline)) txSlot* foundValue(const txSlot* object, txID id)
{
	if (object->kind != XS_REFERENCE_KIND) return C_NULL;
	const Found* row = foundRow(object->value.reference, id);
	FoundKey key = foundKey(object->value.reference, id);
	if (row->key != key && (row = otherRow(row, key))->key != key) return C_NULL;
	return (txU1)row->property->kind == XS_ACCESSOR_KIND ? C_NULL : row->property;
}

/* Properties of a class in the table are frozen (propertyOfClass). So a property that can be set is the object's own. */
#define isWritable(PROPERTY) ((PROPERTY) && !((PROPERTY)->flag & (XS_DONT_SET_FLAG | XS_MARK_FLAG)))

/* The interpreter tries these two first. If they do not apply, the engine's own code follows. */

#define getFoundProperty \
	{ \
		const txSlot* property = foundValue(mxStack, mxRunU2(1)); \
		if (property) { \
			mxStack->kind = property->kind; \
			mxStack->value = property->value; \
			mxNextCode(1 + sizeof(txID)); \
			mxBreak; \
		} \
	}

#define setFoundProperty \
	{ \
		txSlot* property = foundValue(mxStack + 1, mxRunU2(1)); \
		if (isWritable(property)) { \
			property->kind = mxStack[1].kind = mxStack->kind; \
			property->value = mxStack[1].value = mxStack->value; \
			mxStack++; \
			mxNextCode(1 + sizeof(txID)); \
			popValue; \
			mxBreak; \
		} \
	}

#endif
