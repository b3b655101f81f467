/* Fast access to properties for the interpreter: it looks in the table of found.h, and searches only if that has no row. */
#ifndef BALSA_PROPERTIES_H
#define BALSA_PROPERTIES_H

#include "found.h"

static txBoolean isInRam(const txSlot* instance, txID id)
{
	return id && !instance->ID && !(instance->flag & (XS_EXOTIC_FLAG | XS_DONT_MARSHALL_FLAG));
}

static txSlot* ownProperty(const txSlot* instance, txID id)
{
	txSlot* property = instance->next;
	while (property && property->flag & XS_INTERNAL_FLAG) property = property->next;
	while (property && property->ID != id) property = property->next;
	return property;
}

/*
 * Returns the property of an object's class if it is in flash and frozen, by the engine's own short cut (colors.c). The
 * table holds no other property of a class, because a write could give the object a property of its own.
 */
static txSlot* propertyOfClass(txMachine* the, txSlot* instance, txID id)
{
	txSlot* prototype = fxGetPrototype(the, instance);
	if (!prototype || !(prototype->flag & XS_DONT_MARSHALL_FLAG) || !the->colors || id >= the->keyOffset) return C_NULL;
	txSlot* property = prototype + the->colors[id];
	return property->ID == id && property->kind != XS_INSTANCE_KIND && property->flag & XS_DONT_SET_FLAG ? property
		: C_NULL;
}

static txSlot* remember(const txSlot* instance, txID id, txSlot* property)
{
	Found* row = foundRow(instance, id);
	if (engineFound.patience > 0) engineFound.patience--;
	else {
		row->key = foundKey(instance, id);
		row->property = property;
		engineFound.isFilled = 1;
	}
	return property;
}

static __attribute__((noinline)) txSlot* getProperty(txMachine* the, txSlot* instance, txID id, txIndex index,
	txFlag flag)
{
	if (!flag || !isInRam(instance, id)) return (*mxBehavior(instance)->getProperty)(the, instance, id, index, flag);
	txSlot* property = ownProperty(instance, id);
	if (!property) property = propertyOfClass(the, instance, id);
	return property ? remember(instance, id, property) : fxOrdinaryGetProperty(the, instance, id, index, flag);
}

static __attribute__((noinline)) txSlot* setProperty(txMachine* the, txSlot* instance, txID id, txIndex index,
	txFlag flag)
{
	txSlot* property = flag && isInRam(instance, id) ? ownProperty(instance, id) : C_NULL;
	return property ? remember(instance, id, property) : (*mxBehavior(instance)->setProperty)(the, instance, id, index, flag);
}

#undef mxBehaviorGetProperty
#define mxBehaviorGetProperty getProperty
#undef mxBehaviorSetProperty
#define mxBehaviorSetProperty setProperty

/* Returns the property of an object if the table has it and it is no accessor, else NULL. */
static inline __attribute__((always_inline)) txSlot* foundValue(const txSlot* object, txID id)
{
	if (object->kind != XS_REFERENCE_KIND) return C_NULL;
	const Found row = *foundRow(object->value.reference, id);
	if (row.key != foundKey(object->value.reference, id)) return C_NULL;
	return (txU1)row.property->kind == XS_ACCESSOR_KIND ? C_NULL : row.property;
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
