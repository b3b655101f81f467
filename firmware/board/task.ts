/** The long work of a board: a format, a wipe, a recovery by force. It does one such task at a time, a slice in each turn. */
import Timer from "timer";
import { Slicer, type Slices } from "../../core/slices.ts";

export class Task {
	private slicer: Slicer<void> | null = null;
	private name = "";

	get isBusy(): boolean {
		return this.slicer !== null;
	}

	/** Its name and how far it is, for `show`. */
	get text(): string {
		return this.slicer === null ? "nothing" : `${this.name}, ${this.slicer.percent} %`;
	}

	/** Does the first slice now. Call it only while no other task is under way. */
	begin(name: string, slices: Slices<void>): void {
		this.slicer = new Slicer(slices);
		this.name = name;
		this.step();
	}

	private step(): void {
		const { slicer } = this;
		// Also if the slice throws.
		this.slicer = null;
		if (!slicer?.step()) return;
		this.slicer = slicer;
		Timer.set(() => this.step(), 0);
	}
}
