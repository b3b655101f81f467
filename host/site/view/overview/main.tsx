/** The overview: the keys of an application, who leads which job, and the health of the boards. */
import { type ComponentChildren, render } from "preact";
import type { BoardsReply, KeysReply } from "../../../overview/model";
import { Inputs } from "./inputs";
import { Keys } from "./keys";
import { TOKEN, usePolled } from "./server";

function Card({ children, title }: { title: string; children: ComponentChildren }) {
	return (
		<section aria-label={title}>
			<h2>{title}</h2>
			{children || <p class="hint">Asking the cluster…</p>}
		</section>
	);
}

function Jobs({ jobs, prefix }: KeysReply) {
	if (jobs.length === 0) return <p class="hint">There are no jobs to show{prefix && ` under "${prefix}"`}.</p>;
	return (
		<ul>
			{jobs.map(({ holder, name, waiting }) => (
				<li key={name}>
					<bdi class="name">{name}</bdi>
					<bdi class="value">{holder || "unnamed"}</bdi>
					<span class="hint">{waiting} waiting</span>
				</li>
			))}
		</ul>
	);
}

function Boards({ boards, outputs }: BoardsReply) {
	return (
		<ul>
			{boards.map(({ id, problems }) => (
				<li key={id}>
					<span class="name">Board {id}</span>
					<span class="hint">{outputs?.[id]?.map((output) => `${output} is on`).join(", ")}</span>
					<span class={problems.length === 0 ? "well" : "unwell"}>
						{problems.length === 0 ? "healthy" : problems.map(({ name }) => name).join(", ")}
					</span>
					{problems.map(({ name, text }) => (
						<p key={name} class="hint">
							{text}
						</p>
					))}
				</li>
			))}
		</ul>
	);
}

function Overview() {
	const [keys, keysProblem] = usePolled<KeysReply>("keys");
	const [boards, boardsProblem] = usePolled<BoardsReply>("boards");
	const notice = keysProblem || boardsProblem || keys?.note;
	return (
		<>
			<header>
				<h1>Balsa</h1>
				<a href={`index.html${location.hash}`}>Raft at work</a>
			</header>
			<main aria-busy={!notice && (keys === undefined || boards === undefined)}>
				<div role="status">{notice && <p class="notice">{notice}</p>}</div>
				<Card title="Keys">{keys && <Keys {...keys} />}</Card>
				<Card title="Jobs">{keys && <Jobs {...keys} />}</Card>
				<Card title="Boards">{boards && <Boards {...boards} />}</Card>
				{boards?.outputs && (
					<Card title="Inputs">
						<Inputs ids={boards.boards.map(({ id }) => id)} />
					</Card>
				)}
			</main>
		</>
	);
}

addEventListener("hashchange", () => location.reload());
// The server does not see what follows "#", so it also sends the link of a story here.
if (TOKEN === null) location.replace(`index.html${location.hash}`);
else render(<Overview />, document.getElementById("page")!);
