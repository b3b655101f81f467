/**
 * Nearly valid images of flash, as a power cut, bit rot or a programmer's mistake might leave them. A journal opens an
 * image or refuses it by name. A refused image stays unchanged. An opened image is read to its end, and opens again
 * with the same content.
 */
import { crc32c } from "../../../core/bytes.ts";
import { openJournal } from "../../../core/journal/boot/open.ts";
import type { Journal } from "../../../core/journal/journal.ts";
import { ROTTEN } from "../../../core/journal/log-reader.ts";
import { READY } from "../../../core/journal/status.ts";
import type { MemoryFlash } from "../../../sim/flash/memory-flash.ts";
import { JournalLife, LIMITS } from "../journal/life.ts";
import type { Random } from "./mutation.ts";
import type { ShapeOutcome } from "./shape.ts";

const LIVES = 12;

/** Flips a bit, or replaces one byte or a few dozen bytes: by a program operation where flash allows it. */
function damage(random: Random, bytes: Uint8Array): void {
	for (let damages = random.below(12); damages > 0; damages--) {
		let at = random.below(bytes.length);
		for (let tries = 0; tries < 8 && bytes[at] === 0xff; tries++) at = random.below(bytes.length);
		const end = Math.min(bytes.length, at + (random.below(2) === 0 ? 1 : random.below(80)));
		const what = random.below(4);
		for (; at < end; at++) {
			if (what === 0) bytes[at] ^= 1 << random.below(8);
			else bytes[at] = what === 1 ? 0xff : what === 2 ? 0 : random.below(256);
		}
	}
}

function readAll(journal: Journal): number {
	let digest = 0;
	journal.visitEntries((index, bytes, offset, term) => {
		digest = offset === ROTTEN ? (digest ^ (index + term)) >>> 0 : crc32c(digest, bytes, offset, 8);
		if (index > journal.lastIndex) throw new Error("an entry after the last one");
	});
	if (journal.lastIndex > journal.snapshotIndex) {
		const target = new Uint8Array(1024);
		const length = journal.read(journal.snapshotIndex + 1, target, 0, target.length);
		if (length > 0) digest = crc32c(digest, target, 0, length);
	}
	return digest;
}

/** Throws an error with the number of the input when a check fails. */
export function openImages(inputs: number, random: Random): ShapeOutcome {
	const lives: MemoryFlash[] = [];
	for (let life = 1; life <= LIVES; life++) {
		const one = new JournalLife();
		one.run(life * 17);
		lives.push(one.flash);
	}
	const outcome: ShapeOutcome = { accepted: 0, refused: 0, digest: 0 };
	const answer = new Uint8Array(1);
	for (let i = 0; i < inputs; i++) {
		try {
			const image = lives[random.below(LIVES)].copy();
			damage(random, image.bytes);
			const flash = image.copy();
			const journal = openJournal(flash, LIMITS);
			answer[0] = typeof journal === "number" ? journal : READY;
			outcome.digest = crc32c(outcome.digest, answer, 0, 1);
			if (typeof journal === "number") {
				outcome.refused++;
				if (flash.operations !== 0) throw new Error("a journal that does not open was written to");
				continue;
			}
			outcome.accepted++;
			const digest = readAll(journal);
			const again = openJournal(flash.copy(), LIMITS);
			const isSame = typeof again !== "number" && again.lastIndex === journal.lastIndex;
			if (!isSame || again.term !== journal.term || readAll(again) !== digest)
				throw new Error("the image opened a second time with other content");
		} catch (error) {
			throw new Error(`image ${i}`, { cause: error });
		}
	}
	return outcome;
}
