/** The board's firmware in many editions, good and bad. ../updates.ts writes each edition's text into the built file. */
import { print } from "../../../platform/qemu/board";
import Timer from "../../../platform/qemu/device/timer.ts";

export function startEdition(usualMain: () => void): void {
	const edition = "edition ................".trim();
	print(edition);
	if (edition.endsWith("is deaf")) return;
	usualMain();
	Timer.set(() => {
		if (edition.endsWith("crashes")) throw new Error("this edition is bad");
		while (edition.endsWith("hangs"));
	});
}
