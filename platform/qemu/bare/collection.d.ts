/**
 * Collects garbage on a bare processor. Afterwards the counter NATIVE_STACK_PEAK starts again from the caller's depth.
 * @returns the bytes of machine stack that the collection has used beyond that depth
 */
export function measureCollection(): number;
