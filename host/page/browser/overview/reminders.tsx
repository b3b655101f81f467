/** The problems of which the boards remind the owner, and those that the owner has seen. */
import type { KeysReply } from "../../../entities/model.ts";
import { Receipt, useSaving } from "./saving.tsx";
import { BOARDS } from "./server.ts";
import { nameOf } from "./summary.ts";

function Mark({ seenMs }: { seenMs: number | null | undefined }) {
	if (seenMs === undefined) return <span class="value">New</span>;
	const date = seenMs === null ? undefined : new Date(seenMs);
	return (
		<span class="hint">
			Seen{" "}
			{date && (
				<time dateTime={date.toISOString()}>
					{date.toLocaleString([], { dateStyle: "medium", timeStyle: "short" })}
				</time>
			)}
		</span>
	);
}

const areAllSeen = () => BOARDS.reply?.problems.every(({ seenMs }) => seenMs !== undefined) === true;

export function Reminders({ keys }: { keys: KeysReply }) {
	const [saving, save] = useSaving("seen", keys);
	const { boards = [], problems = [], reminds } = BOARDS.reply ?? {};
	const fresh = problems.filter(({ seenMs }) => seenMs === undefined);
	const isShown = reminds || fresh.length < problems.length || saving.phase || saving.problem;
	if (!isShown || !keys.isCurrent || !keys.mayWrite) return null;
	const site = { boards, problems, isRecent: false };
	// Several boards may have one problem. It is new as long as it is on one of them.
	const rows = new Map([...problems, ...fresh].map((one) => [nameOf(one, keys, site), one.seenMs]));
	const isIdle = saving.phase === "saving" || fresh.length === 0;
	return (
		<section aria-label="Reminders">
			<h2>Reminders</h2>
			<div class="card">
				<ul>
					<li>
						<span class="name">Stop the reminders</span>
						<Receipt {...saving} />
						<button type="button" aria-disabled={isIdle} onClick={() => isIdle || save({}, areAllSeen)}>
							Seen
						</button>
						<p class="hint">{saving.problem ?? "A problem stays listed until its cause is gone."}</p>
					</li>
					{Array.from(rows, ([name, seenMs]) => (
						<li key={name}>
							<bdi class="name">{name}</bdi>
							<Mark seenMs={seenMs} />
						</li>
					))}
				</ul>
			</div>
		</section>
	);
}
