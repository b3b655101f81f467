/** Compares the list of a release with the list of today's code. */

/** `PLACE takes A or B`: today's code may take more there. */
const TAKES = /^(.*) takes (.*)$/;
/** `COMMAND needs OPTION`: today's command may need less, and nothing more. */
const NEEDS = /^(command .*) needs /;

function takenBy(lines: readonly string[]): Map<string, string[]> {
	const found = lines.map((line) => TAKES.exec(line)).filter((match) => match !== null);
	const taken = new Map<string, string[]>();
	for (const [, place, types] of found) taken.set(place, [...(taken.get(place) ?? []), ...types.split(" or ")]);
	return taken;
}

/** @returns the arguments, properties and options that a program must give today, and did not know */
function newDemands(released: readonly string[], today: readonly string[]): string[] {
	const taken = takenBy(released);
	const functions = new Set(released.map((line) => /^(.*) gives .*\bfunction\b/.exec(line)?.[1]));
	const isDemand = ([place, types]: [string, string[]]) => {
		const [, parent, step] = /^(type .*)(\.\w+|\(\d+\))$/.exec(place) ?? [];
		if (parent === undefined || taken.has(place) || types.includes("undefined")) return false;
		return step.startsWith("(") ? functions.has(parent) : taken.get(parent)?.join().includes("object");
	};
	const isNeed = (line: string) => released.includes(NEEDS.exec(line)?.[1] ?? "") && !released.includes(line);
	return [
		...[...takenBy(today)].filter(isDemand).map(([place]) => `${place} is new, and not optional`),
		...today.filter((line) => NEEDS.test(line) && isNeed(line)).map((line) => `${line}, which is new`),
	];
}

/** @returns the lines of the release that today's code does not keep, and its new demands */
export function losses(released: readonly string[], today: readonly string[]): string[] {
	const lines = new Set(today);
	const taken = takenBy(today);
	const isKept = (line: string) => {
		// No program uses a result that is void.
		if (lines.has(line) || NEEDS.test(line) || line.endsWith("() gives void")) return true;
		// A result that could be missing may now always be there.
		if (line.includes(" gives ") && lines.has(line.replace(/ or undefined$/, ""))) return true;
		const [, place, types] = TAKES.exec(line) ?? [];
		return types?.split(" or ").every((type) => taken.get(place)?.includes(type));
	};
	return [...released.filter((line) => !isKept(line)), ...newDemands(released, today)];
}
