/** The board's firmware in many editions, good and bad. updates.ts writes each edition's text into the built file. */
import { bootNode } from "../../firmware/qemu-node";
import { print, setTurn } from "../../platform/qemu/board";

export default function main(): void {
	const edition = "edition ................".trim();
	print(edition);
	const replica = bootNode(null);
	if (edition.endsWith("crashes")) throw new Error("this edition is bad");
	while (edition.endsWith("hangs"));
	setTurn(edition.endsWith("is deaf") ? () => 1000 : () => replica.turn());
}
