/** Turns the messages on command topics into writes. */

import { checkCommand } from "../../core/application/page/entity";
import type { Entity } from "../entities/model";
import type { Writer } from "../entities/writer";
import { keyAt } from "./topics";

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
	readonly #prefix: Buffer;
	readonly #entities: readonly Entity[];

	constructor(writer: Writer, prefix: string, entities: readonly Entity[]) {
		this.#writer = writer;
		this.#prefix = Buffer.from(prefix);
		this.#entities = entities;
	}

	/** @throws Error that says why the command failed */
	async obey({ ageMs, isRetained, levels, payload }: Command): Promise<void> {
		// This is how a client removes a retained message.
		if (payload.length === 0) return;
		if (isRetained) throw new Error("a retained command may be old, so it is ignored; publish it without retain");
		const key = keyAt(levels);
		if (key === undefined) throw new Error("the topic names no key; spell the key as its state topic does");
		if (!key.subarray(0, this.#prefix.length).equals(this.#prefix))
			throw new Error(`the key does not begin with "${this.#prefix}"; change it or --prefix`);
		const entity = this.#entities.find((each) => key.equals(Buffer.from(each.key)));
		if (entity !== undefined) checkCommand(entity, payload.toString());
		await this.#writer.put(key, payload, { ageMs });
	}
}
