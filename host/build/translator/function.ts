/**
 * Translates one function of bytecode to a function of C. It follows the instructions in order, and merges what it knows
 * at each label. A loop may teach a label less than was assumed, so it starts again until no label changes (Kildall,
 * POPL 1973).
 */
import { truthOf } from "./conversions";
import { Frame, type Output, type SafePoint, THIS, Untranslatable } from "./frame";
import { GUARDED, UNGUARDED } from "./instructions";
import type { BytecodeFunction, Instruction, Program } from "./listing";
import { constant, type Operand } from "./operands";

/** As TRANSLATED_FRAME_SLOTS_MAX in platform/qemu/translated/translated.h. */
const FRAME_SLOTS_MAX = 96;
/** These instructions need the arguments as the caller gave them, or a frame that outlives the call. */
const NEEDS_INTERPRETER = /^(arguments|eval|start_)/;
/** The frame of an arrow function does not get its `new.target`. */
const NEEDS_TARGET = /^(target|super|store_arrow)$/;

export interface Settings {
	readonly originOf: Program["originOf"];
	/** Names of the properties besides `length` whose getter is called. Any other accessor makes the code exit. */
	readonly getters: ReadonlySet<string>;
	/** Tells the profiler which instruction runs. */
	readonly isProfiled?: boolean;
	/** Lets the code exit at random before any instruction, which tests the safe points. */
	readonly exitsAtRandom?: boolean;
}

export interface Translation {
	/** Of the C function. */
	readonly name: string;
	readonly parameters: number;
	readonly text: string;
	/** The safe points that the text refers to, in the order of their numbers. */
	readonly points: readonly SafePoint[];
}

/** One run over the instructions of a function. */
class Pass implements Output {
	readonly lines: string[] = [];
	readonly accessorGuards = new Map<Operand, number>();
	readonly parameters: number;
	lowest = 0;
	/** True if a label has changed after the pass had used it. */
	isStale = false;
	readonly points: SafePoint[] = [];
	readonly exits = new Set<number>();
	private readonly source: BytecodeFunction;
	private readonly settings: Settings;
	/** What is known at each label, over all passes. */
	private readonly labels: Map<number, Frame>;
	private offset = 0;
	/** Number of constants that the instruction at `offset` has defined. */
	private constants = 0;

	constructor(source: BytecodeFunction, settings: Settings, labels: Map<number, Frame>) {
		this.source = source;
		this.settings = settings;
		this.labels = labels;
		const used = [...source.instructions.values()].filter(({ name }) => name === "argument");
		this.parameters = Math.max(0, ...used.map(({ operand }) => operand + 1));
	}

	private numberOf(point: SafePoint): number {
		const known = this.points.findIndex((other) => JSON.stringify(other) === JSON.stringify(point));
		return known < 0 ? this.points.push(point) - 1 : known;
	}

	newName(): string {
		return `c${this.offset}_${this.constants++}`;
	}

	exitTo(point: SafePoint): string {
		this.exits.add(this.numberOf(point));
		return `exit${this.numberOf(point)}`;
	}

	run(): void {
		let frame: Frame | undefined = new Frame(this);
		for (const instruction of this.source.instructions.values()) {
			const { name, offset } = instruction;
			if (this.labels.has(offset)) {
				if (frame !== undefined) this.jump(frame, offset);
				this.lines.push(`at${offset}:;`);
				frame = this.labels.get(offset)?.copy(this);
			}
			this.offset = offset;
			this.constants = 0;
			if (frame === undefined) continue;
			this.noteLine(offset);
			if (frame.isFlushed || name in GUARDED) frame.point ??= frame.pointAt(offset);
			if (this.settings.exitsAtRandom && frame.point !== undefined) frame.guard("!translatedExitsNow()");
			if (!this.translate(frame, instruction)) frame = undefined;
		}
	}

	private noteLine(offset: number): void {
		const origin = this.settings.originOf(offset);
		if (origin === undefined) return;
		if (origin !== this.settings.originOf(offset - 1) || this.labels.has(offset) || offset === this.source.start)
			this.lines.push(`\n#line ${origin.line} "${origin.file}"\n`);
		if (this.settings.isProfiled) this.lines.push(`PLACE(${offset});`);
	}

