/* Properties and elements for translated code. Nothing here allocates, throws or runs a script. */
#include "code.h"

#include "ordinary.h"
#include "../engine/elements.h"
#include "../engine/search.h"

static __attribute__((noinline)) const txSlot* search(txSlot* object, txID id)
{
	txSlot* property = searchAndRemember(engineMachine, object, id);
	return property ? property : searchPrototypes(engineMachine, object, id);
}

/* Each rarer case is a function of its own, so that the common one saves no registers. */
const txSlot* translatedProperty(txSlot* object, txID id)
{
	const Found* row = foundRow(object, id);
	FoundKey key = foundKey(object, id);
	if (__builtin_expect(row->key == key, 1)) return row->property;
	row = otherRow(row, key);
	return row->key == key ? row->property : search(object, id);
}

/* Properties of a class in the table are frozen (search.h). So a property that can be set is the object's own. */
static __attribute__((noinline)) txSlot* searchWritable(txSlot* object, txID id)
{
	txSlot* property = searchOwnAndRemember(object, id);
	return property ? ifWritable(property) : C_NULL;
}

txSlot* translatedWritable(txSlot* object, txID id)
{
	const Found* row = foundRow(object, id);
	FoundKey key = foundKey(object, id);
	if (__builtin_expect(row->key == key, 1)) return ifWritable(row->property);
	row = otherRow(row, key);
	return row->key == key ? ifWritable(row->property) : searchWritable(object, id);
}

const txSlot* translatedAlias(const txSlot* variable)
{
	const txSlot* alias = engineMachine->aliasArray[variable->ID];
	return alias ? alias : variable;
}

/* An image has only modules, so no script has declared a variable that could hide a global one. */
txSlot* globalOf(const txSlot* frame)
{
	txMachine* the = engineMachine;
	txSlot* module = mxFunctionInstanceHome(frame[3].value.reference)->value.home.module;
	txSlot* realm = mxModuleInstanceInternal(module)->value.module.realm;
	if (!realm) realm = mxModuleInstanceInternal(mxProgram.value.reference)->value.module.realm;
	return mxRealmGlobal(realm)->value.reference;
}

const txSlot* translatedGlobal(txSlot* global, txID id)
{
	const txSlot* variable = mxBehaviorGetProperty(engineMachine, global, id, 0, XS_ANY);
	return variable && variable->kind != XS_ACCESSOR_KIND ? variable : C_NULL;
}

int translatedGetElement(const txSlot* array, txIndex index, txSlot* result)
{
	return isTypedArray(array) ? readElementOf(array, index, result) : getItem(array, index, result);
}

int translatedSetElement(const txSlot* array, txIndex index, const txSlot* value)
{
	return isTypedArray(array) ? writeElementOf(array, index, value) : setItem(array, index, value);
}
