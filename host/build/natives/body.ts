/** The code of one function while it is written, with its registers. platform/moddable/translated/code.h has the format. */
import type { Node } from "@babel/types";
import type { Guess, Owners } from "./classes.ts";

/** Thrown for a function that stays with the engine's interpreter. */
export class Untranslatable extends Error {}

/** A register, or a small constant if it is negative. */
export type Operand = number;
/** A byte, or C for one. Names and places are known only when the whole program is. */
export type Part = number | string | { readonly name: string } | { readonly place: string };

/** What a function may know of its program. */
export interface Program {
	/** @returns the place among the constants of an expression of the top level */
	constant(expression: string): number;
	/** "code" is a translated function, and "native" one of Balsa's functions in C. */
	kindOf(name: string): "code" | "native" | "constant" | "variable";
	readonly owners: Owners;
	/** For each use of a private method or getter that needs no search: the place of that function. */
	readonly targets: ReadonlyMap<Node, string>;
	/** @returns the place of a list of the classes that have a translated method or getter of this name, the likely first */
	listOf(kind: "method" | "get", name: string, guess: ReturnType<Guess>): string | undefined;
}

/** In a method, it is `this`. */
export const FIRST_PARAMETER = 1;
const REGISTERS_MAX = 127;
/** The label that leads a move to the next instruction. */
const NEXT = 2;
/** The table `compactSmalls` of run.c. */
const SMALLS = [
	...[undefined, null, false, true],
	...Array.from({ length: 52 }, (_, i) => i - 1),
	...[64, 100, 128, 200, 255, 256, 1000, 65_535],
];

/** @returns the operand for a value, if it is one of the small constants */
export function small(value: unknown): Operand | undefined {
	const at = SMALLS.findIndex((each) => Object.is(each, value));
	return at < 0 ? undefined : at - SMALLS.length;
}

export const UNDEFINED = small(undefined) as Operand;

export function bytesOf(value: number, count: number): number[] {
	return Array.from({ length: count }, (_, i) => (value >> (8 * i)) & 0xff);
}

export function sizeOf(parts: readonly Part[]): number {
	return parts.reduce((sum: number, part) => sum + (typeof part !== "object" ? 1 : "name" in part ? 2 : 3), 0);
}

export class Label {
	offset = 0;
}

interface Jump {
	readonly instruction: string;
	readonly operands: readonly Operand[];
	readonly target: Label;
	/** True once the distance has proved too long for a byte. */
	isFar: boolean;
}

type Line = Part[] | Jump | Label;

export const isByte = (value: number | undefined): value is number =>
	value !== undefined && Object.is((value << 24) >> 24, value);

const oppositeOf = (branch: string) => branch.replace(/IF|UNLESS/, (word) => (word === "IF" ? "UNLESS" : "IF"));

/** To go far, a move goes on to a JUMP, and a branch with the opposite condition skips one. */
function partsOf(line: Line, offset: number): Part[] {
	if (line instanceof Label) return [];
	if (Array.isArray(line)) return line;
	const { instruction, operands, target } = line;
	const jumpFrom = (start: number) => ["OP_JUMP", 0, ...bytesOf(target.offset - start, 2)];
	if (instruction === "JUMP") return jumpFrom(offset);
	if (!line.isFar) return [`OP_${instruction}`, ...operands, (target.offset - offset) / 2];
	if (instruction === "MOVE") return ["OP_MOVE", ...operands, NEXT, ...jumpFrom(offset + 4)];
	return [`OP_${oppositeOf(instruction)}`, ...operands, 4, ...jumpFrom(offset + 4)];
}

/** So many lines are seldom too far for a label. */
const NEAR_LINES = 48;

const returnIn = (line: Line | undefined) => (Array.isArray(line) && line[0] === "OP_RETURN" ? line[1] : undefined);

function labelsAt(lines: readonly Line[], at: number): Line[] {
	return lines[at] instanceof Label ? [lines[at], ...labelsAt(lines, at + 1)] : [];
}

/** A JUMP to a RETURN turns into that RETURN, which is shorter. */
function copyReturns(lines: Line[]): Line[] {
	const behind = (at: number) => lines[at + labelsAt(lines, at).length];
	return lines.map((line) => {
		if (!("target" in line) || line.instruction !== "JUMP") return line;
		const operand = returnIn(behind(lines.indexOf(line.target)));
		return operand === undefined ? line : ["OP_RETURN", operand];
	});
}

