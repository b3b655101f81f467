/** Answers the overview page. It asks the cluster only while a page asks. */

import { EVENTS } from "../../../application/events/lines.ts";
import { checkCommand, recordedJob } from "../../../application/page/entity.ts";
import { EXCLUDING, isHidden, leaseIdBound, waiterRange } from "../../../core/client/keys.ts";
import { DONE, FORBIDDEN } from "../../../core/reasons.ts";
import type { Problem } from "../../../core/wire/problems.ts";
import { type BalsaClient, type Pair, type RangeAnswer, withPrefix } from "../../../platform/node/client/client.ts";
import { nextKey } from "../../../platform/node/client/data.ts";
import type { Target } from "../../connect/target.ts";
import { eventLinesAmong } from "../../entities/events.ts";
import { Health, listOf } from "../../entities/health.ts";
import { frontOf, type Job, jobsOf, Leases } from "../../entities/jobs.ts";
import {
	type BoardsReply,
	boardNamesAmong,
	type Declaration,
	type Entity,
	entitiesAmong,
	type KeyRow,
	type KeysReply,
} from "../../entities/model.ts";
import { isOwnKey, isPageOrAlertsKey, isRecord } from "../../entities/own-keys.ts";
import { type PutOptions, Writer } from "../../entities/writer.ts";
import { failureOf, refused } from "../../terminal/exit.ts";
import { textOf } from "../../terminal/parse.ts";
import { escaped } from "../../terminal/terminal-text.ts";
import { applicationOutputs } from "./emulated.ts";
import { type Range, scan } from "./scan.ts";

type Keys = Omit<KeysReply, "mayWrite" | "mayStrike">;
type Known = Pick<Keys, "keys" | "jobs" | "entities" | "events" | "readMs">;

const KEYS_MAX = 200;
/** A write should outlast an election. */
const WRITE_MS_MIN = 5000;

const hexOf = (bytes: Uint8Array) => Buffer.from(bytes).toString("hex");

/** @returns the bytes as text, if they are one line without control characters. */
function plainText(bytes: Uint8Array): string | undefined {
	const text = textOf(bytes);
	return text?.replaceAll("\\", "\\\\") === escaped(bytes) ? text : undefined;
}

function shown(bytes: Uint8Array): string {
	return plainText(bytes) ?? escaped(bytes);
}

function rowOf({ key, lease, modRevision, value }: Pair): KeyRow {
	const unfit = plainText(value) === undefined ? "not plain text" : "";
	const owned = isOwnKey(key, value, modRevision) ? "belongs to a queue" : "";
	const reserved = isPageOrAlertsKey(key) || isRecord(key, value) ? "belongs to Balsa" : "";
	return {
		hex: hexOf(key),
		key: shown(key),
		value: shown(value),
		revision: modRevision,
		fixed: lease > 0 ? "has a lease" : owned || unfit || reserved,
	};
}

function valueAmong(pairs: ReadonlyMap<string, Pair>, entity: Entity): string | undefined {
	const pair = pairs.get(hexOf(Buffer.from(entity.key)));
	return pair === undefined ? entity.default : shown(pair.value);
}

/** @returns a function whose callers share the question that is under way, so that many pages cost little more than one */
function shared<Answer>(ask: () => Promise<Answer>): () => Promise<Answer> {
	let underWay: Promise<Answer> | undefined;
	return () => (underWay ??= ask().finally(() => (underWay = undefined)));
}

