/** @returns a text as one word for a shell */
export function quoted(text: string): string {
	return `'${text.replaceAll("'", "'\\''")}'`;
}
