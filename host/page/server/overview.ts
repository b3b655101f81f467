/** Answers the overview page. It asks the cluster only while a page asks. */
import { EXCLUDING, isBookkeeping, isWaiter } from "../../../core/client/keys";
import { DONE, FORBIDDEN } from "../../../core/reasons";
import { type BalsaClient, type Data, type Pair, withPrefix } from "../../../platform/node/client/client";
import type { Target } from "../../connect/target";
import { checkCommand } from "../../entities/entities";
import { Health } from "../../entities/health";
import { jobsOf, Leases } from "../../entities/jobs";
import type { BoardsReply, Entity, KeyRow, KeysReply } from "../../entities/model";
import { type PutOptions, Writer } from "../../entities/writer";
import { failureOf, refused } from "../../terminal/exit";
import { textOf } from "../../terminal/parse";
import { escaped } from "../../terminal/terminal-text";
import { applicationOutputs } from "./emulated";

type Keys = Omit<KeysReply, "mayWrite">;
type Known = Pick<Keys, "keys" | "jobs" | "entities" | "readMs">;

const KEYS_MAX = 200;
/** A write should outlast an election. */
const WRITE_MS_MIN = 5000;

/** @returns the bytes as text, if they are one line without control characters */
function plainText(bytes: Uint8Array): string | undefined {
	const text = textOf(bytes);
	return text?.replaceAll("\\", "\\\\") === escaped(bytes) ? text : undefined;
}

function shown(bytes: Uint8Array): string {
	return plainText(bytes) ?? escaped(bytes);
}

function rowOf({ key, lease, modRevision, value }: Pair): KeyRow {
	const unfit = plainText(value) === undefined ? "not plain text" : "";
	return {
		hex: Buffer.from(key).toString("hex"),
		key: shown(key),
		value: shown(value),
		revision: modRevision,
		fixed: lease > 0 ? "has a lease" : unfit,
	};
}

function valueAmong(pairs: readonly Pair[], entity: Entity): string | undefined {
	const wanted = Buffer.from(entity.key);
	const pair = pairs.find(({ key }) => wanted.equals(key));
	return pair === undefined ? entity.default : shown(pair.value);
}

/** @returns a function whose callers share the question that is under way, so that many pages cost little more than one */
function shared<Answer>(ask: () => Promise<Answer>): () => Promise<Answer> {
	let underWay: Promise<Answer> | undefined;
	return () => (underWay ??= ask().finally(() => (underWay = undefined)));
}

export class Overview {
	keys = shared(() => this.#askKeys());
	readonly boards = shared(() => this.#askBoards());
	readonly #outputs = shared(async () => (this.#isEmulated ? applicationOutputs() : undefined));
	readonly #client: BalsaClient;
	readonly #prefix: string;
	readonly #isEmulated: boolean;
	readonly #health: Health;
	readonly #leases: Leases;
	readonly #writer: Writer;
	readonly #entities: readonly Entity[];
	#last: Known;

	/** @param prefix of the keys that are shown and may be changed */
	constructor(
		client: BalsaClient,
		target: Target,
		prefix: string,
		timeoutMs: number,
		entities: readonly Entity[] = [],
	) {
		this.#entities = entities;
		this.#last = { keys: [], jobs: [], entities, readMs: 0 };
		this.#client = client;
		this.#prefix = prefix;
		this.#isEmulated = target.control !== undefined;
		this.#health = new Health(client, target);
		this.#leases = new Leases(client);
		this.#writer = new Writer(client, Math.max(timeoutMs, WRITE_MS_MIN));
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
	async set(key: string, value: string, ageMs: number): Promise<void> {
		const entity = this.#entities.find((each) => each.key === key);
		if (entity === undefined) throw refused("the file of --entities has no such key");
		checkCommand(entity, value);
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
			const { more, pairs } = await this.#read(...withPrefix(prefix));
			// The cut may have taken the holder of the last job.
			const jobs = jobsOf(pairs, leases).filter(({ name }) => !more || !isAbout(name, pairs[pairs.length - 1].key));
			const declared = more ? await this.#readDeclared() : pairs;
			const allJobs = new Map([...jobs, ...jobsOf(declared, leases)].map((job) => [shown(job.name), job]));
			this.#last = {
				keys: pairs.filter((pair) => !isWaiter(pair, leases) && !isBookkeeping(pair)).map(rowOf),
				jobs: Array.from(allJobs, ([name, { holder, waiting }]) => ({ name, holder: shown(holder), waiting })),
				entities: this.#entities.map((entity) => ({ ...entity, value: valueAmong(declared, entity) })),
				readMs: Date.now(),
			};
			const note = more ? `These are the first ${KEYS_MAX} keys, and their jobs. Choose others with --prefix.` : "";
			return { ...this.#last, prefix, note, isCurrent: true };
		} catch (error) {
			const note = `Keys and jobs may be out of date. ${(error as Error).message}`;
			return { ...this.#last, prefix, note, isCurrent: false };
		}
	}

	async #read(from: Data, to: Data, limit = KEYS_MAX): Promise<{ more: boolean; pairs: readonly Pair[] }> {
		const answer = await this.#client.range(from, to, { limit });
		if (answer.reason === FORBIDDEN) this.#last = { keys: [], jobs: [], entities: this.#entities, readMs: 0 };
		if (answer.reason !== DONE) throw failureOf(answer.reason);
		await this.#leases.learn(answer.pairs);
		return answer;
	}

	/** Reads the keys of the entities and of their jobs, which need not be among the first keys. */
	async #readDeclared(): Promise<Pair[]> {
		const pairs: Pair[] = [];
		for (const { key } of this.#entities) {
			const { pairs: first } = await this.#read(...withPrefix(key), 1);
			pairs.push(...first.filter((pair) => Buffer.from(key).equals(pair.key)));
		}
		for (const job of new Set(this.#entities.flatMap(({ job }) => job ?? [])))
			pairs.push(...(await this.#read(...withPrefix(`${job}/${EXCLUDING}`))).pairs);
		return pairs;
	}

	async #askBoards(): Promise<BoardsReply> {
		const boards = await this.#health.ask();
		const outputs = await this.#outputs();
		return outputs === undefined ? { boards } : { boards, outputs };
	}
}

function isAbout(name: Uint8Array, key: Uint8Array): boolean {
	return Buffer.compare(name, key.subarray(0, name.length)) === 0;
}
