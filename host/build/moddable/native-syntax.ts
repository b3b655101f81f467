/** XS binds a function or a class to C with `@ "symbol"`, which no other parser reads. */
export const NATIVE = /(\)|\bclass\b[\w\s$.]*?)\s*@\s*"(\w+)"/g;

/** @returns standard JavaScript, in which everything else keeps its offset */
export function withoutNatives(text: string): string {
	return text.replace(NATIVE, (all, head) => (head === ")" ? "){}" : head).padEnd(all.length));
}
