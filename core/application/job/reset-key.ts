/**
 * The key by which a person ends faults and alarms that the program no longer ends. The value "1,2 pump" asks boards 1 and 2
 * to end those of the name "pump".
 */
import { bytesOf } from "../../client/recipes/names";
import { textOf } from "../data";
import type { Runtime } from "../runtime";
import { NO_STATE } from "../view";

export class ResetKey {
	private readonly key = bytesOf("balsa/reset");
	/** The key's revision at the last poll. What the first poll finds is an old request, and is ignored. */
	private revision = NO_STATE;
	private polledRevision = NO_STATE;

	/** @returns the name in a new request to this board; undefined if there is no such request */
	poll(runtime: Runtime): string | undefined {
		const { key, revision } = this;
		const view = runtime.view(key);
		if (view.revision === NO_STATE || view.revision === this.polledRevision) return undefined;
		this.polledRevision = view.revision;
		this.revision = view.find(key)?.modRevision ?? 0;
		const entry = revision !== NO_STATE && this.revision > revision && view.get(key);
		if (!entry) return undefined;
		const [boards, ...words] = textOf(entry.value).split(" ");
		return boards.split(",").includes(`${runtime.host.id}`) ? words.join(" ") : undefined;
	}
}
