/** The overview: whether all is well, the controls, and the health of the boards. The raw keys are one step away. */
import { type ComponentChildren, render } from "preact";
import { THE_SITE } from "../../../../core/wire/problems.ts";
import { type BoardsReply, type KeysReply, visible } from "../../../entities/model.ts";
import { Control } from "./controls.tsx";
import { Events } from "./events.tsx";
import { Inputs } from "./inputs.tsx";
import { Keys } from "./keys.tsx";
import { loneSite, loneSummary, loneWork, type Outage } from "./lone.ts";
import { followMoves } from "./moves.ts";
import { isInTrouble } from "./readings.ts";
import { Reminders } from "./reminders.tsx";
import { TOKEN } from "./request.ts";
import { BOARDS, KEYS, outage } from "./server.ts";
import { holderName, isHeard, jobProblem, problemsOf, type Site, siteOf, UNKNOWN_SITE } from "./site.ts";
import { ALSO_MAX, ASKING, detailOf, type Summary, stateOf, summaryOf, withAlarms } from "./summary.ts";

const DRAW_MS = 250;
const MARKS = {
	well: "M7 12.5l3.5 3.5L17 9",
	warning: "M12 7v6m0 4v0",
	alarm: "M8 8l8 8m0-8l-8 8",
	unknown: "M7 12h0m5 0h0m5 0h0",
};

