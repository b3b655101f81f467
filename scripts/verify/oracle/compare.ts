/** Gives several stores the same commands, and compares each with the model. */
import { isDeepStrictEqual } from "node:util";
import { PROFILE_M } from "../../../core/limits.ts";
import { BalsaSubject } from "../../../sim/store/balsa-subject.ts";
import type { Answer, Command, Subject } from "../../../sim/store/commands.ts";
import { isForBalsaOnly } from "../../../sim/store/differences.ts";
import { type Dialect, StoreModel } from "../../../sim/store/model.ts";
import { RandomCommands } from "../../../sim/store/random-commands.ts";
import { Stopwatch } from "../../harness/stopwatch.ts";

/** A failure shows so many commands: the one that failed and those before it. */
const SHOWN = 5;
/** etcd has no limits that these commands reach, so the store needs the same. */
const ROOMY = { ...PROFILE_M, historyEvents: 0x4000, historyBytes: 0x100000, leases: 100, operations: 32 };

export interface Side {
	readonly name: string;
	readonly dialect: Dialect;
	readonly subject: Subject;
}

export interface Outcome {
	/** Number of commands by kind and reason. */
	readonly endings: { readonly [ending: string]: number };
	/** The commands that etcd got, with its answers. */
	readonly recorded: readonly (readonly [Command, Answer])[];
}

/** @returns `core/store`, with room for all commands */
export function theStore(): Side {
	return { name: "core/store", dialect: "balsa", subject: new BalsaSubject(ROOMY) };
}

/** @throws Error with the command to which a store and the model give different answers */
export async function compareSides(
	sides: readonly Side[],
	commands: number,
	seed: number,
	isRecorded: boolean,
	say: (text: string) => void,
): Promise<Outcome> {
	const models = sides.map(({ dialect }) => new StoreModel(dialect));
	const source = new RandomCommands(seed, models[0]);
	const endings: { [ending: string]: number } = {};
	const recorded: [Command, Answer][] = [];
	const last: Command[] = [];
	const watch = new Stopwatch();
	for (let number = 1; number <= commands; number++) {
		const command = source.next();
		last.push(command);
		if (last.length > SHOWN) last.shift();
		for (const [at, { name, dialect, subject }] of sides.entries()) {
			const expected = models[at].answer(command);
			if (dialect === "etcd" && isForBalsaOnly(command)) continue;
			const answer = await subject.answer(command);
			if (!isDeepStrictEqual(answer, expected))
				throw new Error(`command ${number} of seed ${seed}\n${describe(last, expected, name, answer)}`);
			if (isRecorded && dialect === "etcd") recorded.push([command, answer]);
			if (at > 0) continue;
			const ending = `${command.kind} ${answer.reason}`;
			endings[ending] = (endings[ending] ?? 0) + 1;
		}
		if (watch.isDue()) say(`  ${number} of ${commands} commands, ${watch.rate(number)} commands/s`);
	}
	return { endings, recorded };
}

function describe(last: readonly Command[], expected: Answer, name: string, answer: Answer): string {
	return [
		...last.map((command) => `  ${JSON.stringify(command)}`),
		`  the model answers: ${JSON.stringify(expected)}`,
		`  ${name} answers: ${JSON.stringify(answer)}`,
	].join("\n");
}
