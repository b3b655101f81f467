/** Sends a change, and shows what has become of it. */
import { useEffect, useRef, useState } from "preact/hooks";
import type { KeysReply } from "../../../entities/model.ts";
import { KEYS, order } from "./server.ts";

const SAVED_MS = 5000;

export interface Saving {
	readonly phase?: "saving" | "saved";
	readonly problem?: string;
}

/** @returns true if the change is stored */
export type Save = (fields: Record<string, string>) => Promise<boolean>;

/** @returns also a function that takes away what it says about the last change */
export function useSaving(path: string, { readMs }: KeysReply): readonly [Saving, Save, () => void] {
	const underWay = useRef("");
	const [saving, setSaving] = useState<Saving>({});
	useEffect(() => {
		const timer = saving.phase === "saved" ? setTimeout(setSaving, SAVED_MS, {}) : undefined;
		return () => clearTimeout(timer);
	}, [saving]);
	const send: Save = async (fields) => {
		setSaving({ phase: "saving" });
		const { status, text } = await order(path, { ...fields, seen: `${readMs}` });
		if (status === 200) {
			await KEYS.ask();
			setSaving({ phase: "saved" });
		} else if (status === 0 || text.startsWith("OUTCOME_UNKNOWN"))
			setSaving({ problem: "No answer came, so the change may or may not have been saved. Check the value later." });
		else setSaving({ problem: `Not saved: ${text || "the key or the value is too long"}` });
		return status === 200;
	};
	const save: Save = async (fields) => {
		const change = JSON.stringify(fields);
		// A control shows the old value until the change is stored, so a double tap asks for the same change twice.
		if (underWay.current === change) return false;
		underWay.current = change;
		return send(fields).finally(() => (underWay.current = ""));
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