export class Overview {
	keys = shared(() => this.#askKeys());
	readonly #boards = shared(() => this.#askBoards());
	readonly #outputs = shared(async () => (this.#isEmulated ? applicationOutputs() : undefined));
	readonly #client: BalsaClient;
	readonly #prefix: string;
	readonly #isEmulated: boolean;
	readonly #health: Health;
	readonly #leases: Leases;
	readonly #writer: Writer;
	readonly #entities: readonly Entity[];
	#last: Known;
	#problems: readonly Problem[] = [];
	#pressedMs = 0;
	/** What was read behind the first keys. It holds for as long as the store keeps that revision. */
	#behind = { revision: -1, pairs: [] as readonly Pair[] };

	/** @param prefix of the keys that are shown and may be changed */
	constructor(
		client: BalsaClient,
		target: Target,
		prefix: string,
		timeoutMs: number,
		declarations: readonly Declaration[] = [],
	) {
		this.#entities = entitiesAmong(declarations);
		this.#last = { keys: [], jobs: [], entities: this.#entities, readMs: 0 };
		this.#client = client;
		this.#prefix = prefix;
		this.#isEmulated = target.control !== undefined;
		this.#health = new Health(client, target, boardNamesAmong(declarations));
		this.#leases = new Leases(client);
		this.#writer = new Writer(client, Math.max(timeoutMs, WRITE_MS_MIN));
	}

	async boards(): Promise<BoardsReply> {
		const askedMs = performance.now();
		const { startMs, ...reply } = await this.#boards();
		return { ...reply, ageMs: Math.round(askedMs - startMs) };
	}

	/** A real board does not tell whether it runs an application, but a job gives it away. */
	async hasApplication(): Promise<boolean> {
		return (await this.#outputs()) !== undefined || (await this.keys()).jobs.length > 0;
	}

	/** @param revision of the value that the person saw, 0 for a new key @throws CommandFailure */
	async put(key: Buffer, value: string, revision: number, ageMs: number): Promise<void> {
		const prefix = Buffer.from(this.#prefix);
		if (!key.subarray(0, prefix.length).equals(prefix))
			throw refused(`The key must begin with "${prefix}", which is the --prefix of \`balsa view\`.`);
		await this.#write(key, value, { revision, ageMs });
	}

	/** Sets an entity, whatever its value is now: a person who switches a pump off means it. @throws Error */
	async set(key: string, value: string, ageMs: number, seenMs = Infinity): Promise<void> {
		const entity = this.#entities.find((each) => each.key === key);
		if (entity === undefined) throw refused("the file of --entities has no such key");
		checkCommand(entity, value);
		if (entity.type === "button") {
			// A browser may repeat a request by itself. The second comparison allows for a clock that was set back.
			if (seenMs <= this.#pressedMs && this.#pressedMs <= Date.now()) throw refused("a button was pressed just now");
			this.#pressedMs = Date.now();
		}
		await this.#write(Buffer.from(key), value, { ageMs });
	}

	async #write(key: Buffer, value: string, options: PutOptions): Promise<void> {
		await this.#writer.put(key, Buffer.from(value), options);
		// A question that is under way may still bring the old value, and a switch would flip back.
		this.keys = shared(() => this.#askKeys());
	}

	async #askKeys(): Promise<Keys> {
		const [prefix, leases] = [this.#prefix, this.#leases];
		try {
			const first = await this.#read(this.#client.range(...withPrefix(prefix), { limit: KEYS_MAX }));
			const { more, pairs } = first;
			const known = await this.#withDeclared(first);
			await leases.learn(known.values());
			await leases.learnRecords(this.#entities.filter(recordedJob).map((entity) => valueAmong(known, entity)));
			// The cut may have taken the holder of a job, unless an entity names that job.
			const isWhole = ({ name }: Job) =>
				!more ||
				this.#entities.some(({ job }) => job === shown(name)) ||
				Buffer.compare(withPrefix(name)[1], pairs[pairs.length - 1].key) <= 0;
			const jobs = jobsOf(known.values(), leases);
			this.#last = {
				keys: pairs.filter((pair) => !isHidden(pair, leases)).map(rowOf),
				jobs: jobs
					.filter(isWhole)
					.map(({ holder, name, waiting }) => ({ name: shown(name), holder: shown(holder), waiting })),
				entities: this.#entities.map((entity) => ({
					...entity,
					value: valueAmong(known, entity),
					front: frontOf(entity, valueAmong(known, entity), jobs, leases),
				})),
				events: eventLinesAmong([...known.values()]),
				readMs: Date.now(),
			};
			const note = more ? `These are the first ${KEYS_MAX} keys, and their jobs. Choose others with --prefix.` : "";
			return { ...this.#last, prefix, note, isCurrent: true };
		} catch (error) {
			const note = `Keys and jobs may be out of date. ${(error as Error).message}`;
			return { ...this.#last, prefix, note, isCurrent: false };
		}
	}

	async #read(asking: Promise<RangeAnswer>): Promise<RangeAnswer> {
		const answer = await asking;
		if (answer.reason === FORBIDDEN) this.#last = { keys: [], jobs: [], entities: this.#entities, readMs: 0 };
		if (answer.reason !== DONE) throw failureOf(answer.reason);
		return answer;
	}

	/** @returns by key: the first keys, and those of the events, the entities and their jobs that lie behind them */
	async #withDeclared({ more, pairs, revision }: RangeAnswer): Promise<Map<string, Pair>> {
		if (more && this.#behind.revision !== revision) {
			const ranges = this.#entities.flatMap((entity): Range[] => [
				[Buffer.from(entity.key), nextKey(Buffer.from(entity.key))],
				...[entity.job, recordedJob(entity)].flatMap((job) =>
					job ? [waiterRange(job, EXCLUDING, leaseIdBound(revision))] : [],
				),
			]);
			for (const key of await this.#etcdKeys()) ranges.push([key, nextKey(key)]);
			if (EVENTS.startsWith(this.#prefix)) ranges.push(withPrefix(EVENTS));
			const start = nextKey(pairs[pairs.length - 1].key);
			const found = await scan(ranges, start, (from, to) => this.#read(this.#client.rangePage(from, to)));
			this.#behind = { revision, pairs: found };
		}
		return new Map([...pairs, ...(more ? this.#behind.pairs : [])].map((pair) => [hexOf(pair.key), pair]));
	}

	/** @returns the keys with which an etcd client could hold an entity's job. Thousands of others may lie between them */
	async #etcdKeys(): Promise<Buffer[]> {
		const jobs = new Set(this.#entities.flatMap(({ job }) => job ?? []));
		const { leases } = jobs.size > 0 ? await this.#client.leases() : { leases: [] };
		const ids = leases.flatMap(({ lease }) => [lease.toString(10), lease.toString(16)]);
		return [...jobs].flatMap((job) => ids.map((id) => Buffer.from(`${job}/${id}`)));
	}

	async #askBoards(): Promise<BoardsReply & { startMs: number }> {
		const startMs = performance.now();
		const { boards, diagnoses } = await this.#health.ask();
		const problems = (this.#problems = listOf(diagnoses, this.#problems));
		const messages = diagnoses.map(({ code, message }) => `${code}: ${message}`);
		const outputs = await this.#outputs();
		return { startMs, boards, problems, messages, ...(outputs && { outputs }) };
	}
}
