/* Properties and elements. The engine handles all but plain arrays and the usual typed arrays. */
#include "code.h"

/* A buffer in RAM is aligned only to a word. */
typedef double __attribute__((may_alias, aligned(4))) Float64;
typedef txU4 __attribute__((may_alias)) Uint32;

/* A slot in flash has XS_MARK_FLAG. */
enum { READ_ONLY = XS_DONT_SET_FLAG | XS_MARK_FLAG };

/* Returns the internal slot that makes an object exotic, unless the object has a copy in RAM. */
ALWAYS_INLINE txSlot* internalOf(const txSlot* object)
{
	const txSlot* instance = object->value.reference;
	return object->kind == XS_REFERENCE_KIND && instance->flag & XS_EXOTIC_FLAG && !instance->ID ? instance->next : C_NULL;
}

/* Returns NULL if the buffer is detached, may change its size, or has one of the flags. */
ALWAYS_INLINE txU1* bytesOf(const txSlot* array, int flags)
{
	const txSlot *view = array->next, *buffer = view->next->value.reference->next;
	txU1* bytes = (txU1*)buffer->value.arrayBuffer.address;
	if (!bytes || (uintptr_t)bytes & 3 || buffer->next->value.bufferInfo.maxLength >= 0 || buffer->flag & flags) return C_NULL;
	return bytes + view->value.dataView.offset;
}

ALWAYS_INLINE txIndex lengthOf(const txSlot* array)
{
	return (txIndex)array->next->value.dataView.size >> array->value.typedArray.dispatch->shift;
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
		const txSlot* property = fxOrdinaryGetProperty(the, object->value.reference, id, 0, XS_OWN);
		if (property && property->kind != XS_ACCESSOR_KIND) return setValue(result, property);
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

/* An array without holes has a slot for each index. fxGetIndexProperty tests the same. */
ALWAYS_INLINE int isDense(const txSlot* array)
{
	const txChunk* items = (const txChunk*)array->value.array.address;
	return items && items[-1].size / sizeof(txSlot) == array->value.array.length;
}

/* Returns the element of an array, unless it is a hole or an accessor. */
static txSlot* itemAt(txMachine* the, const txSlot* object, const txSlot* key)
{
	txSlot* array = key->kind == XS_INTEGER_KIND && key->value.integer >= 0 ? internalOf(object) : C_NULL;
	txSlot* item = array && array->ID == XS_ARRAY_BEHAVIOR ? fxGetIndexProperty(the, array, (txIndex)key->value.integer) : C_NULL;
	return item && item->kind != XS_ACCESSOR_KIND ? item : C_NULL;
}

/* These functions make calls. They stand apart, so that an access to a typed array needs no frame on the machine stack. */
static __attribute__((noinline)) void getItem(txMachine* the, const txSlot* object, const txSlot* key, txSlot* result)
{
	const txSlot* item = itemAt(the, object, key);
	if (item) setValue(result, item);
	else compactAsk(the, OP_GET_AT, object, key, key, result);
}

static __attribute__((noinline)) void setItem(txMachine* the, const txSlot* object, const txSlot* key, const txSlot* value)
{
	txSlot unused, *item = itemAt(the, object, key);
	if (item && !(item->flag & READ_ONLY)) setValue(item, value);
	else compactAsk(the, OP_SET_AT, object, key, value, &unused);
}

static __attribute__((noinline)) void putNegative(Float64* element, txInteger integer) { *element = integer; }
static __attribute__((noinline)) void putWord(Uint32* element, const txSlot* value) { *element = compactWordIn(value); }

void compactGetAt(txMachine* the, const txSlot* object, const txSlot* key, txSlot* result)
{
	txSlot* array = key->kind == XS_INTEGER_KIND ? internalOf(object) : C_NULL;
	txInteger index = key->value.integer;
	if (array && array->kind == XS_TYPED_ARRAY_KIND) {
		const txU1* bytes = bytesOf(array, 0);
		txID type = bytes && (txIndex)index < lengthOf(array) ? array->value.typedArray.dispatch->constructorID : XS_NO_ID;
		if (type == _Float64Array) return compactSetNumber(result, ((const Float64*)bytes)[index]);
		if (type == _Uint8Array) return setInteger(result, bytes[index]);
		if (type == _Uint16Array) return setInteger(result, ((const Uint16*)bytes)[index]);
		if (type == _Uint32Array) return compactSetWord(result, ((const Uint32*)bytes)[index]);
		if (type == _Int32Array) return setInteger(result, (txInteger)((const Uint32*)bytes)[index]);
	} else if (array && array->ID == XS_ARRAY_BEHAVIOR && (txIndex)index < array->value.array.length && isDense(array)) {
		const txSlot* item = array->value.array.address + index;
		if (item->kind != XS_ACCESSOR_KIND) return setValue(result, item);
	}
	getItem(the, object, key, result);
}

/* Writes the bits of IEEE 754. The library takes twice as long, because no ESP32-C counts leading zeros in hardware. */
ALWAYS_INLINE void putDouble(Uint32* words, txInteger integer)
{
	if (integer < 0) return putNegative((Float64*)words, integer);
	if (integer == 0) return (void)(words[0] = words[1] = 0);
	txU4 digits = (txU4)integer, exponent = 1023 + 31;
#pragma GCC unroll 5
	for (unsigned shift = 16; shift > 0; shift /= 2)
		if (digits >> (32 - shift) == 0) digits <<= shift, exponent -= shift;
	words[0] = digits << 21;
	words[1] = exponent << 20 | digits << 1 >> 12;
}

void compactSetAt(txMachine* the, const txSlot* object, const txSlot* key, const txSlot* value)
{
	txSlot* array = key->kind == XS_INTEGER_KIND ? internalOf(object) : C_NULL;
	txInteger index = key->value.integer;
	if (array && array->kind == XS_TYPED_ARRAY_KIND) {
		txU1* bytes = bytesOf(array, READ_ONLY);
		txID type = bytes && (txIndex)index < lengthOf(array) ? array->value.typedArray.dispatch->constructorID : XS_NO_ID;
		if (value->kind == XS_INTEGER_KIND) {
			txInteger integer = value->value.integer;
			if (type == _Float64Array) return putDouble((Uint32*)bytes + 2 * index, integer);
			if (type == _Uint8Array) return (void)(bytes[index] = (txU1)integer);
			if (type == _Uint16Array) return (void)(((Uint16*)bytes)[index] = (txU2)integer);
			if (type == _Uint32Array || type == _Int32Array) return (void)(((Uint32*)bytes)[index] = (txU4)integer);
		} else if (value->kind == XS_NUMBER_KIND) {
			if (type == _Float64Array) return (void)(((Float64*)bytes)[index] = value->value.number);
			if (type == _Uint32Array) return putWord((Uint32*)bytes + index, value);
		}
	}
	setItem(the, object, key, value);
}
