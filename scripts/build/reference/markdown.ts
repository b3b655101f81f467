/** The pieces of Markdown that the pages of the reference share. */

export function page(title: string, ...blocks: readonly string[]): string {
	const note = "<!-- `npm run reference` generates this page from the source. Edit the source, not this page. -->";
	return `${[`# ${title}`, note, ...blocks].filter(Boolean).join("\n\n")}\n`;
}

export function code(language: string, text: string): string {
	return `\`\`\`${language}\n${text}\n\`\`\``;
}

/**
 * Makes plain text safe for Markdown, and turns each `docs/store.md` into a link. Text between backticks stays as it
 * is.
 */
export function prose(text: string): string {
	const outside = (part: string) =>
		part.replace(/[<*]/g, "\\$&").replace(/(?<![\w/])docs\/([\w/-]+\.md(?:#[\w-]+)?)/g, "[docs/$1](../$1)");
	return text
		.split(/(`[^`]*`)/)
		.map((part, at) => (at % 2 === 0 ? outside(part) : part))
		.join("");
}

export function sentence(text: string): string {
	return text === "" ? "" : text[0].toUpperCase() + text.slice(1) + (/[.:]$/.test(text) ? "" : ".");
}

/** @returns a table, or "" if it would have no rows */
export function table(heads: readonly string[], rows: readonly (readonly string[])[]): string {
	const line = (cells: readonly string[]) =>
		`| ${cells.map((cell) => cell.replace(/\s+/g, " ").replaceAll("|", "\\|")).join(" | ")} |`;
	return rows.length === 0 ? "" : [line(heads), `|${"---|".repeat(heads.length)}`, ...rows.map(line)].join("\n");
}

/** @returns the anchor that GitHub gives to a heading */
export function anchorOf(heading: string): string {
	return heading
		.toLowerCase()
		.replace(/[^\w\- ]/g, "")
		.replaceAll(" ", "-");
}
