/** The rights of a user, as the command line names them. */
import { InvalidArgumentError } from "commander";
import { MAY_ADMINISTER, MAY_READ, MAY_READ_LOCALLY, MAY_WRITE } from "../../core/replica/kv/users.ts";

const RIGHTS = { read: MAY_READ, write: MAY_WRITE, admin: MAY_ADMINISTER, local: MAY_READ_LOCALLY };

export function rightsOf(text: string): number {
	let rights = 0;
	for (const word of text.split(",")) {
		const right = Object.hasOwn(RIGHTS, word) ? RIGHTS[word as keyof typeof RIGHTS] : undefined;
		if (right === undefined)
			throw new InvalidArgumentError("It must be read, write, admin or local, separated by commas.");
		rights |= right;
	}
	if ((rights & MAY_READ_LOCALLY) !== 0 && (rights & (MAY_READ | MAY_ADMINISTER)) === 0)
		throw new InvalidArgumentError("The right local goes with read or admin.");
	return rights;
}

export function rightsText(rights: number): string {
	return Object.entries(RIGHTS)
		.filter(([, right]) => (rights & right) !== 0)
		.map(([name]) => name)
		.join(",");
}
