/** @returns the examples below a command's help, as lines that people can type */
export function example(...lines: string[]): string {
	return ["", "Example:", ...lines.map((line) => `  balsa ${line}`)].join("\n");
}
