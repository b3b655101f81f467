/** The top of the page: what it shows, what else it can show, and how to pass it on. */
import { useRef } from "preact/hooks";
import { commandOf } from "../../../sim/options/command.ts";
import { linkText, PLAYGROUND } from "../../../sim/stream/link.ts";
import { TITLES } from "../../../sim/stream/titles.ts";
import type { Player, Props } from "./player.ts";

async function copy(player: Player, text: string): Promise<void> {
	try {
		await navigator.clipboard.writeText(text);
		player.set({ notice: `Copied: ${text}` });
	} catch {
		player.set({ notice: `The browser does not let the page copy this: ${text}` });
	}
}

function switchTheme(): void {
	const { style } = document.documentElement;
	const isDark =
		style.colorScheme === "" ? matchMedia("(prefers-color-scheme: dark)").matches : style.colorScheme === "dark";
	style.colorScheme = isDark ? "light" : "dark";
}

function runSeed(event: SubmitEvent): void {
	event.preventDefault();
	location.hash = `seed=${new FormData(event.target as HTMLFormElement).get("seed")}`;
}

export function Header({ player }: Props) {
	const { source } = player;
	const seed = "seed" in source ? source.seed : "";
	// The way back from a story to the cluster.
	const live = useRef("");
	if (player.isLive) live.current = player.link();
	const command = () =>
		"seed" in source
			? commandOf(source.seed, source.overrides)
			: `npx mocha test/sim/stories.test.ts --grep "story ${"story" in source ? source.story : ""} "`;
	return (
		<header>
			<h1>
				<svg viewBox="0 0 28 28" aria-hidden="true">
					<path d="M3 10v12M8.5 6v17M14 3v21M19.5 6v17M25 10v12" />
				</svg>
				Balsa
			</h1>
			<p>Balsa lets microcontrollers share settings and agree on who does a job, even when some fail.</p>
			<form onSubmit={runSeed}>
				<label>
					Seed <input key={seed} name="seed" type="number" min="1" max="4294967295" required defaultValue={`${seed}`} />
				</label>
				<button type="submit">Run</button>
			</form>
			<div class="buttons">
				<button type="button" onClick={() => copy(player, new URL(player.link(player.ms), location.href).href)}>
					Copy link
				</button>
				{!player.isLive && (
					<button type="button" onClick={() => copy(player, command())}>
						Copy command
					</button>
				)}
				<button type="button" onClick={switchTheme}>
					Theme
				</button>
			</div>
			<nav aria-label="Stories">
				{live.current && <a href={`overview.html${live.current}`}>Overview</a>}
				{live.current && (
					<a href={live.current} aria-current={player.isLive}>
						Live cluster
					</a>
				)}
				{Object.entries(TITLES).map(([story, title]) => (
					<a key={story} href={`#story=${story}`} aria-current={"story" in source && source.story === story}>
						{title}
					</a>
				))}
				<a href={linkText({ source: PLAYGROUND })} aria-current={seed === PLAYGROUND.seed}>
					Playground
				</a>
			</nav>
		</header>
	);
}

/** The step of a story, or who leads. */
export function Caption({ player }: Props) {
	const { ms, timeline } = player;
	const [step, leader, [violation]] = [timeline.at("step", ms), timeline.leader(ms), timeline.all("violation")];
	const state = leader === undefined ? "No node leads." : `Node ${leader.id} leads term ${leader.term}.`;
	const invitation = player.mayStrike ? " Cause a fault, and see what the cluster does." : "";
	const hint = player.isLive || player.isComplete ? invitation : " Computing the run…";
	const notice = player.trouble || player.notice;
	// What comes before a story's first step is its preparation.
	const isLoading = "story" in player.source || timeline.ids.length === 0;
	return (
		<>
			<div class="caption">
				<p aria-live="polite">{step?.text ?? (isLoading ? "Loading…" : state + hint)}</p>
				<div class="buttons">
					{timeline.all("step").map((each, at) => (
						<button
							key={each.ms}
							type="button"
							aria-label={`Step ${at + 1}`}
							aria-current={each === step}
							onClick={() => player.seek(each.ms)}
						>
							{at + 1}
						</button>
					))}
				</div>
			</div>
			{violation && (
				<p class="notice broken" role="alert">
					A check fails:{" "}
					<a href={player.link(violation.ms)} onClick={() => player.seek(violation.ms)}>
						{violation.message}
					</a>
				</p>
			)}
			<div role="status">{notice && <p class="notice">{notice}</p>}</div>
		</>
	);
}
