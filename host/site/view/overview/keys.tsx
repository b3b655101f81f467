/** The keys with their values, and the form that changes one. */
import { useEffect, useRef, useState } from "preact/hooks";
import type { KeyRow, KeysReply } from "../../../overview/model";
import { order } from "./server";

/** More than any profile stores, and less than a request holds. */
const CHARACTERS_MAX = 1024;
const VERBATIM = { autocomplete: "off", autocapitalize: "off", spellcheck: false, maxLength: CHARACTERS_MAX } as const;

function hexOf(text: string): string {
	return Array.from(new TextEncoder().encode(text), (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** @param row undefined for a new key */
function Editor({ close, prefix, row }: { row?: KeyRow; prefix: string; close: () => void }) {
	// A change that comes while the person types must neither disturb her, nor be overwritten without a word.
	const seen = useRef(row);
	const [first] = useState(row?.value ?? "");
	const [problem, setProblem] = useState("");
	const [isSaving, setSaving] = useState(false);
	const form = useRef<HTMLFormElement>(null);
	useEffect(() => form.current?.querySelector("input")?.focus(), []);
	if (problem !== "") seen.current = row;
	const save = async (event: SubmitEvent) => {
		event.preventDefault();
		const fields = new FormData(event.target as HTMLFormElement);
		const [key, revision] = [row?.hex ?? hexOf(`${fields.get("key")}`), `${seen.current?.revision ?? 0}`];
		setSaving(true);
		const { isDone, text } = await order("value", { key, revision, value: `${fields.get("value")}` });
		setSaving(false);
		if (isDone) close();
		else setProblem(text || "The key or the value is too long.");
	};
	return (
		<form ref={form} onSubmit={save}>
			{row === undefined && (
				<label>
					Key <input name="key" required defaultValue={prefix} {...VERBATIM} />
				</label>
			)}
			<label>
				New value <input name="value" defaultValue={first} {...VERBATIM} />
			</label>
			<button type="submit" disabled={isSaving}>
				Save
			</button>
			<button type="button" onClick={close}>
				Cancel
			</button>
			{problem && <p role="alert">{problem}</p>}
		</form>
	);
}

export function Keys({ keys, mayWrite, prefix }: KeysReply) {
	/** The `hex` of the key whose form is open, or "" for a new key. */
	const [open, setOpen] = useState<string>();
	const close = () => setOpen(undefined);
	return (
		<>
			<ul>
				{keys.map((row) => (
					<li key={row.hex}>
						<bdi class="name">{row.key}</bdi>
						<bdi class="value">{row.value}</bdi>
						{row.fixed && <span class="hint">{row.fixed}</span>}
						{mayWrite && !row.fixed && open !== row.hex && (
							<button type="button" aria-label={`Change ${row.key}`} onClick={() => setOpen(row.hex)}>
								Change
							</button>
						)}
						{open === row.hex && <Editor row={row} prefix={prefix} close={close} />}
					</li>
				))}
			</ul>
			{keys.length === 0 && <p class="hint">There are no keys to show.</p>}
			{open === "" && <Editor prefix={prefix} close={close} />}
			{mayWrite && open !== "" && (
				<button type="button" onClick={() => setOpen("")}>
					Add a key
				</button>
			)}
			{!mayWrite && (
				<p class="hint">
					To change values, open the first link of <code>balsa view --allow-writes</code>.
				</p>
			)}
		</>
	);
}
