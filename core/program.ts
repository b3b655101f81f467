/**
 * The encoding of a transaction, called its "program". It works as in etcd: if all comparisons hold, the first list of
 * operations is applied, otherwise the second list. It is a CBOR sequence (RFC 8742):
 *
 *   [comparisons, operations if they hold, operations else]                     (how many of each)
 *   comparisons times  [target, relation, number, key, end, value]
 *   operations times   [kind, number, key, second]
 *
 * `end` selects the keys: if it is empty, only `key`; if it is a single zero byte, all keys from `key` on; otherwise
 * the keys from `key` up to, but not including, `end`. A comparison over several keys must hold for each key, unless
 * its target is TARGET_COUNT. For a missing key, version, revisions and lease are 0, and a comparison of its value
 * never holds. The `number` of a PUT is its lease.
 *
 * There is no operation that reads. A client reads afterwards at the revision that the reply names.
 */

/** What a comparison looks at. */
export const TARGET_VERSION = 1;
export const TARGET_CREATE_REVISION = 2;
export const TARGET_MOD_REVISION = 3;
export const TARGET_VALUE = 4;
export const TARGET_LEASE = 5;
/** How many keys the range has. No other target can detect that a key of a range was deleted. */
export const TARGET_COUNT = 6;
/** The relation that the target must have to the comparison's number or value. */
export const EQUAL = 1;
export const NOT_EQUAL = 2;
export const LESS = 3;
export const GREATER = 4;
/** Kinds of operations. `second` is the value of a PUT, or the range's `end` of a DELETE. */
export const TRANSACTION_PUT = 1;
export const TRANSACTION_DELETE = 2;

export const HEADER_INTEGERS = 3;
export const COMPARISON_INTEGERS = 3;
export const OPERATION_INTEGERS = 2;
/**
 * The width in bits of each integer: the header's at indices 0 to 2, a comparison's at 3 to 5, an operation's at 6 and
 * 7.
 */
export const PROGRAM_WIDTHS: readonly number[] = Object.freeze([8, 8, 8, 8, 8, 48, 8, 48]);
