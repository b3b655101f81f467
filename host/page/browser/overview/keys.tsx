/** The keys with their values, and the form that changes one. */
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { type KeyRow, type KeysReply, visible } from "../../../entities/model.ts";
import { Receipt, type Save, type Saving, useSaving } from "./saving.tsx";

/** More than any profile stores, and less than a request holds. */
const CHARACTERS_MAX = 1024;
const VERBATIM = { autocomplete: "off", autocapitalize: "off", spellcheck: false, maxLength: CHARACTERS_MAX } as const;

function hexOf(text: string): string {
	return Array.from(new TextEncoder().encode(text), (byte) => byte.toString(16).padStart(2, "0")).join("");
}

interface EditorProps {
	/** undefined for a new key. */
	readonly row?: KeyRow;
	readonly prefix: string;
	readonly saving: Saving;
	readonly save: Save;
	readonly close: () => void;
}

function Editor({ close, prefix, row, save, saving }: EditorProps) {
	// A change that comes meanwhile must neither disturb the typing, nor be overwritten without a word.
	const seen = useRef(row);
	const [first] = useState(row?.value ?? "");
	const [isSent, setSent] = useState(false);
	const [overlooked, setOverlooked] = useState<readonly string[]>([]);
	const form = useRef<HTMLFormElement>(null);
	const texts = () => Array.from(form.current?.querySelectorAll("input") ?? [], ({ value }) => value);
	// A phone adds a blank after a completed word, and a field does not show it.
	const check = () => setOverlooked(texts().filter((text) => visible(text) !== text));
	useLayoutEffect(() => {
		check();
		const input = form.current?.querySelector("input");
		input?.focus();
		// Typing replaces the old value, but continues the prefix of a new key.
		input?.setSelectionRange(input.name === "key" ? input.value.length : 0, input.value.length);
	}, []);
	if (isSent) seen.current = row;
	const submit = async (event: SubmitEvent) => {
		event.preventDefault();
		const fields = new FormData(event.target as HTMLFormElement);
		const [key, revision] = [row?.hex ?? hexOf(`${fields.get("key")}`), `${seen.current?.revision ?? 0}`];
		const [value, sent] = [`${fields.get("value")}`, texts().join("\n")];
		const isStored = ({ keys }: KeysReply) => keys.some((one) => one.hex === key && one.value === value);
		setSent(true);
		// A person may have typed on meanwhile.
		if ((await save({ key, revision, value }, isStored)) && texts().join("\n") === sent) close();
	};
	return (
		<form ref={form} onSubmit={submit} onInput={check}>
			{row === undefined && (
				<label>
					Key <input name="key" required defaultValue={prefix} {...VERBATIM} />
				</label>
			)}
			<label>
				New value <input name="value" defaultValue={first} {...VERBATIM} />
			</label>
			<button type="submit" disabled={saving.phase === "saving"}>
				Save
			</button>
			<button type="button" onClick={close}>
				Cancel
			</button>
			<p role="status" class="caution">
				{overlooked.map((text) => `“${visible(text)}” has a blank or an invisible character. `)}
			</p>
			{isSent && saving.problem && <p role="alert">{saving.problem}</p>}
		</form>
	);
}

export function Keys(reply: KeysReply) {
	const { isCurrent, keys, mayWrite, prefix } = reply;
	/** The `hex` of the key whose form is open, or "" for a new key. */
	const [open, setOpen] = useState<string>();
	const [changed, setChanged] = useState("");
	const [saving, send] = useSaving("value", reply);
	const save: Save = (fields, isStored) => {
		setChanged(fields["key"]);
		return send(fields, isStored);
	};
	const editor = { prefix, saving, save, close: () => setOpen(undefined) };
	return (
		<>
			<ul>
				{keys.map((row) => (
					<li key={row.hex}>
						<bdi class="name">{visible(row.key)}</bdi>
						{changed === row.hex && <Receipt {...saving} />}
						{isCurrent ? (
							<bdi class="value">{visible(row.value)}</bdi>
						) : (
							<bdi class="hint">Last known: {visible(row.value)}</bdi>
						)}
						{row.fixed && <span class="hint">{row.fixed}</span>}
						{mayWrite && isCurrent && !row.fixed && open !== row.hex && (
							<button type="button" aria-label={`Change ${visible(row.key)}`} onClick={() => setOpen(row.hex)}>
								Change
							</button>
						)}
						{open === row.hex && <Editor row={row} {...editor} />}
					</li>
				))}
			</ul>
			{keys.length === 0 && <p class="hint">There are no keys to show.</p>}
			{open === "" && <Editor {...editor} />}
			{mayWrite && isCurrent && open !== "" && (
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
