/**
 * The key by which a person ends faults and alarms that the program no longer ends. The value "1,2 pump" asks boards 1 and 2
 * to end those of the name "pump".
 */
import { bytesOf } from "../../core/client/recipes/names.ts";
import { NO_STATE } from "../access/view.ts";
import { textOf } from "../runtime/data.ts";
import { NONE } from "../runtime/findings.ts";
import type { Runtime } from "../runtime/runtime.ts";

export class ResetKey {
	/** The key's revision at the last poll. What the first poll finds is an old request, and is ignored. */
	private revision = NO_STATE;
	private polledRevision = NO_STATE;

	/** Only for a member. @returns the name in a new request to this board; undefined if there is no such request */
	poll(runtime: Runtime): string | undefined {
		const { revision } = this;
		// A member's view has all keys. Keeping the key's bytes for this call would cost RAM.
		const view = runtime.view(NONE as never);
		if (view.revision === NO_STATE || view.revision === this.polledRevision) return undefined;
		this.polledRevision = view.revision;
		const key = bytesOf("balsa/reset");
		this.revision = view.find(key)?.modRevision ?? 0;
		const entry = revision !== NO_STATE && this.revision > revision && view.get(key);
		if (!entry) return undefined;
		const [boards, ...words] = textOf(entry.value).split(" ");
		return boards.split(",").includes(`${runtime.host.id}`) ? words.join(" ") : undefined;
	}
}
