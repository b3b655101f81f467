/** Numbers as the page writes them. */
export const count = new Intl.NumberFormat("en").format;

export function seconds(ms: number, digits = 3): string {
	return `${(ms / 1000).toFixed(digits)} s`;
}

/** @returns the last digits of a number that is too long for its place */
export function short(number: number, digits: number): string {
	const text = String(number);
	return text.length > digits ? `…${text.slice(1 - digits)}` : text;
}
