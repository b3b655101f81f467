/** The settings of an emulated board. They are in RAM that outlasts a restart, but not a power cut. */
import { retain, retained } from "../../platform/qemu/application/natives";
import type { TextStore } from "../board/settings";

/** Each line is a key, a space and a text. */
export const RETAINED: TextStore = Object.freeze({
	read(key: string): string {
		const lines = retained().split("\n");
		return lines.find((line) => line.startsWith(`${key} `))?.slice(key.length + 1) ?? "";
	},
	write(key: string, text: string): void {
		const lines = retained().split("\n");
		retain([...lines.filter((line) => !line.startsWith(`${key} `)), `${key} ${text.split("\n").join(" ")}`].join("\n"));
	},
});
