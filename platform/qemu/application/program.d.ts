/** The user's program. host/build/emulated/program.ts makes this module of its files. */

/**
 * Evaluates the program, and calls its default export as Moddable does.
 * @param provided the namespaces of the modules that it may import, by name
 * @returns what the default export has returned
 */
export default function program(
	provided: object,
	trace: (...texts: unknown[]) => void,
): Promise<{ readonly result: unknown }>;
