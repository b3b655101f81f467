/** Checks the options of `fairShare` that describe a site's capacity, and lists its limits, such as one per phase. */
import { checkOptions, checkRange, WEEK_MS } from "../../runtime/data.ts";
import { type Limit, type SafeAmounts, sumOf } from "./division.ts";

/**
 * The most capacity limits, such as mains phases, that `fairShare` accepts. Each board stores its share together with
 * the names of the limits that it uses, and that must fit into one value in every memory profile.
 */
const LIMITS_MAX = 8;
const NAME_LENGTH_MAX = 16;
const MEMBER_ID_MAX = 255;
/**
 * The lowest allowed value of the option `maxAgeMs`, because a board knows a stored value's age only to within two
 * seconds.
 */
const AGE_MS_MIN = 5000;

type LimitOptions = Partial<Omit<Limit, "name">>;

interface SiteOptions extends LimitOptions {
	readonly total: number;
	readonly limits?: Readonly<Record<string, LimitOptions>>;
}

/** @returns a phrase for an error message, such as " on L1"; "" if the limit has no name */
function where(name: string): string {
	return name && ` on ${name}`;
}

function checkSafe(safe: SafeAmounts, total: number, name: string): void {
	const isId = (board: string) => /^[1-9]\d*$/.test(board) && Number(board) <= MEMBER_ID_MAX;
	if (typeof safe !== "object" || Array.isArray(safe) || !Object.keys(safe).every(isId))
		throw new TypeError("the option safe gives amounts by member id, as in { 1: 6, 2: 6 }");
	for (const [board, amount] of Object.entries(safe)) checkRange(amount, `safe[${board}]${where(name)}`, 1, total);
	const sum = sumOf(safe);
	if (sum > total)
		throw new RangeError(`the safe amounts${where(name)} add up to ${sum}, which is more than the total of ${total}`);
}

function limitOf(name: string, own: LimitOptions, site: SiteOptions): Limit {
	const { total = site.total, maxAgeMs = site.maxAgeMs } = own;
	const safe = own.safe ?? site.safe ?? {};
	checkRange(total, `total${where(name)}`, 1, site.total);
	if (maxAgeMs !== undefined && maxAgeMs !== Infinity)
		checkRange(maxAgeMs, `maxAgeMs${where(name)}`, AGE_MS_MIN, WEEK_MS);
	checkSafe(safe, total, name);
	return { name, total, safe: { ...safe }, maxAgeMs };
}

export function limitsOf(site: SiteOptions): Limit[] {
	if (site.limits === undefined) return [limitOf("", {}, site)];
	const entries = Object.entries(site.limits);
	const isTable = !Array.isArray(site.limits) && entries.every(([, own]) => Object(own) === own);
	if (!isTable || entries.length === 0 || entries.length > LIMITS_MAX)
		throw new TypeError(
			`the option limits gives 1 to ${LIMITS_MAX} limits by name, as in { L1: {}, jetty: { total: 16 } }`,
		);
	return entries.map(([name, own]) => {
		if (!/^[\w-]+$/.test(name) || name.length > NAME_LENGTH_MAX)
			throw new RangeError(`the limit "${name}" needs a name of 1 to ${NAME_LENGTH_MAX} ASCII letters, digits, _ or -`);
		checkOptions(own, { total: "number", safe: "any", maxAgeMs: "number" });
		return limitOf(name, own, site);
	});
}

/** @returns the capacity limits, such as phases, that this board draws from: those named in `uses`, or else all */
export function usedOf(limits: readonly Limit[], uses: readonly string[] | undefined): readonly Limit[] {
	if (uses === undefined) return limits;
	const names = limits.map(({ name }) => name);
	if (names[0] === "")
		throw new TypeError("the option uses needs the option limits, which lists all limits of the site");
	if (!Array.isArray(uses) || uses.length === 0 || !uses.every((name) => names.includes(name)))
		throw new TypeError(`the option uses must be an array with one or more of ${names.join(", ")}`);
	return limits.filter(({ name }) => uses.includes(name));
}

/** Throws if `least`, the smallest share that board `id` can use, can never be granted under this capacity limit. */
export function checkLeast({ name, safe, total }: Limit, id: number, least: number): void {
	const left = total - sumOf(safe);
	checkRange(least, `least${where(name)}`, 1, total);
	if (safe[id] < least)
		throw new RangeError(`the safe amount of board ${id}${where(name)} is below its least amount of ${least}`);
	// A board that has not joined a cluster yet has the id 0, and is not checked.
	if (id !== 0 && safe[id] === undefined && left < least)
		throw new RangeError(
			`the safe amounts${where(name)} leave board ${id} only ${left}, which is below its least amount`,
		);
}
