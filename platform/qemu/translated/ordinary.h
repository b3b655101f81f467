/* Properties and arrays, by the engine's own functions. Only objects.c includes this file. */
#ifndef BALSA_ORDINARY_H
#define BALSA_ORDINARY_H

#include "runtime.h"

const txSlot unknownProperty = { .kind = XS_ACCESSOR_KIND };
static const txSlot missing = { .kind = XS_UNDEFINED_KIND };

static txBoolean isArray(const txSlot* object)
{
	return object->flag & XS_EXOTIC_FLAG && object->next->ID == XS_ARRAY_BEHAVIOR;
}

/* Other exotic objects, such as proxies, may run a script when they are asked for a name. */
static txBoolean isPlain(const txSlot* object, txID id)
{
	if (!(object->flag & XS_EXOTIC_FLAG) || isArray(object) || object->next->ID == XS_GLOBAL_BEHAVIOR) return 1;
	return object->next->ID == XS_TYPED_ARRAY_BEHAVIOR && id != mxID(_NaN) && id != mxID(_Infinity);
}

static __attribute__((noinline)) const txSlot* searchPrototypes(txMachine* the, txSlot* object, txID id)
{
	for (; object; object = fxGetPrototype(the, object)) {
		if (!isPlain(object, id)) return &unknownProperty;
		txSlot* property = isArray(object) ? mxBehaviorGetProperty(the, object, id, 0, XS_OWN)
			: fxOrdinaryGetProperty(the, object, id, 0, XS_OWN);
		if (property) return property;
	}
	return &missing;
}

/* A slot in flash has XS_MARK_FLAG. */
static txSlot* ifWritable(txSlot* property)
{
	return property->flag & (XS_DONT_SET_FLAG | XS_MARK_FLAG) || property->kind == XS_ACCESSOR_KIND ? C_NULL : property;
}

/* Returns the element of an array in RAM, unless it is a hole or an accessor. */
static inline txSlot* itemAt(const txSlot* array, txIndex index)
{
	if (!isArray(array) || array->ID) return C_NULL;
	txSlot* item = fxGetIndexProperty(engineMachine, array->next, index);
	return item && item->kind != XS_ACCESSOR_KIND ? item : C_NULL;
}

static __attribute__((noinline)) int getItem(const txSlot* array, txIndex index, txSlot* result)
{
	const txSlot* item = itemAt(array, index);
	if (item) setValue(result, item);
	return item != C_NULL;
}

static __attribute__((noinline)) int setItem(const txSlot* array, txIndex index, const txSlot* value)
{
	txSlot* item = itemAt(array, index);
	if (!item || !ifWritable(item)) return 0;
	setValue(item, value);
	return 1;
}

#endif
