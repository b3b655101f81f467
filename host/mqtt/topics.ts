/** The names of the bridge's topics. Each key has exactly one spelling, so no key reaches the topic of another. */
import { textOf } from "../terminal/parse.ts";

/** How long the topics that say that all is well outlive their last renewal. */
export const EXPIRY_SECONDS = 60;

/** Wildcards, the escape itself, and all that a broker may reject or that a person cannot see. */
const UNSAFE_IN_TEXT = /[#+%]|[^!-~\p{L}\p{N}]/gu;
const UNSAFE_IN_BYTES = /[#+%]|[^!-~]/g;

function hexOf(bytes: Buffer, mark: string): string {
	return bytes.toString("hex").toUpperCase().replace(/../g, `${mark}$&`);
}

/** @returns the key as levels of a topic, with %XX for each unsafe byte */
export function levelsOf(key: Uint8Array): string {
	const text = textOf(key);
	if (text !== undefined) return text.replace(UNSAFE_IN_TEXT, (found) => hexOf(Buffer.from(found), "%"));
	const latin = Buffer.from(key).toString("latin1");
	return latin.replace(UNSAFE_IN_BYTES, (found) => hexOf(Buffer.from(found, "latin1"), "%"));
}

/** @returns the key that `levelsOf` spells like this; undefined if there is none */
export function keyAt(levels: string): Buffer | undefined {
	const latin = Buffer.from(levels).toString("latin1");
	const key = Buffer.from(
		latin.replace(/%([0-9A-F]{2})/g, (_, hex) => String.fromCharCode(Number.parseInt(hex, 16))),
		"latin1",
	);
	return key.length > 0 && levelsOf(key) === levels ? key : undefined;
}

/** @returns a name with only the characters that Home Assistant allows in an id, with _XX for each other byte */
export function idOf(name: Uint8Array): string {
	const latin = Buffer.from(name).toString("latin1");
	return latin.replace(/[^a-zA-Z0-9-]/g, (found) => hexOf(Buffer.from(found, "latin1"), "_"));
}

export class Topics {
	readonly base: string;
	/** Names this bridge at the broker and in Home Assistant. A cluster that was restored keeps it. */
	readonly id: string;
	/** Whether the bridge is connected. */
	readonly status: string;
	/** Whether the cluster serves, so that the topics of keys and jobs are current. */
	readonly cluster: string;
	/** The id of the cluster to which the topics belong. */
	readonly clusterId: string;
	/** The list of problems. */
	readonly problems: string;
	/** Where a new bridge asks whether another one runs. */
	readonly bridge: string;
	/** What each command topic begins with. */
	readonly commands: string;
	/** What the topic of each output begins with. */
	readonly outputs: string;
	/** The filters for the retained topics. */
	readonly retained: readonly string[];

	constructor(base: string) {
		this.base = base;
		this.id = `balsa-${idOf(Buffer.from(base))}`;
		this.status = `${base}/status`;
		this.cluster = `${base}/cluster`;
		this.clusterId = `${base}/cluster-id`;
		this.problems = `${base}/problems`;
		this.bridge = `${base}/bridge`;
		this.commands = `${base}/set/`;
		this.outputs = `${base}/output/`;
		const families = [`${base}/state/#`, `${base}/lead/#`, `${base}/board/+`, `${this.outputs}#`];
		this.retained = [this.status, this.cluster, this.clusterId, this.problems, ...families];
	}

	/** A broker that loses its power together with the bridge publishes no last will, so these topics must expire. */
	expires(topic: string): boolean {
		return [this.status, this.cluster, this.problems].includes(topic) || topic.startsWith(`${this.base}/board/`);
	}

	state(key: Uint8Array): string {
		return `${this.base}/state/${levelsOf(key)}`;
	}

	command(key: Uint8Array): string {
		return this.commands + levelsOf(key);
	}

	output(key: Uint8Array): string {
		return this.outputs + levelsOf(key);
	}

	lead(name: Uint8Array): string {
		return `${this.base}/lead/${levelsOf(name)}`;
	}

	/** @returns the name of the job that has this topic, if any */
	jobAt(topic: string): Buffer | undefined {
		const start = `${this.base}/lead/`;
		return topic.startsWith(start) ? keyAt(topic.slice(start.length)) : undefined;
	}

	board(id: number): string {
		return `${this.base}/board/${id}`;
	}
}
