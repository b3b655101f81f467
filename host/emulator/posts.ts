/** Sends the posts of an emulated board, whose network does not reach any server (platform/qemu/device/posts.ts). */
import { readFileSync } from "node:fs";
import { post } from "../system/post.ts";
import { writePostAnswer } from "./flash-file.ts";
import { settingsPath } from "./settings-file.ts";

async function send(flash: string, number: number): Promise<void> {
	const texts = readFileSync(settingsPath(flash), "latin1").split("\0");
	const [url, body] = texts[texts.findIndex((text, at) => at % 2 === 0 && text === "post") + 1].split(" ");
	writePostAnswer(flash, number, await post(url, Buffer.from(decodeURIComponent(body))));
}

/** @returns true if this line of the board's console asks for a post, which is then under way */
export function carriesPost(line: string, flash: string): boolean {
	const [, number] = /^firmware: post (\d+)$/.exec(line) ?? [];
	// If the board's files are gone, it gets no answer, and repeats the post.
	if (number !== undefined) send(flash, Number(number)).catch(() => {});
	return number !== undefined;
}
