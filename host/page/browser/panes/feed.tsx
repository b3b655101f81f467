/** The events in words, the newest first. As a log, it lets a screen reader say each new line. */
import { useMemo } from "preact/hooks";
import type { EventOf } from "../../../../sim/stream/stream.ts";
import type { Player, Props } from "../player.ts";
import { seconds } from "../words.ts";

const LINES = 30;
/** Details for experts stand in brackets at the end of a sentence. */
const DETAILS = / \([^()]*\)$/;

function lineOf(player: Player, line: EventOf<"words">) {
	const { isFault, isOwn, ms, node, text } = line;
	const words = isOwn ? `Board ${node}: ${text}` : `${node === 0 ? "" : `Node ${node} `}${text.replace(DETAILS, "")}`;
	return (
		<a
			key={line}
			class={isOwn ? "own" : isFault ? "fault" : text.startsWith("leads") ? "leads" : ""}
			href={player.link(ms)}
			title={text}
			onClick={() => player.seek(ms)}
		>
			<time>{seconds(ms, 2)}</time> <span>{words}</span>
		</a>
	);
}

export function Feed({ player }: Props) {
	const lines = player.timeline.last("words", player.ms, LINES).reverse();
	return useMemo(
		() => (
			<div class="scrolls" role="log">
				{lines.map((line) => lineOf(player, line))}
			</div>
		),
		[lines[0]],
	);
}
