/** Simulated boards that post their problems, and the server that gets the posts. */
import { NO_STATUS, type Post } from "../../../application/alerts/post.ts";
import { SENDERS } from "../../../application/alerts/records.ts";
import type { State } from "../../../application/page/protocol.ts";
import type { AlertOptions } from "../../../host/exports/alerts.ts";
import type { Board } from "../../../host/testing/board.ts";
import { askPage, tokensFor } from "../../../host/testing/page.ts";
import type { Kit, Options } from "./any-program.ts";
import { ProblemSite } from "./problem-site.ts";

export const MINUTE_MS = 60_000;

interface Program {
	/** The ids of the boards whose program does not call `sendAlerts`. */
	readonly mute?: readonly number[];
	readonly alerts?: AlertOptions;
	/** With them, the boards serve the page. */
	readonly entities?: object;
	/** True makes all alarms those of the site. */
	readonly ofSite?: boolean;
	readonly more?: ProblemSite["main"];
}

export async function start(
	options: Options = {},
	{ alerts, entities, more, mute = [], ofSite = false }: Program = {},
) {
	/** By board: its alarms, which the program raises again after each boot. */
	const alarms = new Map<number, Record<string, string | null | undefined>>();
	/** Each post that has reached the server, and those of them that it has taken. */
	const tries: (Post & { from: number; url: string; atMs: number })[] = [];
	const taken: typeof tries = [];
	const server = { answer: (_: Post, _from: number): number => 200 };
	const main = (kit: Kit, board: Board) => {
		const { id } = board;
		if (entities) kit.servePage(kit.cluster, "pump", entities);
		if (!mute.includes(id)) kit.sendAlerts(kit.cluster, alerts);
		kit.Timer.repeat(() => {
			for (const [name, text] of Object.entries(alarms.get(id) ?? {}))
				kit.alarm(kit.cluster, name, text, { site: ofSite });
		}, 1000);
		more?.(kit, board);
	};
	const site = await ProblemSite.start({ key: entities !== undefined, ...options }, (one) => (one.main = main));
	const { boards } = site;
	for (const { chip, id } of boards.all)
		chip.server.answer = (post, url) => {
			const outcome = server.answer(post, id);
			tries.push({ ...post, from: id, url, atMs: boards.nowMs });
			// A server that does not answer may have acted.
			if (outcome === 200 || outcome === NO_STATUS) taken.push(tries[tries.length - 1]);
			return outcome;
		};
	const alarm = (id: number, name: string, text?: string | null) => alarms.set(id, { ...alarms.get(id), [name]: text });
	const messages = () => taken.filter(({ state }) => state !== "alive").map(({ message }) => message);
	const posted = (message: string, withinMs = MINUTE_MS) => boards.until(() => messages().includes(message), withinMs);
	/** In a new cluster's first seconds, a board does not yet wait for those that are missing from the list of senders. */
	const sendersListed = () =>
		boards.until(({ all }) => all.every(({ cluster }) => cluster.get(SENDERS)?.split(" ").length === all.length));
	const put = (key: string, value: string | Uint8Array) => boards.wait(site.leader.cluster.put(key, value));
	async function fill(): Promise<void> {
		const fits = (key: string, bytes: number) =>
			put(key, "x".repeat(bytes)).then(
				() => true,
				() => false,
			);
		let keys = 0;
		for (const bytes of [250, 30, 0]) while (await fits(`${keys}`, bytes)) keys++;
	}
	const tokens = entities ? await tokensFor(boards, boards.all[0]) : [];
	const ask = (board: Board, route: string, fields = {}) =>
		askPage(boards, board, route, { token: tokens[1], ...fields });
	const page = async (board: Board): Promise<State> => JSON.parse((await ask(board, "GET /state")).text);
	return {
		ask,
		fill,
		page,
		tokens,
		alarm,
		alarms,
		boards,
		messages,
		posted,
		put,
		sendersListed,
		server,
		site,
		taken,
		tries,
	};
}
