/** Reads the bytecode compiler's listing (platform/qemu/compiler/compiler.c), and divides it into functions. */

export interface Instruction {
	/** Offset in the module's code. */
	readonly offset: number;
	/** Offset of the function's next instruction. */
	readonly next: number;
	/** The engine's name without the width of the operand: `get_local` for GET_LOCAL_1 and GET_LOCAL_2. */
	readonly name: string;
	/** A number, the index of a variable, the number of an identifier, or the offset to which a branch leads. */
	readonly operand: number;
	readonly identifier?: string;
}

/** A place in the TypeScript source: a path from the repository's root, and a line from 1. */
export interface Origin {
	readonly file: string;
	readonly line: number;
}

export interface BytecodeFunction {
	/** "FILE NAME", for example "core/journal/log.ts write". Functions of one file may share a name. */
	readonly title: string;
	/** By offset, in order. The functions inside this one are left out. */
	readonly instructions: ReadonlyMap<number, Instruction>;
	/** The name of the property, if the function is its getter. */
	readonly getterOf: string | undefined;
	/** Offset of the first instruction. */
	readonly start: number;
}

export interface Program {
	readonly functions: readonly BytecodeFunction[];
	/** The engine's number for each name in the program. */
	readonly identifiers: ReadonlyMap<string, number>;
	originOf(offset: number): Origin | undefined;
}

export const ANONYMOUS = "(anonymous)";
/** XS_GETTER_FLAG, in the integer that follows `new_property`. */
const GETTER_FLAG = 0x20;
const SIGNED = /^(integer|branch)/;

function operandOf(name: string, bytes: Buffer): number {
	const width = bytes.length - 1;
	if (name === "number") return bytes.readDoubleLE(1);
	if (width === 0 || /^(string|bigint)/.test(name)) return 0;
	return SIGNED.test(name) ? bytes.readIntLE(1, width) : bytes.readUIntLE(1, width);
}

function parse(row: string): Instruction {
	const [place, fullName, hexadecimal, identifier] = row.split(" ");
	const [offset, bytes] = [Number(place), Buffer.from(hexadecimal, "hex")];
	// Without an operand, RUN finds the number of its arguments on the stack.
	const name = /^run(_tail)?$/.test(fullName) ? "run_spread" : fullName.replace(/_[124]$/, "");
	const next = offset + bytes.length;
	const operand = operandOf(name, bytes) + (name.startsWith("branch") ? next : 0);
	return { offset, next, name, operand, identifier };
}

/** @param index of the instruction behind a function's code @returns the property that the function becomes, if any */
function propertyAt(all: readonly Instruction[], index: number): { name?: string | undefined; isGetter?: boolean } {
	const { identifier, name } = all[index];
	if (/^(environment|store|store_arrow|pop)$/.test(name)) return propertyAt(all, index + 1);
	if (name === "new_property") return { name: identifier, isGetter: (all[index + 1].operand & GETTER_FLAG) !== 0 };
	return name === "set_property" ? { name: identifier } : {};
}

/** @param originOf gives the source of the instruction at an offset */
export function readListing(listing: string, originOf: Program["originOf"]): Program {
	const all = listing.trimEnd().split("\n").map(parse);
	const functions: BytecodeFunction[] = [];
	/** Collects the instructions from `first` on, up to an offset. @returns the index behind them */
	const collect = (first: number, end: number, own: Map<number, Instruction>): number => {
		let index = first;
		while (index < all.length && all[index].offset < end) {
			const instruction = all[index++];
			const { name, next, operand } = instruction;
			own.set(instruction.offset, instruction);
			if (name !== "code_archive") continue;
			const declared = all[index - 2].identifier;
			const instructions = new Map<number, Instruction>();
			index = collect(index, next + operand, instructions);
			const property = propertyAt(all, index);
			const title = `${originOf(next)?.file} ${declared ?? property.name ?? ANONYMOUS}`;
			functions.push({ title, instructions, getterOf: property.isGetter ? property.name : undefined, start: next });
		}
		return index;
	};
	collect(0, Infinity, new Map());
	const identifiers = new Map(
		all.flatMap(({ identifier, operand }) => (identifier === undefined ? [] : [[identifier, operand] as const])),
	);
	return { functions: functions.sort((one, other) => one.start - other.start), identifiers, originOf };
}
