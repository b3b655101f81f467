/** The controls of time. */
import { type Props, SPEEDS } from "./player.ts";
import { seconds } from "./words.ts";

const ICONS = {
	"Step back": "M3 3h2v10H3zM13 3v10L6 8z",
	Play: "M4 2l10 6-10 6z",
	Pause: "M3 2h4v12H3zM9 2h4v12H9z",
	"Step forward": "M11 3h2v10h-2zM3 3v10l7-5z",
};

function IconButton({ name, onClick }: { name: keyof typeof ICONS; onClick: () => void }) {
	return (
		<button type="button" aria-label={name} title={name} onClick={onClick}>
			<svg viewBox="0 0 16 16" aria-hidden="true">
				<path d={ICONS[name]} />
			</svg>
		</button>
	);
}

export function Time({ player }: Props) {
	const { ms, timeline } = player;
	return (
		<section class="time" aria-label="Time">
			<IconButton name="Step back" onClick={() => player.step(-1)} />
			<IconButton name={player.isPlaying ? "Pause" : "Play"} onClick={() => player.toggle()} />
			<IconButton name="Step forward" onClick={() => player.step(1)} />
			<input
				type="range"
				aria-label="Moment"
				aria-valuetext={seconds(ms)}
				min={timeline.startMs}
				max={timeline.endMs}
				value={ms}
				onInput={({ currentTarget }) => player.seek(currentTarget.valueAsNumber)}
			/>
			<span role="timer">{seconds(ms)}</span>
			<select
				aria-label="Speed"
				value={`${player.speed}`}
				onInput={({ currentTarget }) => player.set({ speed: Number(currentTarget.value), follows: false })}
			>
				{SPEEDS.map((speed) => (
					<option key={speed} value={`${speed}`}>
						{speed}×
					</option>
				))}
			</select>
			{player.isLive && (
				<button type="button" aria-pressed={player.follows} onClick={() => player.follow()}>
					Now
				</button>
			)}
		</section>
	);
}
