/**
 * A function's frame at one instruction, as the translator follows it. Its methods write the C that keeps the real frame
 * in step. Slots stand where the interpreter has them, at these positions:
 *
 *    4     3         2       1       0      -1     -2 …
 *    this  function  target  result  frame  count  arguments  environment  locals  operands
 *
 * A **safe point** is an instruction at which all values are in their slots. If a guard fails, the interpreter goes on
 * at the last safe point (Hölzle, Chambers and Ungar, PLDI 1992, call this deoptimization). It repeats what came since, so
 * every side effect ends the safe point, and so does a write to a slot that the safe point needs.
 */
import { assignment, either, type Operand, type Type } from "./operands";

/** Thrown for a function that stays with the interpreter as a whole. */
export class Untranslatable extends Error {}

export const THIS = 4;

/** What a slot holds at a safe point. The runtime reads these letters. */
export const MARKS = Object.freeze({
	variable: "v",
	constant: "c",
	/** A parameter, whose value stays in the slot of its argument. */
	parameter: "p",
	/** A variable of an enclosing function, which stays in the function's environment. */
	captured: "e",
	uninitialized: "u",
	empty: "-",
});

export interface SafePoint {
	readonly offset: number;
	/** A letter of MARKS for each local and operand. */
	readonly layout: string;
	readonly parameters: number;
	/** Number of locals in scope. */
	readonly scope: number;
	/** For a call: the number of its arguments. */
	readonly argumentCount: number;
}

/** What all frames of a function share while it is translated. */
export interface Output {
	readonly parameters: number;
	readonly lines: string[];
	/** For a property that no C has used yet: the line that makes sure that it is no accessor. */
	readonly accessorGuards: Map<Operand, number>;
	/** The lowest position that the function writes. */
	lowest: number;
	/** @returns a name for a constant of C. An instruction gets the same names in each pass. */
	newName(): string;
	/** @returns the C label at which the function exits to a safe point */
	exitTo(point: SafePoint): string;
}

export class Frame {
	/** A letter of MARKS for each local in scope. */
	locals: string[] = [];
	/** Number of slots for locals. */
	reserved = 0;
	operands: Operand[] = [];
	point: SafePoint | undefined;
	private types = new Map<number, Type>();
	/** C constants by the expression that they hold, as long as that has the same value. */
	private known = new Map<string, string>();
	readonly output: Output;

	constructor(output: Output) {
		this.output = output;
	}

	copy(output = this.output): Frame {
		const { known, locals, operands, point, reserved, types } = this;
		const lists = { locals: [...locals], operands: [...operands], types: new Map(types), known: new Map(known) };
		return Object.assign(new Frame(output), lists, { point, reserved });
	}

	/** Keeps only what holds for another way to the same label too. @returns true if this frame has changed */
	merge(other: Frame): boolean {
		if (this.layout() !== other.layout() || this.locals.length !== other.locals.length)
			throw new Untranslatable("a variable is initialized on only some of the ways to a label");
		const state = () => JSON.stringify([this.point, [...this.types], this.known.size]);
		const before = state();
		if (JSON.stringify(this.point) !== JSON.stringify(other.point)) this.point = undefined;
		for (const [position, type] of this.types) this.types.set(position, either(type, other.typeAt(position)));
		for (const [expression, name] of this.known)
			if (other.known.get(expression) !== name) this.known.delete(expression);
		return state() !== before;
	}

	emit(line: string): void {
		this.output.lines.push(line);
	}

	/** @returns the name of a new constant of C */
	define(cType: string, expression: string): string {
		const name = this.output.newName();
		this.emit(`${cType} const ${name} = ${expression};`);
		return name;
	}

	/** @returns a constant that `make` has defined for this expression, now or earlier */
	once(expression: string, make: () => string): string {
		const name = this.known.get(expression) ?? make();
		this.known.set(expression, name);
		return name;
	}

	/** Forgets the constants whose expression has this text. */
	forget(text: string): void {
		for (const expression of this.known.keys()) if (expression.includes(text)) this.known.delete(expression);
	}

	// Slots

	get environment(): number {
		return -2 - this.output.parameters;
	}

	/** @param index from 1, as in the bytecode */
	localPosition(index: number): number {
		if (this.locals[index - 1] !== MARKS.parameter) return this.environment - index;
		return -2 - (index - 1 - this.capturedCount);
	}

	get capturedCount(): number {
		return this.locals.lastIndexOf(MARKS.captured) + 1;
	}

	/** @param depth from 0 at the bottom of the operand stack */
	operandPosition(depth: number): number {
		return this.environment - this.reserved - 1 - depth;
	}

	/** @returns a C pointer to a slot */
	slot(position: number): string {
		this.output.lowest = Math.min(this.output.lowest, position);
		return `SLOT(${position})`;
	}

	private typeAt(position: number): Type {
		return this.types.get(position) ?? "any";
	}

