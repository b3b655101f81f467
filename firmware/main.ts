/** The firmware of an ESP32. Moddable preloads this module: its top level runs on the build machine. */
import { limitTrial } from "../platform/native/update";
import { Board } from "./board/board.ts";

export default function main(): void {
	limitTrial();
	new Board().start();
}
