/**
 * Assertions that stay on in production. They state what must be true of this node and its cluster. A failed assertion
 * stops the node and reports the reason. Bad input from a peer or from flash never reaches an assertion.
 */

/** Assigning an error's name throws on an engine whose built-ins are frozen, and a field may compile to an assignment. */
export function nameError(error: Error, name: string): void {
	Object.defineProperty(error, "name", { value: name, configurable: true, enumerable: true, writable: true });
}

/** Thrown by `assert`. The platform prints it with its stack and restarts the board. */
class AssertionFailed extends Error {
	constructor(reason: string) {
		super(reason);
		nameError(this, "AssertionFailed");
	}
}

/**
 * Stops the node unless the condition holds.
 * @param condition cheap to evaluate, and true unless the node must stop
 * @param reason a constant string: building one would allocate on every call
 */
export function assert(condition: boolean, reason: string): asserts condition {
	if (!condition) throw new AssertionFailed(reason);
}
