/** Sends a change, and shows what has become of it. */
import { useEffect, useRef, useState } from "preact/hooks";
import type { KeysReply } from "../../../entities/model.ts";
import { KEYS, order } from "./server.ts";

const SAVED_MS = 5000;
/** The boards and `balsa view` drop a change that is older. */
const CHANGE_MS = 12_000;
const LOOK_MS = 250;

export interface Saving {
	readonly phase?: "saving" | "saved";
	readonly problem?: string;
}

/** Tells from current values whether a change is stored. A press of a button leaves no such trace. */
type IsStored = (keys: KeysReply) => boolean;

/** @returns true if the change is stored */
export type Save = (fields: Record<string, string>, isStored?: IsStored) => Promise<boolean>;

/** Finds out what has become of a change that got no answer, from the values that the page reads after it. */
async function turnsOutStored(isStored: IsStored, sentMs: number): Promise<boolean> {
	for (await KEYS.ask(); ; await new Promise((resolve) => setTimeout(resolve, LOOK_MS))) {
		if (!KEYS.isFresh || !KEYS.reply?.isCurrent) continue;
		if (isStored(KEYS.reply)) return true;
		if (Date.now() - KEYS.sinceMs > sentMs + CHANGE_MS) return false;
	}
}

/** @returns also a function that takes away what it says about the last change */
export function useSaving(path: string, { readMs }: KeysReply): readonly [Saving, Save, () => void] {
	const last = useRef<{ change: string; sent?: Promise<unknown> }>({ change: "" });
	const [saving, setSaving] = useState<Saving>({});
	useEffect(() => {
		const timer = saving.phase === "saved" ? setTimeout(setSaving, SAVED_MS, {}) : undefined;
		return () => clearTimeout(timer);
	}, [saving]);
	const save: Save = async (fields, isStored) => {
		const [before, change] = [last.current, JSON.stringify(fields)];
		// A control shows the old value until the change is stored, so a double tap asks for the same change twice.
		if (before.change === change) return false;
		const send = async () => {
			// An older change must not overtake this one.
			await before.sent;
			const sentMs = Date.now();
			const outcome = await order(path, { ...fields, seen: `${readMs}` });
			if (outcome.status === 200) await KEYS.ask();
			return { ...outcome, sentMs };
		};
		const own = { change, sent: send() };
		const show = (shown: Saving) => last.current === own && setSaving(shown);
		last.current = own;
		show({ phase: "saving" });
		const { sentMs, status, text } = await own.sent;
		own.change = "";
		const isUnknown = status === 0 || text.startsWith("OUTCOME_UNKNOWN");
		if (isUnknown) show({ problem: "No answer came, so the change may or may not have been saved." });
		if (isUnknown && !isStored) return false;
		const isSaved = isUnknown && isStored ? await turnsOutStored(isStored, sentMs) : status === 200;
		const reason = isUnknown ? "the connection failed. Try again." : text || "the key or the value is too long";
		show(isSaved ? { phase: "saved" } : { problem: `Not saved: ${reason}` });
		return isSaved;
	};
	return [saving, save, () => setSaving({})];
}

export function Receipt({ phase }: Saving) {
	return (
		<span role="status" class={`receipt ${phase ?? ""}`}>
			{phase && (phase === "saved" ? "Saved" : "Saving…")}
		</span>
	);
}
