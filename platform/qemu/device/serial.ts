/** The serial line. */
import { print } from "../board";

export const consoleOpen = (): boolean => true;
export const consoleRead = (): number => 0;
export function consoleWrite(text: string): boolean {
	print(text.slice(0, -2));
	return true;
}
export function consoleWriteBytes(): void {}
export function consoleFlush(): void {}
