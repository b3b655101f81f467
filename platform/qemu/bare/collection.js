/* Documented in collection.d.ts. */
export function measureCollection() @ "xs_measureCollection";
