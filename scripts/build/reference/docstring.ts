/** Splits a docstring into its description and its tags. */

export interface Tag {
	/** For example "param". */
	readonly name: string;
	readonly text: string;
}

export function partsOf(docstring: string): { description: string; tags: Tag[] } {
	const [description, ...rest] = docstring.split(/(?:^|\s)@(param|returns|throws|example)\b/);
	const tags: Tag[] = [];
	for (let at = 0; at < rest.length; at += 2) tags.push({ name: rest[at], text: rest[at + 1].trim() });
	return { description: description.trim(), tags };
}
