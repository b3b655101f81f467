/** Fills and counts a site's keys, through the client of a member. */
import type { promise } from "../../application/calls/promised.ts";
import type { Call } from "../../core/client/call.ts";
import type { Verb } from "../../core/client/recipes/driver.ts";
import { COUNT_ONLY } from "../../core/range-flags.ts";
import type { Board } from "../../host/testing/board.ts";
import type { Boards } from "../../host/testing/boards.ts";
import { libraryOf } from "../../host/testing/library.ts";
import { fill } from "../release/site.ts";

function ask<Result>(boards: Boards, via: Board, verb: Verb, result: (call: Call) => Result): Promise<Result> {
	const begin = libraryOf("A", via.sources)["promise"] as typeof promise;
	return boards.wait(via.inside((runtime) => begin(runtime, { subject: "the owner's request", verb, result })));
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
