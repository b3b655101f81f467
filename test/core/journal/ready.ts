/** Opens journals for tests. */
import assert from "node:assert/strict";
import { openJournal } from "../../../core/journal/boot/open.ts";
import type { Identity } from "../../../core/journal/identity.ts";
import type { Journal } from "../../../core/journal/journal.ts";
import { READY, statusName } from "../../../core/journal/status.ts";
import type { Limits } from "../../../core/limits.ts";
import type { Flash } from "../../../core/ports.ts";

/** Opens the journal on a flash. @returns `READY`, or the name of the reason why it does not open */
export function statusOn(flash: Flash, limits: Limits, expected: Identity | null = null): string {
	const found = openJournal(flash, limits, expected);
	return statusName(typeof found === "number" ? found : READY);
}

/** @returns the journal on a flash, which must open */
export function readyJournal(flash: Flash, limits: Limits, expected: Identity | null = null): Journal {
	const found = openJournal(flash, limits, expected);
	if (typeof found === "number") assert.fail(`the journal does not open: ${statusName(found)}`);
	return found;
}
