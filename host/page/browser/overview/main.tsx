/** The overview: whether all is well, the controls, and the health of the boards. The raw keys are one step away. */
import { type ComponentChildren, render } from "preact";
import { type BoardHealth, type BoardsReply, type KeysReply, problemsAmong, visible } from "../../../entities/model";
import { Control } from "./controls";
import { Events } from "./events";
import { Inputs } from "./inputs";
import { Keys } from "./keys";
import { loneSummary, loneWork } from "./lone";
import { isInTrouble } from "./readings";
import { TOKEN } from "./request";
import { Receipt, useSaving } from "./saving";
import { BOARDS, KEYS, loneStates } from "./server";
import { ALSO_MAX, holderName, isMissing, jobProblem, type Summary, stateOf, summaryOf, withAlarms } from "./summary";

const DRAW_MS = 500;
const MARKS = {
	well: "M7 12.5l3.5 3.5L17 9",
	warning: "M12 7v6m0 4v0",
	alarm: "M8 8l8 8m0-8l-8 8",
	unknown: "M7 12h0m5 0h0m5 0h0",
};

const ASKING: Summary = { tone: "unknown", title: "Waiting for an answer…", advice: "The present state is unknown." };
const REVOKED: Summary = {
	tone: "unknown",
	title: "This link no longer works",
	advice: `Ask your installer for the new link, which “balsa ${ON_BOARD ? "page" : "view"}” prints.`,
};
const CUT_OFF: Summary = {
	tone: "unknown",
	title: "No connection",
	advice: `The boards may still be working, but this page cannot see them. Check your Wi-Fi, and ${ON_BOARD ? "the power of the boards" : "the computer that runs “balsa view”"}.`,
};

function Card({ children, title }: { title: string; children: ComponentChildren }) {
	return (
		<section aria-label={title}>
			<h2>{title}</h2>
			<div class="card">{children}</div>
		</section>
	);
}

function Headline({ keys, summary: { advice, also, title, tone } }: { summary: Summary; keys: KeysReply | undefined }) {
	const since = keys?.isCurrent === false && keys.readMs > 0 ? new Date(keys.readMs) : undefined;
	return (
		<header data-tone={tone} aria-live="polite">
			<svg viewBox="0 0 24 24" aria-hidden="true">
				<path d={MARKS[tone]} />
			</svg>
			<h1>{title}</h1>
			{also?.map((line, at) => (
				<p key={at} class="also">
					{line}
				</p>
			))}
			<p>{advice}</p>
			{since && (
				<p>The last known values are from {since.toLocaleString([], { dateStyle: "medium", timeStyle: "short" })}.</p>
			)}
		</header>
	);
}

function Reminders({ keys, reminds }: { keys: KeysReply; reminds: boolean | undefined }) {
	const [saving, save] = useSaving("seen", keys);
	if (!reminds && !saving.phase && !saving.problem) return null;
	return (
		<Card title="Reminders">
			<ul>
				<li>
					<span class="name">Stop the reminders</span>
					<Receipt {...saving} />
					<button type="button" disabled={saving.phase !== undefined} onClick={() => save({})}>
						Seen
					</button>
					<p class="hint">{saving.problem ?? "A problem stays listed until its cause is gone."}</p>
				</li>
			</ul>
		</Card>
	);
}

/** The headline has room for only a few. */
function SiteAlarms({ boards = [] }: { boards: readonly BoardHealth[] | undefined }) {
	const alarms = problemsAmong(boards).filter(({ isSiteWide, subject }) => isSiteWide && subject);
	if (alarms.length <= ALSO_MAX) return null;
	return (
		<Card title="Alarms">
			<ul>
				{alarms.map(({ detail, subject }) => (
					<li key={subject}>{[subject, detail].filter(Boolean).join(": ")}</li>
				))}
			</ul>
		</Card>
	);
}

function LoneWork() {
	const rows = loneWork(loneStates());
	if (rows.length === 0) return null;
	return (
		<Card title="Work without a majority">
			<ul>
				{rows.map(({ name, value }) => (
					<li key={name}>
						<bdi class="name">{name}</bdi>
						<span class="value">{value}</span>
					</li>
				))}
			</ul>
		</Card>
	);
}

/** The jobs that no control tells of. */
function Jobs({ boards, keys }: { keys: KeysReply; boards: readonly BoardHealth[] | undefined }) {
	const jobs = keys.jobs.filter(({ name }) => keys.entities.every(({ job }) => job !== name));
	if (jobs.length === 0) return null;
	return (
		<Card title="Jobs">
			<ul>
				{jobs.map(({ holder, name, waiting }) => (
					<li key={name}>
						<bdi class="name">{visible(name)}</bdi>
						{keys.isCurrent && !isMissing(holder, boards) && !jobProblem(name, boards) ? (
							<>
								<bdi class="value">{holderName(holder, boards) || "unnamed"}</bdi>
								<span class="hint">{waiting} waiting</span>
							</>
						) : (
							<span class="unknown">Unknown</span>
						)}
					</li>
				))}
			</ul>
		</Card>
	);
}

