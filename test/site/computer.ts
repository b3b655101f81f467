/** What the owner does with the command `balsa`. The requests go through a member's client, which has the key. */
import type { promise } from "../../core/application/promised";
import { change, MembersPage, members } from "../../core/client/administration";
import type { Call } from "../../core/client/call";
import type { Verb } from "../../core/client/recipes/driver";
import { type Configuration, slotsFor } from "../../core/configuration";
import { PROFILE_A } from "../../core/limits";
import { COUNT_ONLY } from "../../core/range-flags";
import type { Board } from "../../host/testing/board";
import type { Boards } from "../../host/testing/boards";
import { libraryOf } from "../../host/testing/library";
import { fill } from "../release/behaviour/site";
import { Broken } from "./judge";

/** A learner has caught up after so many tries, one a second. */
const TRIES = 60;

function ask<Result>(boards: Boards, via: Board, verb: Verb, result: (call: Call) => Result): Promise<Result> {
	const begin = libraryOf("A", via.sources)["promise"] as typeof promise;
	return boards.wait(via.inside((runtime) => begin(runtime, { subject: "the owner's request", verb, result })));
}

/** @param edit changes the configuration, and returns false if that is not needed any more */
export async function changeMembers(
	boards: Boards,
	via: Board,
	edit: (configuration: Configuration) => boolean,
): Promise<void> {
	const page = new MembersPage(slotsFor(PROFILE_A.members));
	const bytes = new Uint8Array(PROFILE_A.commandBytes);
	for (let tries = 1, { boots } = via; ; tries++, await boards.advance(1000))
		try {
			await ask(boards, via, members, (call) => page.read(call.answer, call.answerOffset, call.answerLength));
			if (!edit(page.configuration)) return;
			const length = page.write(bytes, page.configuration);
			return await ask(
				boards,
				via,
				(client, call) => change(client, call, bytes, 0, length),
				() => {},
			);
		} catch (error) {
			if (
				!((error as Error).name === "ClusterError" || via.boots > boots) ||
				error instanceof Broken ||
				tries === TRIES
			)
				throw error;
		}
}

export async function fillStore(boards: Boards, freeKeys: number): Promise<void> {
	const { cluster } = boards.all[0];
	await boards.wait(fill(cluster));
	for (let at = 0; at < freeKeys; at++) await boards.wait(cluster.delete(`filler${at}`));
}

/** Counts all keys but those of `fillStore`. */
export async function countKeys(boards: Boards, via: Board): Promise<number> {
	const count = (...range: string[]) => {
		const [from, to] = range.map((text) => Buffer.from(text));
		const verb: Verb = (client, call) => client.range(call, 0, from, 0, from.length, to, 0, to.length, 0, COUNT_ONLY);
		return ask(boards, via, verb, (call) => call.count);
	};
	return (await count(" ", "~")) - (await count("filler", "filles"));
}
