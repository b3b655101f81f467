/* Properties and elements for translated natives. Nothing here allocates, throws or runs a script. */
#include "code.h"

#include "../../native/translated/ordinary.h"

/* True for an object whose properties are just its list: it is not exotic, and it has no copy in RAM. */
ALWAYS_INLINE int isList(const txSlot* object) { return !(object->flag & XS_EXOTIC_FLAG) && !object->ID; }

/* An internal slot may have any number as its name, but these slots stand first. */
ALWAYS_INLINE txSlot* findOwn(const txSlot* object, txID id)
{
	txSlot* property = object->next;
	while (property && property->flag & XS_INTERNAL_FLAG) property = property->next;
	while (property && property->ID != id) property = property->next;
	return property;
}

const txSlot* translatedProperty(txSlot* object, txID id)
{
	/* The engine finds a property of an object in flash without a search. */
	if (!isList(object) || object->flag & XS_MARK_FLAG) return searchPrototypes(engineMachine, object, id);
	const txSlot* property = findOwn(object, id);
	return property ? property : searchPrototypes(engineMachine, fxGetPrototype(engineMachine, object), id);
}

txSlot* translatedWritable(txSlot* object, txID id)
{
	txSlot* property = isList(object) ? findOwn(object, id) : C_NULL;
	return property ? ifWritable(property) : C_NULL;
}

ALWAYS_INLINE int isTypedArray(const txSlot* object) { return object->next && object->next->kind == XS_TYPED_ARRAY_KIND; }

/* Returns the offset of an element in its buffer, or -1 if there is none. To read a BigInt would allocate. */
static txInteger offsetOf(const txSlot* array, txIndex index)
{
	const txTypeDispatch* type = array->next->value.typedArray.dispatch;
	txSlot* view = array->next->next;
	if (type->constructorID == _BigInt64Array || type->constructorID == _BigUint64Array) return -1;
	if (index >= (txIndex)fxGetDataViewSize(engineMachine, view, view->next) >> type->shift) return -1;
	return view->value.dataView.offset + (txInteger)(index << type->shift);
}

ALWAYS_INLINE txSlot* bufferOf(const txSlot* array) { return array->next->next->next->value.reference->next; }

int translatedGetElement(const txSlot* array, txIndex index, txSlot* result)
{
	if (!isTypedArray(array)) return getItem(array, index, result);
	txInteger offset = offsetOf(array, index);
	if (offset < 0) return 0;
	array->next->value.typedArray.dispatch->getter(engineMachine, bufferOf(array), offset, result, EndianNative);
	return 1;
}

int translatedSetElement(const txSlot* array, txIndex index, const txSlot* value)
{
	if (!isTypedArray(array)) return setItem(array, index, value);
	const txTypeDispatch* type = array->next->value.typedArray.dispatch;
	txInteger offset = offsetOf(array, index);
	if (offset < 0 || !ifWritable(bufferOf(array))) return 0;
	if (value->kind != XS_INTEGER_KIND && value->kind != XS_NUMBER_KIND) return 0;
	txSlot converted;
	setValue(&converted, value);
	type->coerce(engineMachine, &converted);
	type->setter(engineMachine, bufferOf(array), offset, &converted, EndianNative);
	return 1;
}
