/** Commands as text that people can type. */

/** @returns the examples below a command's help, as lines that people can type */
export function example(...lines: string[]): string {
	return ["", "Example:", ...lines.map((line) => `  balsa ${line}`)].join("\n");
}

/** @returns a text as one word for a shell */
export function quoted(text: string): string {
	return `'${text.replaceAll("'", "'\\''")}'`;
}
