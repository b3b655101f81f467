/**
 * Looks for signs in a program's code that something has a bound which the test has not reached. They only hold back
 * warnings, so a wrong sign costs little.
 */
import type { Program } from "../program.ts";

const REMOVES_ITEMS = /\.(shift|splice|pop|slice|filter|delete)\(|\.clear\(\)|\.length = |delete /;
const WRAPS_INDEX = /(\)|\+\+|\[\w+) % |\.get(UTC)?[HD]/;
const RESTARTS_OR_CHECKS = /(?<!(let|var|const) [\w$]+) = \[\]|\.length [<>=!]|\.(includes|indexOf|find|some)\(/;

export function mayBoundMemory({ ownCode }: Program): boolean {
	return REMOVES_ITEMS.test(ownCode) || WRAPS_INDEX.test(ownCode);
}

export function mayBoundStore({ ownCode }: Program): boolean {
	return /delete|\.(finish|work)\(| % /.test(ownCode) || WRAPS_INDEX.test(ownCode);
}

export function onlyAppendsTo(program: Program, variable: string): boolean {
	const { ownCode } = program;
	return ownCode.includes(`${variable}.push(`) && !mayBoundMemory(program) && !RESTARTS_OR_CHECKS.test(ownCode);
}