	/** @returns true if the next instruction may follow */
	private translate(frame: Frame, instruction: Instruction): boolean {
		const { name, operand } = instruction;
		const { getters } = this.settings;
		const row = UNGUARDED[name] ?? GUARDED[name];
		if (row !== undefined) {
			const recordOf = (point: SafePoint) => `POINT(${this.numberOf(point)})`;
			row({ frame, instruction, getters, id: operand, recordOf });
			return true;
		}
		if (/^branch_(if|else|chain|coalesce)$/.test(name)) {
			this.branch(frame, instruction);
			return true;
		}
		if (name === "branch") this.jump(frame, operand);
		else if (name === "end" || name === "end_arrow" || (name === "set_result" && this.endsAt(instruction.next))) {
			// The result takes the place of `this`, where the caller finds it as its uppermost operand.
			frame.store(THIS, name === "set_result" ? frame.pop() : constant("undefined"));
			frame.emit("return TRANSLATED_RETURNED;");
		} else {
			frame.point ??= frame.pointAt(instruction.offset);
			frame.emit(`goto ${frame.exit};`);
		}
		return false;
	}

	private at(offset: number): Instruction {
		const instruction = this.source.instructions.get(offset);
		if (instruction === undefined) throw new Untranslatable("a branch leaves the function");
		return instruction;
	}

	/** @returns true if the function does nothing more from an offset on */
	private endsAt(offset: number): boolean {
		const { name, next, operand } = this.at(offset);
		if (name === "unwind") return this.endsAt(next);
		return name === "branch" && operand > offset ? this.endsAt(operand) : name === "end" || name === "end_arrow";
	}

	private jump(frame: Frame, target: number): void {
		frame.flush();
		const known = this.labels.get(target);
		const hasChanged = known === undefined ? this.labels.set(target, frame.copy()) : known.merge(frame);
		if (hasChanged && target <= this.offset) this.isStale = true;
		frame.emit(`goto at${target};`);
	}

	private branch(frame: Frame, { name, operand }: Instruction): void {
		const tested = frame.pop();
		let target = operand;
		const isNullish = () => `isNullish(${frame.pointerTo(tested)})`;
		if (name === "branch_chain") frame.emit(`if (${isNullish()}) {`);
		else if (name === "branch_coalesce") frame.emit(`if (!${isNullish()}) {`);
		else frame.emit(`if (${name === "branch_if" ? "" : "!"}${truthOf(frame, tested)}) {`);
		const taken = frame.copy();
		if (name === "branch_chain") {
			taken.push(constant("undefined"));
			frame.push(tested);
		} else if (name === "branch_coalesce") taken.push(tested);
		else if (taken.top === tested) target = this.thread(taken, target, name === "branch_if");
		this.jump(taken, target);
		frame.emit("}");
	}

	/**
	 * `a && b` and `a || b` keep `a` for the instruction behind them, which mostly tests it again or drops it. This skips
	 * those instructions (jump threading), so that the value needs no slot.
	 * @param truth of the uppermost operand
	 * @returns where the branch may go instead
	 */
	private thread(frame: Frame, target: number, truth: boolean): number {
		const first = this.at(target);
		const { name, next, operand } = first.name === "dub" ? this.at(first.next) : first;
		const isTest = name === "branch_if" || name === "branch_else";
		const after = isTest && truth === (name === "branch_if") ? operand : next;
		if (first.name === "dub") return isTest && after > target ? this.thread(frame, after, truth) : target;
		if (!isTest && name !== "pop") return target;
		frame.pop();
		return after;
	}
}

/**
 * @param name of the C function
 * @param firstPoint number of its first safe point in the program's table
 * @throws Untranslatable with the reason why the function stays with the interpreter
 */
export function translateFunction(
	source: BytecodeFunction,
	name: string,
	firstPoint: number,
	settings: Settings,
): Translation {
	const names = [...source.instructions.values()].map((instruction) => instruction.name);
	if (names[0] !== "begin_strict") throw new Untranslatable("it is a constructor");
	const isArrow = names.includes("retrieve_target");
	const needed = names.find((name) => NEEDS_INTERPRETER.test(name) || (isArrow && NEEDS_TARGET.test(name)));
	if (needed !== undefined) throw new Untranslatable(`it has the instruction ${needed}`);
	const labels = new Map<number, Frame>();
	let pass: Pass;
	do {
		pass = new Pass(source, settings, labels);
		pass.run();
	} while (pass.isStale);
	const { exits, lines, lowest, parameters, points } = pass;
	const deepest = Math.max(-lowest, 2 + parameters + Math.max(0, ...points.map(({ layout }) => layout.length)));
	if (deepest > FRAME_SLOTS_MAX) throw new Untranslatable(`its frame has more than ${FRAME_SLOTS_MAX} slots`);
	const text = [
		`/* ${source.title} */`,
		`TranslatedOutcome ${name}(txSlot* frame) {`,
		`ENTER(${-lowest}, ${firstPoint});`,
		...lines,
		...[...exits].map((number) => `exit${number}: return translatedExit(SLOT(0), POINT(${number}));`),
		"}",
	];
	// A directive numbers the lines behind it, so the C for one line of TypeScript must be one line.
	return { name, parameters, points, text: `${text.join(" ")}\n` };
}
