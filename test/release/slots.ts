/** The two firmware slots of a simulated chip, as platform/native/update.c and a boot loader treat them. */
import { type Firmware, PHASE_CONFIRMED, PHASE_ON_TRIAL, PHASE_RESTARTING } from "../../core/ports.ts";
import type { Timers } from "../../platform/simulated/timers.ts";

const SLOT_BYTES = 1 << 20;
const RESTART_MS = 100;
const TRIAL_MS = 60_000;
const NOTHING = Object.freeze({ image: 0, bytes: 0, received: 0 });

export class Slots {
	running: number;
	/** The image of each boot that is no trial. A cable sets it. */
	confirmed: number;
	/** The image that the next boot tries once. */
	#installed: number | undefined;
	/** The confirmed image in the other slot. */
	#previous: number | undefined;

	constructor(image: number) {
		this.running = this.confirmed = image;
	}

	get isOnTrial(): boolean {
		return this.running !== this.confirmed;
	}

	/** Chooses the image. @returns the natives of that boot */
	boot(timers: Timers, restart: () => void): Firmware & { limitTrial(): void } {
		this.running = this.#installed ?? this.confirmed;
		this.#installed = undefined;
		let incoming: { image: number; bytes: number; received: number } = NOTHING;
		let isRestarting = false;
		const phase = () => (isRestarting ? PHASE_RESTARTING : this.isOnTrial ? PHASE_ON_TRIAL : PHASE_CONFIRMED);
		return {
			state: (which) => [this.running, phase(), SLOT_BYTES, incoming.image, incoming.bytes, incoming.received][which],
			begin: (image, bytes) => {
				this.#previous = undefined;
				incoming = { image, bytes, received: 0 };
				return true;
			},
			append(_source, _offset, length) {
				incoming.received += length;
				return true;
			},
			install: () => {
				[this.#installed, incoming] = [incoming.image, NOTHING];
				return true;
			},
			confirm: () => {
				[this.#previous, this.confirmed] = [this.confirmed, this.running];
				return true;
			},
			revert: () => {
				if (this.#previous === undefined) return false;
				[this.#previous, this.confirmed] = [undefined, this.#previous];
				return true;
			},
			restart() {
				isRestarting = true;
				timers.set(restart, RESTART_MS);
			},
			limitTrial: () => void (this.isOnTrial && timers.set(() => this.isOnTrial && restart(), TRIAL_MS)),
		};
	}
}
