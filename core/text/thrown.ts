/** The numbers in EVENT_EXCEPTION, which has no room for a text. They are on the wire, so add new ones at the end. */

export const CALLBACK_START = 0;
export const CALLBACK_STOP = 1;
export const CALLBACK_WATCH = 2;
export const CALLBACK_WORK = 3;
export const CALLBACK_COUNTER = 4;
export const CALLBACK_NAMES: readonly string[] = Object.freeze([
	"onStart",
	"onStop",
	"the callback of a watch",
	"the worker of a queue",
	"a pulse counter",
]);

/**
 * The names of errors, by number. "Error" also stands for every unlisted error, and for a thrown value that is not an
 * error.
 */
export const ERROR_NAMES: readonly string[] = Object.freeze([
	"Error",
	"ReferenceError",
	"TypeError",
	"RangeError",
	"SyntaxError",
	"ClusterError",
]);
