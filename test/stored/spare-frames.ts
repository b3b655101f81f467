/** The frames that only the spare path has. All other frames on it are the sealed datagrams of UDP. */
import type { Boards } from "../../host/exports/testing";
import { kitOf, startBoards } from "../release/behaviour/site";
import type { Release } from "../release/released";

/** In hexadecimal digits. Member 2 has sent the probe to member 1. */
export interface SpareFrames {
	readonly probe: string;
	readonly answer: string;
	/** It says that the router is on channel 11. */
	readonly hint: string;
}

/** @returns three members that have met. Their cluster, key and addresses are the same in each release */
export async function startSpare(release: Release | undefined): Promise<Boards> {
	const boards = await startBoards(release, (imports) => void kitOf(imports), { key: true, spareChannel: 6 });
	await boards.advance(20_000);
	return boards;
}

/** Lets time pass until a board hears a frame that matches. */
export async function overhear(boards: Boards, pattern: string): Promise<string> {
	let found = "";
	for (const { chip } of boards.all)
		chip.hearFrame = (mac, bytes) => {
			const digits = Buffer.from(bytes).toString("hex");
			if (digits.match(`^${pattern}`)) found ||= digits;
			chip.radio.espNow.hear(mac, bytes);
		};
	await boards.until(() => found !== "");
	return found;
}

/** @returns the pattern for the answer of member 1 that repeats a probe's nonce */
export function answerTo(probe: string): string {
	return `b2.{6}01.{10}${probe.slice(20, 36)}`;
}

export async function spareFrames(boards: Boards): Promise<SpareFrames> {
	const probe = await overhear(boards, "b1.{6}02.{4}01");
	const answer = await overhear(boards, answerTo(probe));
	boards.setWifi(false);
	await boards.advance(20_000);
	boards.setWifi(true, 11);
	return { probe, answer, hint: await overhear(boards, "b3") };
}
