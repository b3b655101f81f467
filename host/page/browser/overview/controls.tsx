/** The entities: switches, numbers, choices and readings. A control shows what the boards have stored, not what was tapped. */
import { useRef, useState } from "preact/hooks";
import { isSensor } from "../../../../application/page/entity.ts";
import { PRESS } from "../../../../application/recipes/press.ts";
import type { EntityRow, KeysReply } from "../../../entities/model.ts";
import { isInTrouble, isUnexpected, readingOf, storedReading, totalsOf } from "./readings.ts";
import { Receipt, useSaving } from "./saving.tsx";
import { holderName, isMissing, jobProblem, type Site } from "./site.ts";

interface Input<Type> {
	readonly row: EntityRow & { type: Type };
	readonly set: (value: string) => Promise<boolean>;
}

const STOPPED: Readonly<Record<string, string>> = {
	JOB_FAILS: "Keeps failing to start",
	JOB_FAULT: "No board can run it",
};

/** @returns the line below the name */
function remarkOn(row: EntityRow, { isCurrent, jobs, readMs }: KeysReply, site: Site): string {
	if (row.type === "button") return isCurrent && row.value === PRESS ? "No board has taken the last press" : "";
	if (!isCurrent) return readMs === 0 ? "" : `Last known: ${storedReading(row)}`;
	if (row.type === "output") return totalsOf(row);
	if (isUnexpected(row)) return `Unexpected value: ${storedReading(row)}`;
	if (row.job === undefined) return "";
	if (row.type === "switch" && row.value === row.off) return "Switched off";
	const stopped = STOPPED[jobProblem(row.job, site)?.code ?? ""];
	if (stopped) return stopped;
	const holder = jobs.find(({ name }) => name === row.job)?.holder;
	if (holder === undefined) return "Stopped: no board is in charge";
	if (isMissing(holder, site)) return "Waiting for another board";
	// Only the record of an output knows whether the machine runs.
	return `Controlled by ${holderName(holder, site) || "a board"}`;
}

function Switch({ row: { name, off, on, value }, set }: Input<"switch" | "binary_sensor">) {
	const isOn = value === on;
	if (isOn || value === off)
		return (
			<button type="button" role="switch" aria-label={name} aria-checked={isOn} onClick={() => set(isOn ? off : on)}>
				<span aria-hidden="true">{isOn ? "On" : "Off"}</span>
			</button>
		);
	// A switch would have to stand on one side, and the other side would take two taps.
	return (
		<>
			<button type="button" onClick={() => set(off)}>
				Turn off
			</button>
			<button type="button" onClick={() => set(on)}>
				Turn on
			</button>
		</>
	);
}

function Choice({ row, set }: Input<"select">) {
	const chosen = isUnexpected(row) ? "" : (row.value ?? "");
	return (
		<select aria-label={row.name} value={chosen} onChange={({ currentTarget }) => set(currentTarget.value)}>
			{chosen === "" && (
				<option value="" disabled>
					Choose…
				</option>
			)}
			{row.options.map((option) => (
				<option key={option} value={option}>
					{option}
				</option>
			))}
		</select>
	);
}

interface Draft {
	/** What the person has typed, and not saved yet. */
	readonly typed: string | undefined;
	readonly setTyped: (typed: string | undefined) => void;
}

/** @returns a typed number as programs expect it, such as "0.5" for ",5" and "7" for "007". Other text stays */
function numberIn(typed: string): string {
	// Many keypads have only a comma. It is left alone, and so refused, where it could separate thousands.
	const text = typed.trim().replace(/,(?!\d{3}$)/, ".");
	const parts = /^(?:\+|(-))?(?=\.?\d)0*(\d*)(?:(\.\d+)|\.)?$/.exec(text);
	return parts ? `${parts[1] ?? ""}${parts[2] || 0}${parts[3] ?? ""}` : text;
}

function Amount({ row: { max, min, name, unit, value = "" }, set, setTyped, typed }: Input<"number"> & Draft) {
	const field = useRef<HTMLInputElement>(null);
	const save = async (event: SubmitEvent) => {
		event.preventDefault();
		// A person may have typed on meanwhile.
		if (typed !== undefined && (await set(numberIn(typed))) && field.current?.value === typed) setTyped(undefined);
	};
	// Enter counts as a click without `detail`, and keeps the focus. A tap closes the keypad. Either way, typing then
	// replaces the number.
	const leave = ({ detail }: MouseEvent) => (detail === 0 ? field.current?.select() : field.current?.blur());
	return (
		<form onSubmit={save}>
			<input
				ref={field}
				type="text"
				aria-label={name}
				// The decimal keypad of an iPhone has no minus sign.
				inputMode={min < 0 ? "text" : "decimal"}
				autocomplete="off"
				placeholder="Not set"
				value={typed ?? value}
				onFocus={({ currentTarget }) => currentTarget.select()}
				onInput={({ currentTarget }) => setTyped(currentTarget.value)}
			/>
			{unit && <bdi>{unit}</bdi>}
			{typed !== undefined && (
				<div class="buttons">
					<span class="hint name">
						From {min} to {max}
					</span>
					<button type="button" onClick={() => setTyped(undefined)}>
						Cancel
					</button>
					<button type="submit" onClick={leave}>
						Save
					</button>
				</div>
			)}
		</form>
	);
}

export function Control({ keys, row, site }: { row: EntityRow; keys: KeysReply; site: Site }) {
	const [saving, save, dismiss] = useSaving("control", keys);
	const [typed, setTyped] = useState<string>();
	const edit = (text: string | undefined) => {
		setTyped(text);
		if (saving.problem) dismiss();
	};
	const has = (value: string) => (now: KeysReply) =>
		now.entities.some((one) => one.key === row.key && one.value === value);
	const set = (value: string) => save({ key: row.key, value }, row.type === "button" ? undefined : has(value));
	const remark = remarkOn(row, keys, site);
	return (
		<li>
			<div class="name">
				<bdi class="title">{row.name}</bdi>
				<Receipt {...(typed !== undefined && saving.phase === "saved" ? {} : saving)} />
				{remark && <p class={Object.values(STOPPED).includes(remark) ? "caution" : "hint"}>{remark}</p>}
			</div>
			{!keys.isCurrent && typed === undefined ? (
				<span class="unknown">Unknown</span>
			) : !keys.mayWrite || isSensor(row) ? (
				<bdi class={isInTrouble(row) ? "value unwell" : "value"}>{readingOf(row, keys, site)}</bdi>
			) : (
				<>
					{row.type === "switch" && <Switch row={row} set={set} />}
					{row.type === "button" && (
						<button
							type="button"
							aria-label={`Press ${row.name}`}
							aria-disabled={saving.phase !== undefined}
							onClick={() => saving.phase ?? set(PRESS)}
						>
							Press
						</button>
					)}
					{row.type === "select" && <Choice row={row} set={set} />}
					{row.type === "number" && <Amount row={row} set={set} typed={typed} setTyped={edit} />}
				</>
			)}
			{saving.problem && <p role="alert">{saving.problem}</p>}
		</li>
	);
}
