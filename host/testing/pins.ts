/** The digital pins of a simulated board, and the SDK's module `pins/digital` over them. */

const MODES = Object.freeze({
	Input: 0,
	InputPullUp: 1,
	InputPullDown: 2,
	InputPullUpDown: 3,
	Output: 8,
	OutputOpenDrain: 9,
});

export class Pins {
	/** By pin: the level that the test gives it. */
	readonly inputs = new Map<number, number>();
	/** By pin: the level that the program of this boot has written. */
	outputs = new Map<number, number>();

	/** Resets the outputs. @param onWrite is called after each write @returns the class `Digital` for one boot */
	boot(onWrite: (pin: number, level: number, isNew: boolean) => void): unknown {
		const { inputs } = this;
		const outputs = new Map<number, number>();
		this.outputs = outputs;
		const read = (pin: number, mode = 0) => outputs.get(pin) ?? inputs.get(pin) ?? Number(mode === MODES.InputPullUp);
		const write = (pin: number, level: number) => {
			const [before, now] = [outputs.get(pin), level ? 1 : 0];
			outputs.set(pin, now);
			onWrite(pin, now, now !== before);
		};
		class Digital {
			readonly #pin: number;
			#mode: number;

			constructor(pin: number | { pin: number; mode: number }, mode = 0) {
				[this.#pin, this.#mode] = typeof pin === "object" ? [pin.pin, pin.mode] : [pin, mode];
			}

			mode(mode: number): void {
				this.#mode = mode;
			}

			read(): number {
				return read(this.#pin, this.#mode);
			}

			write(level: number): void {
				if (this.#mode < MODES.Output) throw new Error(`pin ${this.#pin} is an input; open it with Digital.Output`);
				write(this.#pin, level);
			}

			close(): void {}
		}
		return Object.assign(Digital, MODES, { read, write });
	}
}
