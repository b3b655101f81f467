/** Starts the page: its link, its keys, and its frames. */
import { render } from "preact";
import { PALETTE, type PaletteFault } from "../../../sim/options/palette.ts";
import { Page } from "./page.tsx";
import { Player } from "./player.ts";

/** A hidden page gets no frames. Its time must not jump when it is shown again. */
const FRAME_MS_MAX = 250;

const player = new Player();

function actionOf({ key, target }: KeyboardEvent): (() => void) | undefined {
	const { ms, timeline } = player;
	if (key === " " && target === document.body) return () => player.toggle();
	if (key === ",") return () => player.seek(timeline.before(ms));
	if (key === ".") return () => player.seek(timeline.after(ms));
	if ([0, ...timeline.ids].map(String).includes(key)) return () => player.set({ chosen: Number(key) });
	const fault = (Object.keys(PALETTE) as PaletteFault[]).find((name) => PALETTE[name].key === key);
	return fault && (() => player.strike(fault));
}

addEventListener("keydown", (event) => {
	const isTyping = (event.target as Element).matches("select, [type=number]");
	if (!player.hasShortcuts || isTyping || event.ctrlKey || event.metaKey || event.altKey) return;
	const action = actionOf(event);
	if (action === undefined) return;
	event.preventDefault();
	if (!event.repeat || ",.".includes(event.key)) action();
});
addEventListener("resize", () => player.set({}));
addEventListener("hashchange", () => player.open(location.hash));

function frame(nowMs: number, lastMs: number): void {
	requestAnimationFrame((nextMs) => frame(nextMs, nowMs));
	player.advance(Math.min(nowMs - lastMs, FRAME_MS_MAX));
	if (!player.isStale) return;
	player.isStale = false;
	render(<Page player={player} />, document.getElementById("page")!);
}

player.open(location.hash);
frame(0, 0);
