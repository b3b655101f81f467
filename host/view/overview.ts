/** Answers the overview page. It asks the cluster only while a page asks. */
import { DONE, FORBIDDEN } from "../../core/reasons";
import { type BalsaClient, type Pair, withPrefix } from "../../platform/node/client/client";
import type { Target } from "../connect/target";
import { Health } from "../overview/health";
import { isOfJob, jobsOf } from "../overview/jobs";
import type { BoardsReply, KeyRow, KeysReply } from "../overview/model";
import { Writer } from "../overview/writer";
import { failureOf, refused } from "../terminal/exit";
import { textOf } from "../terminal/parse";
import { escaped } from "../terminal/terminal-text";
import { applicationOutputs } from "./emulated";

type Keys = Omit<KeysReply, "mayWrite">;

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

/** @returns a function whose callers share the question that is under way, so that many pages cost little more than one */
function shared<Answer>(ask: () => Promise<Answer>): () => Promise<Answer> {
	let underWay: Promise<Answer> | undefined;
	return () => (underWay ??= ask().finally(() => (underWay = undefined)));
}

export class Overview {
	readonly keys = shared(() => this.#askKeys());
	readonly boards = shared(() => this.#askBoards());
	readonly #outputs = shared(async () => (this.#isEmulated ? applicationOutputs() : undefined));
	readonly #client: BalsaClient;
	readonly #prefix: string;
	readonly #isEmulated: boolean;
	readonly #health: Health;
	readonly #writer: Writer;
	#last: Pick<Keys, "keys" | "jobs"> = { keys: [], jobs: [] };

	/** @param prefix of the keys that are shown and may be changed */
	constructor(client: BalsaClient, target: Target, prefix: string, timeoutMs: number) {
		this.#client = client;
		this.#prefix = prefix;
		this.#isEmulated = target.control !== undefined;
		this.#health = new Health(client, target);
		this.#writer = new Writer(client, Math.max(timeoutMs, WRITE_MS_MIN));
	}

	/** A real board does not tell whether it runs an application, but a job gives it away. */
	async hasApplication(): Promise<boolean> {
		return (await this.#outputs()) !== undefined || (await this.keys()).jobs.length > 0;
	}

	/** @param revision of the value that the person saw, 0 for a new key @throws CommandFailure */
	async put(key: Buffer, value: string, revision: number): Promise<void> {
		const prefix = Buffer.from(this.#prefix);
		if (!key.subarray(0, prefix.length).equals(prefix))
			throw refused(`The key must begin with "${prefix}", which is the --prefix of \`balsa view\`.`);
		await this.#writer.put(key, Buffer.from(value), revision);
	}

	async #askKeys(): Promise<Keys> {
		const prefix = this.#prefix;
		const { more, pairs, reason } = await this.#client.range(...withPrefix(prefix), { limit: KEYS_MAX });
		if (reason === FORBIDDEN) this.#last = { keys: [], jobs: [] };
		if (reason !== DONE)
			return { ...this.#last, prefix, note: `Keys and jobs may be out of date. ${failureOf(reason).message}` };
		this.#last = {
			keys: pairs.filter(({ key }) => !isOfJob(key)).map(rowOf),
			// The cut may have taken the holder of the last job.
			jobs: jobsOf(pairs)
				.filter(({ name }) => !more || !isAbout(name, pairs[pairs.length - 1].key))
				.map(({ holder, name, waiting }) => ({ name: shown(name), holder: shown(holder), waiting })),
		};
		const note = more ? `These are the first ${KEYS_MAX} keys, and their jobs. Choose others with --prefix.` : "";
		return { ...this.#last, prefix, note };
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