function Boards({ boards, isCurrent, outputs }: BoardsReply & { isCurrent: boolean }) {
	const each = boards.map((board) => ({ ...board, problems: board.problems.filter(({ isSiteWide }) => !isSiteWide) }));
	return (
		<ul>
			{each.map((board) => (
				<li key={board.id}>
					<span class="name">
						{board.name ? (
							<>
								<bdi>{board.name}</bdi> <span class="hint">board {board.id}</span>
							</>
						) : (
							`Board ${board.id}`
						)}
					</span>
					{isCurrent ? (
						<>
							<span class="hint">{outputs?.[board.id]?.map((output) => `${output} is on`).join(", ")}</span>
							<span class={board.problems.length === 0 ? "well" : "unwell"}>{stateOf(board)}</span>
							{board.problems.map(({ detail, error, subject, text }) => {
								const words = error ?? [subject, detail].filter(Boolean).join(": ");
								return (
									words && (
										<p key={text} class="hint">
											{words}
										</p>
									)
								);
							})}
						</>
					) : (
						<span class="unknown">Unknown</span>
					)}
				</li>
			))}
		</ul>
	);
}

/** The problems in the words of `balsa status`. */
function Problems({ boards = [], note }: { boards: readonly BoardHealth[] | undefined; note: string }) {
	const texts = problemsAmong(boards).map(({ name, text }) => `${name}: ${text}`);
	const lines = [...new Set([...texts, note])].filter((line) => line !== "");
	if (lines.length === 0) return null;
	return (
		<Card title="Messages">
			<ul class="hint">
				{lines.map((line) => (
					<li key={line}>{line}</li>
				))}
			</ul>
		</Card>
	);
}

function summarize(keys: KeysReply | undefined, boards: readonly BoardHealth[] | undefined): Summary {
	if (KEYS.status === 403) return REVOKED;
	if (KEYS.status === 409 && ON_BOARD) return { tone: "unknown", title: "The page is not set up", advice: KEYS.text };
	// For `balsa view`, this means that it has not found any board yet.
	if (KEYS.status === 503) return ON_BOARD ? loneSummary(loneStates()) : summaryOf(keys, []);
	if (KEYS.status !== 200) return CUT_OFF;
	if (boards !== undefined) return summaryOf(keys, boards);
	// Bad news does not wait for the other answer.
	return withAlarms(ASKING, keys, BOARDS.isFresh ? BOARDS.reply?.boards : undefined);
}

function Overview() {
	const keys = KEYS.reply && { ...KEYS.reply, isCurrent: KEYS.reply.isCurrent && KEYS.isFresh };
	// The keys fall silent some seconds before the boards are found dead. Meanwhile, a leader's good news is not believed.
	const hasFallenSilent = keys === undefined || (!keys.isCurrent && keys.readMs > 0);
	const isDoubtful = hasFallenSilent && BOARDS.reply?.boards.some(({ role }) => role === "leader");
	const boards = BOARDS.isFresh && KEYS.status === 200 && !isDoubtful ? BOARDS.reply?.boards : undefined;
	const summary = summarize(keys, boards);
	document.title = `${summary.title} · Balsa`;
	return (
		<>
			<Headline summary={summary} keys={keys} />
			<main aria-busy={summary === ASKING}>
				{ON_BOARD && <LoneWork />}
				{keys?.isCurrent && keys.mayWrite && <Reminders keys={keys} reminds={BOARDS.reply?.reminds} />}
				{keys !== undefined && keys.entities.length > 0 && (
					<Card title="Controls">
						<ul>
							{[...keys.entities]
								.sort((a, b) => Number(isInTrouble(b)) - Number(isInTrouble(a)))
								.map((row) => (
									<Control key={row.key} row={row} keys={keys} boards={boards} />
								))}
							{ON_BOARD && problemsAmong(boards ?? []).some(({ name }) => name === "PROGRAM_LEFT_OUT") && (
								<li class="hint">If a change has stopped the program, undo it. The boards then try again.</li>
							)}
							{!keys.mayWrite && <li class="hint">This link cannot change anything.</li>}
						</ul>
					</Card>
				)}
				<SiteAlarms boards={boards} />
				{keys && <Jobs keys={keys} boards={boards} />}
				{BOARDS.reply && (
					<Card title="Boards">
						<Boards {...BOARDS.reply} isCurrent={boards !== undefined} />
					</Card>
				)}
				{keys?.events?.trim() && (
					<Card title="Last events">
						<Events keys={keys} boards={BOARDS.reply?.boards} />
					</Card>
				)}
				{!ON_BOARD && keys && (
					<details open={keys.entities.length === 0}>
						<summary>Keys and details</summary>
						<Problems boards={boards} note={keys.note} />
						<Card title="Keys">
							<Keys {...keys} />
						</Card>
						{BOARDS.reply?.outputs && (
							<Card title="Inputs">
								<Inputs ids={BOARDS.reply.boards.map(({ id }) => id)} />
							</Card>
						)}
					</details>
				)}
				{!ON_BOARD && <a href={`index.html${location.hash}`}>Raft at work</a>}
			</main>
		</>
	);
}

function start(): void {
	const draw = () => render(<Overview />, document.getElementById("page")!);
	// A reply also grows old while nothing arrives, and while the phone sleeps.
	setInterval(draw, DRAW_MS);
	document.addEventListener("visibilitychange", draw);
	for (const question of [KEYS, BOARDS]) void question.poll(draw);
	draw();
}

addEventListener("hashchange", () => location.reload());
// The server does not see what follows "#", so it also sends the link of a story here.
if (TOKEN === null && !ON_BOARD) location.replace(`index.html${location.hash}`);
else start();
