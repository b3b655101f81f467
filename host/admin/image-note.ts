/** Notices boards with different firmware, such as a spare board that has waited in a drawer with an older program. */
import { UPDATE_LOOK } from "../../core/wire/client-messages.ts";
import type { BalsaClient } from "../../platform/node/client/client.ts";
import { imageName } from "./update/image.ts";

/** A member that is silent, refuses the question or has no image is left out. @returns one line, or none */
export async function imageNotes(client: BalsaClient, ids: readonly number[], timeoutMs: number): Promise<string[]> {
	const answers = await Promise.all(ids.map((id) => client.update(id, { step: UPDATE_LOOK }, timeoutMs)));
	const running = answers.map(({ slots }) => slots?.running ?? 0);
	const images = [...new Set(running)].filter((image) => image !== 0);
	if (images.length < 2) return [];
	const groups = images.map(
		(image) => `${imageName(image)} on member ${ids.filter((_, at) => running[at] === image).join(" and ")}`,
	);
	return [
		`The boards run different images: ${groups.join(", ")}. Unless their chips differ, one may have an older program (docs/update.md)`,
	];
}
