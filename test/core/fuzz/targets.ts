/** All fuzz targets, each with its share of the inputs. */
import { receiveFrames } from "../wire/frames.ts";
import { openImages } from "./images.ts";
import { Random } from "./mutation.ts";
import { receiveForgeries } from "./sealed.ts";
import { decodeShapes, type Shape, type ShapeOutcome } from "./shape.ts";
import { commands, configurations, entries, integers, pages, snapshots } from "./shapes.ts";

export interface Target {
	readonly name: string;
	/** Share of the inputs, in thousandths. */
	readonly share: number;
	run(inputs: number, seed: number): ShapeOutcome;
}

function frames(toNode: boolean): Target["run"] {
	return (inputs, seed) => {
		const { accepted, digest } = receiveFrames(inputs, toNode, seed);
		let count = 0;
		for (const one of accepted.values()) count += one;
		return { accepted: count, refused: inputs - count, digest };
	};
}

/** @param make creates the decoder and new valid encodings for each seed */
function alone(make: (random: Random) => Shape): Target["run"] {
	return (inputs, seed) => {
		const random = new Random(seed);
		return decodeShapes(make(random), inputs, random);
	};
}

export const TARGETS: readonly Target[] = [
	{ name: "datagrams to a node", share: 500, run: frames(true) },
	{ name: "datagrams to a client", share: 250, run: frames(false) },
	{ name: "entries of an append", share: 70, run: alone(entries) },
	{ name: "configurations", share: 70, run: alone(configurations) },
	{ name: "commands", share: 40, run: alone(commands) },
	{ name: "pages of a range", share: 30, run: alone(pages) },
	{ name: "rows of integers", share: 20, run: alone(integers) },
	{ name: "streams of snapshots", share: 19, run: alone(snapshots) },
	{ name: "images of flash", share: 1, run: (inputs, seed) => openImages(inputs, new Random(seed)) },
];

/** Instead of the others: datagrams to a node that has a key. */
export const SEALED_TARGETS: readonly Target[] = [{ name: "sealed datagrams", share: 1000, run: receiveForgeries }];
