/** The boards' own page in a test. */
import { clusterKeysOf } from "../../application/member/roster.ts";
import { LINKS_KEY, type State, tokensOf } from "../../application/page/protocol.ts";
import { outputReading } from "../../application/record/value.ts";
import { CURRENT } from "../../core/secure/keys.ts";
import type { Board } from "./board.ts";

/** Longer than an election takes. */
const PATIENCE_MS = 10_000;
const POLL_MS = 1000;

/** What `Boards` has to let time pass. */
export interface Time {
	readonly nowMs: number;
	advance(milliseconds: number): Promise<void>;
	until(condition: () => unknown): Promise<void>;
	wait<Result>(call: Promise<Result>): Promise<Result>;
}

/** Does what `balsa page` does. @returns the token for reading, and the one for writing */
export async function tokensFor(time: Time, board: Board): Promise<readonly string[]> {
	await time.wait(board.cluster.ready());
	const keys = board.inside(({ host }) => clusterKeysOf(host));
	if (keys === undefined) throw new Error("the page needs a cluster with a key; leave out the option key");
	const salt = board.cluster.get(LINKS_KEY) ?? "test";
	if (board.cluster.get(LINKS_KEY) === undefined) await time.wait(board.cluster.put(LINKS_KEY, salt));
	return tokensOf(keys.cipher, keys.clients[CURRENT], Buffer.from(salt)) ?? [];
}

/** @param route such as "GET /state" @returns the status 0 if no whole reply has come */
export async function askPage(time: Time, { chip }: Board, route: string, fields: Record<string, string>) {
	const { page } = chip.radio;
	const isLost = () => chip.radio.page !== page || chip.address === "" || !page.isOpen;
	const line = `${route}?${new URLSearchParams(fields)} HTTP/1.1\r\n\r\n`;
	let client: ReturnType<typeof page.connect>;
	await time.until(() => isLost() || (client ??= page.connect()?.send(line)));
	await time.until(() => isLost() || client?.phase !== "open");
	const found = client?.phase === "whole" ? /^\S+ (\d+).*?\r\n\r\n(.*)/s.exec(`${client.reply}`) : null;
	if (client) client.phase = "gone";
	return {
		status: Number(found?.[1] ?? 0),
		text: found?.[2] ?? "It does not answer. Does the program call servePage?",
	};
}

/** Serves `Boards.usePage`. */
export async function usePage(time: Time, board: Board, changes: Readonly<Record<string, string>>) {
	const [, token] = await tokensFor(time, board);
	const refusal = (text: string) => new Error(`the page of board ${board.id} refuses: ${text}`);
	async function look(): Promise<State> {
		for (const endMs = time.nowMs + PATIENCE_MS; ; await time.advance(POLL_MS)) {
			const { status, text } = await askPage(time, board, "GET /state", { token });
			if (status === 200) return JSON.parse(text);
			if (time.nowMs >= endMs) throw refusal(text);
		}
	}
	for (const [key, value] of Object.entries(changes)) {
		const seen = String((await look()).uptimeMs);
		const { status, text } = await askPage(time, board, "POST /control", { token, key, value, seen });
		if (status !== 200) throw refusal(text);
	}
	const shown = ({ front, type, value }: State["entities"][number]) =>
		type === "output" ? outputReading(value, front).state : value;
	return Object.fromEntries((await look()).entities.map((row) => [row.key, shown(row)]));
}
