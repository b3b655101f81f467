/* Searches a property that the table of found.h does not have, and adds it to the table. */
#ifndef BALSA_SEARCH_H
#define BALSA_SEARCH_H

#include "found.h"

static inline txBoolean isInRam(const txSlot* instance, txID id)
{
	return id && !instance->ID && !(instance->flag & (XS_EXOTIC_FLAG | XS_DONT_MARSHALL_FLAG));
}

static inline txSlot* ownProperty(const txSlot* instance, txID id)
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
static inline txSlot* propertyOfClass(txMachine* the, txSlot* instance, txID id)
{
	txSlot* prototype = fxGetPrototype(the, instance);
	if (!prototype || !(prototype->flag & XS_DONT_MARSHALL_FLAG) || !the->colors || id >= the->keyOffset) return C_NULL;
	txSlot* property = prototype + the->colors[id];
	return property->ID == id && property->kind != XS_INSTANCE_KIND && property->flag & XS_DONT_SET_FLAG ? property
		: C_NULL;
}

/*
 * The property takes its first row, and the one that stood there moves to its other row. If that drops a third property,
 * the table rests for some searches. A turn asks for its properties in a cycle, so the dropped one would soon drop
 * another.
 */
static inline txSlot* remember(const txSlot* instance, txID id, txSlot* property)
{
	enum { SEARCHES_AFTER_A_DROP = 13 };
	if (engineFound.patience > 0) {
		engineFound.patience--;
		return property;
	}
	Found* row = foundRow(instance, id);
	FoundKey key = foundKey(instance, id);
	if (row->key && row->key != key) {
		Found* other = otherRow(row, row->key);
		if (other->key) engineFound.patience = SEARCHES_AFTER_A_DROP;
		*other = *row;
	}
	*row = (Found){ key, property };
	engineFound.isFilled = 1;
	return property;
}

/* Returns an own property of an object in RAM, or NULL. */
static inline txSlot* searchOwnAndRemember(txSlot* instance, txID id)
{
	txSlot* property = isInRam(instance, id) ? ownProperty(instance, id) : C_NULL;
	return property ? remember(instance, id, property) : C_NULL;
}

/*
 * Returns an own property of an object in flash, such as `Math.min`, or NULL. No write takes a property in flash from the
 * table. It copies the object to new slots first, and that clears the table.
 */
static inline txSlot* searchFlashAndRemember(txMachine* the, txSlot* instance, txID id)
{
	if (!id || instance->flag & XS_EXOTIC_FLAG || (instance->ID && the->aliasArray[instance->ID])) return C_NULL;
	txSlot* property = fxOrdinaryGetProperty(the, instance, id, 0, XS_OWN);
	return property && property->flag & XS_MARK_FLAG ? remember(instance, id, property) : C_NULL;
}

/* Returns an own property of an object, a frozen one of its class, or NULL. */
static inline txSlot* searchAndRemember(txMachine* the, txSlot* instance, txID id)
{
	if (!isInRam(instance, id)) return searchFlashAndRemember(the, instance, id);
	txSlot* property = ownProperty(instance, id);
	if (!property) property = propertyOfClass(the, instance, id);
	return property ? remember(instance, id, property) : C_NULL;
}

#endif