/** A branch that only skips a RETURN turns into the opposite branch to a later RETURN of the same operand. */
function shareReturns(lines: Line[]): Line[] {
	for (let at = lines.length - 3; at >= 0; at--) {
		const [branch, operand] = [lines[at], returnIn(lines[at + 1])];
		if (!("target" in branch) || !/^(IF|UNLESS)/.test(branch.instruction) || operand === undefined) continue;
		if (!labelsAt(lines, at + 2).includes(branch.target)) continue;
		const distance = lines.slice(at + 2, at + NEAR_LINES).findIndex((line) => returnIn(line) === operand);
		if (distance < 0) continue;
		const target = new Label();
		lines.splice(at + 2 + distance, 0, target);
		lines.splice(at, 2, { ...branch, instruction: oppositeOf(branch.instruction), target });
	}
	return lines;
}

/** A branch that goes far is longer, and so may put the target of another one out of reach. */
function assemble(lines: readonly Line[]): Part[] {
	let size = 0;
	const offsets = lines.map((line) => {
		const offset = size;
		if (line instanceof Label) line.offset = offset;
		size += sizeOf(partsOf(line, offset));
		return offset;
	});
	if (size > 0x7fff) throw new Untranslatable("it is too long");
	const far = lines.filter(
		(line, i): line is Jump => "target" in line && !line.isFar && !isByte((line.target.offset - offsets[i]) / 2),
	);
	for (const jump of far) jump.isFar = true;
	return far.length > 0 ? assemble(lines) : lines.flatMap((line, i) => partsOf(line, offsets[i]));
}

interface Variable {
	readonly register: number;
	readonly isConstant: boolean;
	isDeclared: boolean;
}

export class Body {
	/** The first free register. */
	top = FIRST_PARAMETER;
	readonly program: Program;
	/** How many registers the function needs. run.c always reads that of the first parameter, so it must exist. */
	private registers = FIRST_PARAMETER + 1;
	private lines: Line[] = [];
	/** What seldom runs stands behind the rest, so that it takes no room in the cache. */
	private readonly rare: Line[] = [];
	/** The latest move, which takes in a jump that follows it. */
	private moved?: { readonly line: Line | undefined; readonly operands: readonly Operand[] };
	/** The innermost comes first. */
	private readonly scopes: Map<string, Variable>[] = [];

	constructor(program: Program) {
		this.program = program;
	}

	allocate(): number {
		if (this.top === REGISTERS_MAX) throw new Untranslatable(`it needs more than ${REGISTERS_MAX} registers`);
		this.registers = Math.max(this.registers, this.top + 1);
		return this.top++;
	}

	/** Gives registers to variables while `write` runs. @param names each with true if it is a constant */
	scope(names: readonly (readonly [string, boolean])[], write: () => void): void {
		const { top } = this;
		const variable = (isConstant: boolean) => ({ register: this.allocate(), isConstant, isDeclared: false });
		this.scopes.unshift(new Map(names.map(([name, isConstant]) => [name, variable(isConstant)])));
		write();
		this.scopes.shift();
		this.top = top;
	}

	/** @returns undefined for a name of the module, or a global one */
	variable(name: string): Variable | undefined {
		return this.scopes.find((scope) => scope.has(name))?.get(name);
	}

	/** @returns true if an expression may read the register by a name */
	isNamed(register: number): boolean {
		return this.scopes.some((scope) =>
			[...scope.values()].some((each) => each.register === register && each.isDeclared),
		);
	}

	emit(instruction: string, ...operands: Part[]): void {
		this.lines.push([`OP_${instruction}`, ...operands, ...(sizeOf(operands) % 2 === 0 ? [0] : [])]);
	}

	move(to: number, from: Operand): number {
		if (to === from) return to;
		const value = from < 0 ? SMALLS.at(from) : undefined;
		if (typeof value === "boolean") this.emit("BOOLEAN", to, Number(value), NEXT);
		else if (typeof value === "number" && value < 0x8000) this.emit("SHORT", to, ...bytesOf(value, 2));
		else this.emit("MOVE", to, from, NEXT);
		this.moved = { line: this.lines.at(-1), operands: [to, from] };
		return to;
	}

	jump(target: Label, instruction = "JUMP", register = 0, other: Operand = 0): void {
		const { lines, moved } = this;
		if (instruction === "JUMP" && moved && moved.line === lines.at(-1))
			lines.splice(-1, 1, { instruction: "MOVE", operands: moved.operands, target, isFar: false });
		else lines.push({ instruction, operands: [register, other], target, isFar: false });
	}

	mark(label: Label): void {
		this.lines.push(label);
	}

	/** @param write must end with a jump or a throw */
	seldom(write: () => void): void {
		const { lines } = this;
		this.lines = [];
		write();
		this.rare.push(...this.lines);
		this.lines = lines;
	}

	finish(parameters: number): Part[] {
		return [parameters, this.registers, ...assemble(shareReturns(copyReturns([...this.lines, ...this.rare])))];
	}
}
