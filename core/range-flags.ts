/** The flags of a read of a range. The store and the wire use the same numbers. */

/** The items come with empty values. */
export const KEYS_ONLY = 1;
/** The keys are only counted. */
export const COUNT_ONLY = 2;