	typeOf(operand: Operand): Type {
		if (operand.place === "constant") return operand.type;
		return operand.place === "stack" ? this.typeAt(operand.position) : "any";
	}

	/** Notes what a guard has shown. */
	learn(operand: Operand, type: Type): void {
		if (operand.place === "stack") this.types.set(operand.position, type);
	}

	/** @returns a C pointer to a slot with the operand's value */
	pointerTo(operand: Operand): string {
		if (operand.place === "reserved") throw new Untranslatable("a slot of a frame is used as a value");
		if (operand.place === "stack") return this.slot(operand.position);
		this.output.accessorGuards.delete(operand);
		return operand.place === "constant" ? this.copyOf(operand) : operand.pointer;
	}

	/** As `pointerTo`, for a guard of the operand's kind. That guard fails for an accessor too, so it replaces the other. */
	pointerToGuard(operand: Operand): string {
		const line = this.output.accessorGuards.get(operand);
		if (line !== undefined) this.output.lines[line] = "";
		return this.pointerTo(operand);
	}

	private copyOf(operand: Operand): string {
		const name = this.output.newName();
		this.emit(`txSlot ${name};`);
		this.assign(`&${name}`, operand);
		return `(&${name})`;
	}

	/** Gives the slot that C points to the operand's value. */
	assign(slot: string, operand: Operand): void {
		const type = this.typeOf(operand);
		if (operand.place === "constant") this.emit(assignment(slot, type, operand.value));
		else if (type === "object") this.emit(assignment(slot, type, `${this.pointerTo(operand)}->value.reference`));
		else this.emit(`setValue(${slot}, ${this.pointerTo(operand)});`);
	}

	/** Copies the operands that are about to change where they are. */
	detach(isAffected: (operand: Operand) => boolean): void {
		this.operands = this.operands.map((operand) => {
			if (!isAffected(operand)) return operand;
			const type = this.typeOf(operand);
			if (type === "index") return { place: "constant", type, value: this.define("txIndex", this.indexIn(operand)) };
			return { place: "copy", pointer: this.copyOf(operand) };
		});
	}

	/** @returns the C expression for an operand of the type `index` */
	indexIn(operand: Operand): string {
		return operand.place === "constant" ? operand.value : `${this.pointerTo(operand)}->value.at.index`;
	}

	/** Call it before C writes a value of some type to a slot. @returns a C pointer to the slot */
	overwrite(position: number, type: Type): string {
		this.detach((operand) => operand.place === "stack" && operand.position === position);
		const mark = this.point?.layout[this.environment - 1 - position];
		if (position > this.environment || mark === MARKS.variable || mark === MARKS.constant) this.point = undefined;
		this.forget(this.slot(position));
		this.types.set(position, type);
		return this.slot(position);
	}

	store(position: number, operand: Operand): void {
		if (operand.place === "stack" && operand.position === position) return;
		this.assign(this.overwrite(position, this.typeOf(operand)), operand);
	}

	// Operands

	push(operand: Operand): void {
		this.operands.push(operand);
	}

	pop(): Operand {
		const operand = this.operands.pop();
		if (operand === undefined) throw new Untranslatable("the operand stack is empty");
		return operand;
	}

	get top(): Operand {
		return this.operands[this.operands.length - 1];
	}

	private isInPlace(depth: number): boolean {
		const operand = this.operands[depth];
		return (
			operand.place === "reserved" || (operand.place === "stack" && operand.position === this.operandPosition(depth))
		);
	}

	get isFlushed(): boolean {
		return this.operands.every((_, depth) => this.isInPlace(depth));
	}

	/** Writes every operand to its own slot. */
	flush(): void {
		for (let depth = 0; depth < this.operands.length; depth++) {
			if (this.isInPlace(depth)) continue;
			const position = this.operandPosition(depth);
			this.store(position, this.operands[depth]);
			this.operands[depth] = { place: "stack", position };
		}
	}

	// Safe points

	private layout(): string {
		const operands = this.operands.map((operand) => (operand.place === "reserved" ? operand.mark : MARKS.variable));
		return this.locals.join("").padEnd(this.reserved, MARKS.empty) + operands.join("");
	}

	/** @returns the safe point for an instruction, after it has flushed the operands */
	pointAt(offset: number, argumentCount = 0): SafePoint {
		this.flush();
		const { parameters } = this.output;
		return { offset, layout: this.layout(), parameters, scope: this.locals.length, argumentCount };
	}

	/** @returns the C label that exits to the last safe point */
	get exit(): string {
		if (this.point === undefined) throw new Error("a guard stands behind a side effect of its own instruction");
		return this.output.exitTo(this.point);
	}

	/** Exits to the interpreter unless a condition of C holds. */
	guard(condition: string, exit = this.exit): void {
		this.emit(`GUARD(${condition}, ${exit});`);
	}
}
