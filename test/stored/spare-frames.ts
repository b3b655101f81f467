/** The frames that only the spare path has. All other frames on it are the sealed datagrams of UDP. */
import type { Board, Boards, BoardsOptions } from "../../host/exports/testing.ts";
import { kitOf, startBoards } from "../release/site.ts";

export const WITH_SPARE_PATH = { wire: ({ chip }: Board) => Object.assign(chip.config, { sparePath: "1" }) };

/** In hexadecimal digits. Member 2 has sent the probe to member 1. */
export interface SpareFrames {
	readonly probe: string;
	readonly answer: string;
	/** It says that the router is on channel 11. */
	readonly hint: string;
}

/** @returns three members that have met. Their cluster, key and addresses are the same in each release */
export async function startSpare(options: Partial<BoardsOptions> = {}): Promise<Boards> {
	const boards = await startBoards((imports) => void kitOf(imports), {
		key: true,
		spareChannel: 6,
		...options,
	});
	await boards.advance(20_000);
	return boards;
}

/** @returns a list that gets each frame that a board hears from now on */
export function listen(boards: Boards): string[] {
	const frames: string[] = [];
	for (const { chip } of boards.all)
		chip.hearFrame = (mac, bytes) => {
			frames.push(Buffer.from(bytes).toString("hex"));
			chip.radio.espNow.hear(mac, bytes);
		};
	return frames;
}

/** Lets time pass until a board hears a frame that matches. */
export async function overhear(boards: Boards, pattern: string, frames = listen(boards)): Promise<string> {
	await boards.until(() => {
		while (frames.length > 0 && !frames[0].match(`^${pattern}`)) frames.shift();
		return frames.length > 0;
	});
	return frames[0];
}

/** @returns the pattern for the answer of member 1 that repeats a probe's nonce */
export function answerTo(probe: string): string {
	return `b2.{6}01.{10}${probe.slice(20, 36)}`;
}

export function withoutNonceAndTag(frame: string): string {
	return frame.replace(/(?<=^.{20}).{16}|.{16}$/g, "");
}

export async function spareFrames(boards: Boards): Promise<SpareFrames> {
	const probe = await overhear(boards, "b1.{6}02.{4}01");
	const answer = await overhear(boards, answerTo(probe));
	boards.setWifi(false);
	await boards.advance(20_000);
	boards.setWifi(true, 11);
	return { probe, answer, hint: await overhear(boards, "b3") };
}
