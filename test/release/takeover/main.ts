/** `npm run check -- takeover`. It is in this folder because it runs the previous release beside today's code. */
import { npmCommand } from "../../../host/terminal/npm-command.ts";
import { LAST_RELEASE } from "../../stored/releases.ts";
import { emulatedTakeovers } from "./emulated.ts";
import { tryExclusion } from "./safety.ts";
import {
	badHours,
	electionMs,
	type Loss,
	lossyHours,
	survivesDeath,
	survivesSilence,
	takeoverMs,
} from "./simulated.ts";
import { LEASES, medianAndWorst, nameOf, type Terms } from "./site.ts";

const options = npmCommand(
	"check -- takeover",
	"Measures for each lease how soon the job of a dead board moves, and how often a job stops on lossy Wi-Fi.",
)
	.option("--seeds <count>", "how many seeds, or deaths of emulated boards", Number, 30)
	.option("--seed <number>", "the first one", Number, 1)
	.option("--lease <name>", `measure only one of: ${LEASES.map(nameOf).join("; ")}`)
	.option("--previous", "measure the simulated boards with the previous release")
	.option("--times", "measure only how soon the job moves")
	.option("--stops <hours>", "only count the stops on lossy Wi-Fi, in so many hours instead of ten minutes", Number)
	.option("--loss <percent>", "count the stops only at this loss", Number)
	.option("--bursts <ms>", "let that loss come in bursts of this mean length", Number, 0)
	.option("--silence <ms>", "count how often the job stops when its board is cut off for this long", Number)
	.option("--boards <count>", "count the stops only with so many boards", Number)
	.option("--elections", "measure an election without leases and with sixteen, also over the spare path")
	.option("--emulated", "measure on five emulated boards")
	.option("--deaths", "count how often the job stops when another board dies")
	.option("--hours <count>", "count the job's stops in so many hours with 5 % loss and erases of 400 ms", Number)
	.option("--safety", "check that there never are two holders, under faults and beside members of the previous release")
	.parse()
	.opts<{
		seeds: number;
		seed: number;
		lease?: string;
		bursts: number;
		silence?: number;
		hours?: number;
		stops?: number;
		loss?: number;
		boards?: number;
		previous?: true;
		times?: true;
		elections?: true;
		emulated?: true;
		deaths?: true;
		safety?: true;
	}>();

const release = options.previous && LAST_RELEASE;
const LOSSES: readonly Loss[] = [...[5, 10, 20, 30].map((percent) => ({ percent })), { percent: 5, burstMs: 200 }];

async function eachSeed<Result>(run: (seed: number) => Promise<Result>): Promise<Result[]> {
	const results = [];
	for (let at = 0; at < options.seeds; at++) results.push(await run(options.seed + at));
	return results;
}

async function sweep(): Promise<void> {
	let [failures, starts] = [0, 0];
	await eachSeed(async (seed) => {
		try {
			starts += await tryExclusion(seed);
		} catch (error) {
			console.log(`seed ${seed}: ${(error as Error).message}`);
			failures++;
		}
	});
	console.log(`${failures} of ${options.seeds} seeds have failed; jobs have started ${starts} times`);
	process.exitCode = failures === 0 ? 0 : 1;
}

async function* times(terms: Terms) {
	for (const boards of [3, 5])
		for (const isBusy of [false, true]) {
			const all = await eachSeed((seed) => takeoverMs({ boards, isBusy, release, seed, terms }));
			yield `${boards} boards${isBusy ? ", each with a job" : ""}: ${medianAndWorst(all)}`;
		}
}

async function* deaths(terms: Terms) {
	for (const boards of [3, 5])
		for (const isBadSite of [false, true]) {
			const all = await eachSeed((seed) => survivesDeath({ boards, release, seed, terms }, isBadSite));
			const stops = all.filter((hasSurvived) => !hasSurvived).length;
			yield `${boards} boards${isBadSite ? ", 5 % loss" : ""}: ${stops} stops in ${all.length} deaths`;
		}
}

async function* silences(terms: Terms, silenceMs: number) {
	for (const boards of [3, 5]) {
		const all = await eachSeed((seed) => survivesSilence({ boards, release, seed, terms }, silenceMs));
		yield `${boards} boards: ${all.filter((hasSurvived) => !hasSurvived).length} stops in ${all.length} silences`;
	}
}

async function* stops(terms: Terms) {
	const { loss: percent, seed, stops: hours = 1 / 6 } = options;
	for (const boards of options.boards ? [options.boards] : [3, 5])
		for (const loss of percent === undefined ? LOSSES : [{ percent, burstMs: options.bursts }]) {
			const counted = await lossyHours({ boards, release, seed, terms }, loss, hours);
			const site = `${boards} boards, ${loss.percent} % loss${loss.burstMs ? ` in bursts of ${loss.burstMs} ms` : ""}`;
			yield `${site}: ${counted.stops} stops, ${counted.slowWrites} slow writes and ${counted.terms} changes of leader in ${Math.round(60 * hours)} minutes`;
		}
}

async function elections(): Promise<void> {
	for (const hasRouter of [true, false])
		for (const leasesEach of [0, 4]) {
			const all = await eachSeed((seed) => electionMs(seed, leasesEach, hasRouter));
			console.log(`${hasRouter ? "router" : "spare path"}, ${4 * leasesEach} leases: ${medianAndWorst(all)}`);
		}
}

async function* measure(terms: Terms) {
	const { hours, seed, seeds } = options;
	if (options.emulated) yield `5 emulated boards: ${medianAndWorst(await emulatedTakeovers(terms, seeds))}`;
	else if (hours) {
		const { elections, stops } = await badHours({ boards: 3, release, seed, terms }, hours);
		yield `3 boards: ${stops} stops and ${elections} elections in ${hours} hours`;
	} else if (options.deaths) yield* deaths(terms);
	else if (options.silence) yield* silences(terms, options.silence);
	else {
		if (options.stops === undefined) yield* times(terms);
		if (!options.times) yield* stops(terms);
	}
}

if (options.safety) await sweep();
else if (options.elections) await elections();
else
	for (const terms of LEASES) {
		if ((options.lease ?? nameOf(terms)) !== nameOf(terms)) continue;
		for await (const line of measure(terms)) console.log(`${nameOf(terms).padEnd(17)}${line}`);
	}
