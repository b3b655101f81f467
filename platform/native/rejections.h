/*
 * Lets XS report a rejection that nobody has caught, without a garbage collection. Include it after xsAll.h.
 *
 * XS lists each rejected promise without a handler in two slots: a weak reference to the promise, and the reason. A handler
 * takes the promise off the list again. At the end of each callback, `fxCheckUnhandledRejections` (xsPromise.c) reports the
 * entries whose reference a collection has cleared. But an idle board never collects, and a promise in a variable is never
 * garbage. So this code clears the reference of an entry that has stayed on the list.
 */
#ifndef BALSA_REJECTIONS_H
#define BALSA_REJECTIONS_H

/*
 * Call it at intervals. It gives an entry two whole intervals, because the job that adds the handler may still be waiting.
 * The age is kept in two flags of the reason's slot, which XS does not use there.
 */
static inline void rejectionsAge(txMachine *the)
{
	for (txSlot *promise = mxUnhandledPromises.value.reference->next; promise; promise = promise->next->next) {
		txSlot *reason = promise->next;

		if (reason->flag & XS_DONT_ENUM_FLAG)
			promise->value.weakRef.target = C_NULL;
		else
			reason->flag |= reason->flag & XS_DONT_DELETE_FLAG ? XS_DONT_ENUM_FLAG : XS_DONT_DELETE_FLAG;
	}
}

#endif
