/* The properties and elements that run.c leaves. The engine handles all but lengths, the values of ordinary objects, and plain arrays. */
#include "elements.h"

/* Returns the internal slot that makes an object exotic, unless the object has a copy in RAM. */
ALWAYS_INLINE txSlot* internalOf(const txSlot* object)
{
	const txSlot* instance = object->value.reference;
	return object->kind == XS_REFERENCE_KIND && instance->flag & XS_EXOTIC_FLAG && !instance->ID ? instance->next : C_NULL;
}

/* The prototype of a subclass is further from that of all typed arrays, and may have a `length` of its own. */
ALWAYS_INLINE int isBuiltIn(txMachine* the, const txSlot* array)
{
	const txSlot* prototype = array->value.reference->value.instance.prototype;
	return prototype && prototype->value.instance.prototype == mxTypedArrayPrototype.value.reference;
}

void compactGet(txMachine* the, const txSlot* object, txID id, txSlot* result)
{
	const txSlot* array = id == mxID(_length) ? internalOf(object) : C_NULL;
	if (array && array->ID == XS_ARRAY_BEHAVIOR && array->value.array.length <= INT32_MAX)
		return setInteger(result, (txInteger)array->value.array.length);
	/* The third slot is its last one, unless it has properties of its own. */
	if (array && array->kind == XS_TYPED_ARRAY_KIND && !array->next->next->next && bytesOf(array, 0) && isBuiltIn(the, object))
		return setInteger(result, (txInteger)lengthOf(array));
	if (object->kind == XS_REFERENCE_KIND && !(object->value.reference->flag & XS_EXOTIC_FLAG)) {
		const txSlot* property = fxOrdinaryGetProperty(the, object->value.reference, id, 0, XS_ANY);
		if (!property) return (void)(result->kind = XS_UNDEFINED_KIND);
		if (property->kind != XS_ACCESSOR_KIND) return setValue(result, property);
	}
	push(the, object);
	fxGetID(the, id);
	setValue(result, the->stack++);
}

void compactSet(txMachine* the, const txSlot* object, txID id, const txSlot* value)
{
	txSlot* stack = the->stack;
	push(the, value);
	push(the, object);
	fxSetID(the, id);
	the->stack = stack;
}

/* Returns the element of an array, unless it is a hole or an accessor. */
ALWAYS_INLINE txSlot* itemAt(txMachine* the, const txSlot* object, const txSlot* key)
{
	txSlot* array = key->kind == XS_INTEGER_KIND && key->value.integer >= 0 ? internalOf(object) : C_NULL;
	txSlot* item = array && array->ID == XS_ARRAY_BEHAVIOR ? fxGetIndexProperty(the, array, (txIndex)key->value.integer) : C_NULL;
	return item && item->kind != XS_ACCESSOR_KIND ? item : C_NULL;
}

/* It stands apart, so that the usual case needs no frame on the machine stack. */
static __attribute__((noinline)) void getAnyAt(txMachine* the, const txSlot* object, const txSlot* key, txSlot* result)
{
	const txSlot* item = itemAt(the, object, key);
	if (item) setValue(result, item);
	else compactAsk(the, OP_GET_AT, object, key, key, result);
}

/* As in fxGetIndexProperty, an array has no holes if its chunk has as many slots as its length says. */
void compactGetAt(txMachine* the, const txSlot* object, const txSlot* key, txSlot* result)
{
	const txSlot* array = key->kind == XS_INTEGER_KIND ? internalOf(object) : C_NULL;
	const txSlot* items = array && array->ID == XS_ARRAY_BEHAVIOR ? array->value.array.address : C_NULL;
	if (RARELY(!items)) return getAnyAt(the, object, key, result);
	txIndex index = (txIndex)key->value.integer, count = ((const txChunk*)items - 1)->size / sizeof(txSlot);
	if (RARELY(count != array->value.array.length || index >= count || items[index].kind == XS_ACCESSOR_KIND))
		return getAnyAt(the, object, key, result);
	setValue(result, items + index);
}

void compactSetAt(txMachine* the, const txSlot* object, const txSlot* key, const txSlot* value)
{
	txSlot unused, *item = itemAt(the, object, key);
	if (item && !(item->flag & READ_ONLY)) setValue(item, value);
	else compactAsk(the, OP_SET_AT, object, key, value, &unused);
}
