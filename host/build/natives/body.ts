/** The code of one function while it is written, with its registers. platform/moddable/translated/code.h has the format. */
import type { Class } from "./classes";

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
	readonly classes: readonly Class[];
	/** @returns the place of a list of those among the classes that have a translated method or getter of this name */
	listOf(kind: "method" | "get", name: string, classes: readonly Class[]): string | undefined;
}

export const THIS = 1;
const REGISTERS_MAX = 127;
/** The table `smalls` of run.c. */
const SMALLS = [undefined, null, false, true, ...Array.from({ length: 60 }, (_, i) => i - 1)];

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

interface Instruction {
	readonly parts: readonly Part[];
	readonly target?: Label;
}

interface Variable {
	readonly register: number;
	readonly isConstant: boolean;
	isDeclared: boolean;
}

export class Body {
	/** The first free register. */
	top = THIS + 1;
	readonly program: Program;
	private registers = this.top;
	private lines: (Instruction | Label)[] = [];
	/** What seldom runs stands behind the rest, so that it takes no room in the cache. */
	private readonly rare: (Instruction | Label)[] = [];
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

	emit(instruction: string, ...operands: Part[]): void {
		this.lines.push({ parts: [`OP_${instruction}`, ...operands] });
	}

	move(to: number, from: Operand): number {
		if (to !== from) this.emit("MOVE", to, from);
		return to;
	}

	jump(target: Label, instruction = "JUMP", ...operands: Operand[]): void {
		this.lines.push({ parts: [`OP_${instruction}`, ...operands], target });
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
		const lines = [...this.lines, ...this.rare];
		let offset = 0;
		const offsets = lines.map((line) => {
			const start = offset;
			if (line instanceof Label) line.offset = offset;
			else offset += sizeOf(line.parts) + (line.target ? 2 : 0);
			return start;
		});
		if (offset > 0x7fff) throw new Untranslatable("it is too long");
		const partsOf = ({ parts, target }: Instruction, at: number) =>
			target ? [...parts, ...bytesOf(target.offset - at, 2)] : parts;
		const parts = lines.flatMap((line, i) => (line instanceof Label ? [] : partsOf(line, offsets[i])));
		return [parameters, this.registers, ...parts];
	}
}
