/** Gives a board two slots for its firmware, so that it can try an image, and go back to the one before. */
import type { Board } from "../../host/testing/board.ts";
import { checkOut } from "../release/builds.ts";
import { Slots } from "../release/slots.ts";
import { LAST_RELEASE } from "../stored/releases.ts";

/** The number of the image with the last release. The others differ only in their numbers. */
export const OLD_IMAGE = 1;
export const NEW_IMAGES = [2, 3] as const;

export class Images extends Slots {
	/** Those of the present boot. */
	declare natives: ReturnType<Slots["boot"]>;

	/** Call it before the board's first boot. @param sources of the new images */
	constructor(board: Board, sources: string | undefined) {
		super(board.sources === sources ? NEW_IMAGES[0] : OLD_IMAGE);
		const { chip } = board;
		board.slots = (restart) => {
			this.natives = this.boot(chip.timers, restart);
			board.sources = this.isOld ? checkOut(LAST_RELEASE.commit) : sources;
			return this.natives;
		};
	}

	get isOld(): boolean {
		return this.running === OLD_IMAGE;
	}
}
