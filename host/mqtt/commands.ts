/** Turns the messages on command topics into writes. */

import { checkCommand } from "../../application/page/entity.ts";
import type { Entity } from "../entities/model.ts";
import type { Writer } from "../entities/writer.ts";
import { keyAt, levelsOf } from "./topics.ts";

export interface Command {
	/** The levels of the topic that name the key. */
	readonly levels: string;
	readonly payload: Buffer;
	readonly isRetained: boolean;
	/** How long it may have waited on its way from the broker. */
	readonly ageMs: number;
}

export class Commands {
	readonly #writer: Writer;
	readonly #prefix: Buffer | undefined;
	/** By the levels of their topics. */
	readonly #entities: ReadonlyMap<string, Entity>;

	/** @param prefix of the keys that may be written although they are no entities */
	constructor(writer: Writer, prefix: string | undefined, entities: readonly Entity[]) {
		this.#writer = writer;
		this.#prefix = prefix === undefined ? undefined : Buffer.from(prefix);
		this.#entities = new Map(entities.map((entity) => [levelsOf(Buffer.from(entity.key)), entity]));
	}

	/** @throws Error that says why the command failed */
	async obey({ ageMs, isRetained, levels, payload }: Command): Promise<void> {
		// This is how a client removes a retained message.
		if (payload.length === 0) return;
		if (isRetained) throw new Error("a retained command may be old, so it is ignored; publish it without retain");
		const key = keyAt(levels);
		if (key === undefined) throw new Error("the topic names no key; spell the key as its state topic does");
		const [entity, prefix] = [this.#entities.get(levels), this.#prefix];
		if (entity !== undefined) checkCommand(entity, payload.toString());
		else if (prefix === undefined) throw new Error("the key is no entity; declare it in --entities, or give --prefix");
		else if (!key.subarray(0, prefix.length).equals(prefix))
			throw new Error(`the key does not begin with "${prefix}"; change it or --prefix`);
		await this.#writer.put(key, payload, { ageMs });
	}
}