const REVOKED: Summary = {
	tone: "unknown",
	title: "This link no longer works",
	advice: `Ask your installer for the new link, which “balsa ${ON_BOARD ? "page" : "view"}” prints.`,
};
const INCOMPLETE: Summary = {
	tone: "unknown",
	title: "This address is incomplete",
	advice: "Open the whole link or its QR code, which your installer gets from “balsa page”.",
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

/** The headline has room for only a few. */
function SiteAlarms({ problems }: Site) {
	const alarms = [...new Set(problems.flatMap((one) => (one.board === THE_SITE && detailOf(one)) || []))];
	if (alarms.length <= ALSO_MAX) return null;
	return (
		<Card title="Alarms">
			<ul>
				{alarms.map((line) => (
					<li key={line}>{line}</li>
				))}
			</ul>
		</Card>
	);
}

function LoneWork(lone: Outage) {
	const rows = loneWork(lone);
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
function Jobs({ keys, site }: { keys: KeysReply; site: Site }) {
	const jobs = keys.jobs.filter(({ name }) => keys.entities.every(({ job }) => job !== name));
	if (jobs.length === 0) return null;
	return (
		<Card title="Jobs">
			<ul>
				{jobs.map(({ holder, name, waiting }) => (
					<li key={name}>
						<bdi class="name">{visible(name)}</bdi>
						{keys.isCurrent && isHeard(holder, site) && !jobProblem(name, site) ? (
							<>
								<bdi class="value">{holderName(holder, site) || "unnamed"}</bdi>
								{!ON_BOARD && <span class="hint">{waiting} waiting</span>}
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

function Boards({ outputs, site }: { site: Site; outputs: BoardsReply["outputs"] }) {
	return (
		<ul>
			{site.boards.map(({ id, name }) => {
				const state = stateOf(id, site);
				const problems = problemsOf(id, site);
				return (
					<li key={id}>
						<span class="name">
							{name ? (
								<>
									<bdi>{name}</bdi> <span class="hint">board {id}</span>
								</>
							) : (
								`Board ${id}`
							)}
						</span>
						{state && <span class="hint">{outputs?.[id]?.map((output) => `${output} is on`).join(", ")}</span>}
						<span class={problems.length > 0 ? "unwell" : state ? "well" : "unknown"}>{state ?? "Unknown"}</span>
						{problems.map(detailOf).map(
							(words) =>
								words && (
									<p key={words} class="hint">
										{words}
									</p>
								),
						)}
					</li>
				);
			})}
		</ul>
	);
}

function Messages({ lines }: { lines: readonly string[] }) {
	const shown = [...new Set(lines)].filter((line) => line !== "");
	if (shown.length === 0) return null;
	return (
		<Card title="Messages">
			<ul class="hint">
				{shown.map((line) => (
					<li key={line}>{line}</li>
				))}
			</ul>
		</Card>
	);
}

/** @param known undefined while the page does not know the present problems */
function summarize(keys: KeysReply | undefined, known: Site | undefined, lone: Outage | undefined): Summary {
	if (ON_BOARD && !TOKEN) return INCOMPLETE;
	if (KEYS.status === 403) return REVOKED;
	if (KEYS.status === 409 && ON_BOARD) return { tone: "unknown", title: "The page is not set up", advice: KEYS.text };
	if (ON_BOARD && lone && known) return loneSummary(lone, known);
	// `balsa view` has not found any board yet.
	if (KEYS.status === 503) return summaryOf(keys, UNKNOWN_SITE);
	if (KEYS.status !== 200) return CUT_OFF;
	if (known !== undefined) return summaryOf(keys, known);
	// Bad news does not wait for the other answer.
	return withAlarms(ASKING, keys, BOARDS.isFresh && BOARDS.reply ? siteOf(BOARDS.reply, Infinity) : UNKNOWN_SITE);
}

function knownSite(keys: KeysReply | undefined, lone: Outage | undefined): Site | undefined {
	const { isFresh, reply, sinceMs } = BOARDS;
	if (ON_BOARD && lone) return loneSite(lone, reply?.boards);
	// The keys fall silent some seconds before the boards are found dead. Meanwhile, a leader's good news is not believed.
	const hasFallenSilent = keys === undefined || (!keys.isCurrent && keys.readMs > 0);
	const isDoubtful = hasFallenSilent && (ON_BOARD || reply?.boards.some(({ role }) => role === "leader"));
	return reply && isFresh && KEYS.status === 200 && !isDoubtful ? siteOf(reply, sinceMs) : undefined;
}

function Overview() {
	const keys = KEYS.reply && { ...KEYS.reply, isCurrent: KEYS.reply.isCurrent && KEYS.isFresh };
	const lone = outage();
	const known = knownSite(keys, lone);
	const site = known ?? { ...UNKNOWN_SITE, boards: BOARDS.reply?.boards ?? [] };
	const summary = summarize(keys, known, lone);
	document.title = `${summary.title} · Balsa`;
	return (
		<>
			<Headline summary={summary} keys={keys} />
			<main aria-busy={summary === ASKING}>
				{ON_BOARD && lone && <LoneWork {...lone} />}
				{keys !== undefined && keys.entities.length > 0 && (
					<Card title="Controls">
						<ul>
							{[...keys.entities]
								.sort((a, b) => Number(isInTrouble(b)) - Number(isInTrouble(a)))
								.map((row) => (
									<Control key={row.key} row={row} keys={keys} site={site} />
								))}
							{ON_BOARD && site.problems.some(({ code }) => code === "PROGRAM_LEFT_OUT") && (
								<li class="hint">If a change has stopped the program, undo it. The boards then try again.</li>
							)}
							{!keys.mayWrite && (
								<li class="hint">This link cannot change {keys.mayStrike ? "values" : "anything"}.</li>
							)}
						</ul>
					</Card>
				)}
				{/* Below the controls, so that it does not move them when it comes and goes. */}
				{ON_BOARD && keys && <Reminders keys={keys} />}
				<SiteAlarms {...site} />
				{keys && <Jobs keys={keys} site={site} />}
				{site.boards.length > 0 && (
					<Card title="Boards">
						<Boards site={site} outputs={BOARDS.reply?.outputs} />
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
						<Messages lines={[...((known && BOARDS.reply?.messages) || []), keys.note]} />
						<Card title="Keys">
							<Keys {...keys} />
						</Card>
						{keys.mayStrike && BOARDS.reply?.outputs && (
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
	const page = document.getElementById("page")!;
	const draw = () => render(<Overview />, page);
	followMoves(page);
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
