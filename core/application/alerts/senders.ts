/** Knows which members post, so that no board waits for the turn of a witness, or of a member without the program. */
import { bytesOf } from "../../client/recipes/names";
import { FITNESS_LEVEL } from "../../level";
import { textOf } from "../data";
import type { Host } from "../host";
import { isWitness, levelOf, memberIdsOf } from "../member/roster";
import type { Writer } from "../problems/writer";
import type { View } from "../view";
import { SENDERS } from "./records";

export class Senders {
	private readonly key = bytesOf(SENDERS);
	private revision = 0;
	private ids: number[] = [];

	/**
	 * Reads the list of the senders, and adds this board to it. Below level 8 there is none, because older boards would
	 * be missing from it.
	 * @returns true if the list has changed
	 */
	follow(view: View, host: Host, writer: Writer): boolean {
		const revision = view.find(this.key)?.modRevision ?? 0;
		const hasChanged = revision !== this.revision;
		if (hasChanged) this.ids = textIn(view, this.key).split(" ").map(Number).filter(Boolean);
		this.revision = revision;
		if (levelOf(host) >= FITNESS_LEVEL && !this.ids.includes(host.id))
			writer.offer(this.key, revision, bytesOf(this.ids.concat(host.id).join(" ")));
		return hasChanged;
	}

	/** @returns the members that may post before this board. It trusts the list only if it has found room there itself */
	before(host: Host): number[] {
		const ids = memberIdsOf(host).filter((id) => id < host.id && !isWitness(host, id));
		return this.ids.includes(host.id) ? ids.filter((id) => this.ids.includes(id)) : ids;
	}
}

export function textIn(view: View, key: Uint8Array): string {
	const entry = view.get(key);
	return entry ? textOf(entry.value) : "";
}
