/** Simulated sites whose program is given as text, for the tests of the three rules of outputs (docs/application.md). */
import { type Board, Boards, type BoardsOptions } from "../../../host/exports/testing.ts";
import { projects } from "../../host/testing/project.ts";

export const PUMP = 4;
export const OTHER = 5;
export const MINUTE = 60_000;

const PRELUDE = `
	import { add, lastKnown, problems, pulseCounter, Queue, share, timeOfDay, update } from "balsa/recipes";
	import boiler from "boiler";
	const sleep = (ms) => new Promise((resolve) => Timer.set(resolve, ms));
	const show = (list) => trace("listed: ", list.map((one) => one.code + (one.isWarning ? "?" : "")).join(), "\\n");
`;

export const bootsOf = ({ all }: Boards) => all.map(({ boots }) => boots);
export const count = ({ lines }: Board, pattern: RegExp) => lines.filter((line) => pattern.test(line)).length;
/** The codes of the board's last list of problems. A warning ends with "?". */
export const listed = ({ lines }: Board) => lines.findLast((line) => line.startsWith("listed: "))?.slice(8) ?? "";
export const isInSafeMode = (board: Board) => count(board, /crashed too often/) > 0;

/** Call it in a `describe`. @returns a function that starts boards whose async `main` has this body, and a `cluster` */
export function sites() {
	const project = projects();
	return (body: string, options: Partial<BoardsOptions> = {}, clusterOptions = "") =>
		Boards.start({
			program: project(`${PRELUDE}
				export default async function main() {
					const cluster = new Cluster(${clusterOptions});
					problems(cluster, show);
					${body}
				}`),
			key: false,
			expectedErrors: /./,
			modules: { boiler: (_, boards) => () => boards.notes["celsius"] ?? 50 },
			...options,
		});
}

/** The router is off for this time. */
export async function outage(boards: Boards, milliseconds: number): Promise<void> {
	boards.setWifi(false);
	await boards.advance(milliseconds);
	boards.setWifi(true);
}

/** All boards lose their power, and the router returns so much later than they do. */
export function blackout(boards: Boards, routerMs: number): Promise<void> {
	for (const board of boards.all) board.powerOn();
	return outage(boards, routerMs);
}

export function untilOn(boards: Boards, pin = PUMP, withinMs = 30_000): Promise<void> {
	return boards.until(() => boards.high(pin).length > 0, withinMs);
}

/** Puts keys until the store refuses one. */
export async function fillStore(boards: Boards, { cluster }: Board): Promise<void> {
	const put = (at: number) =>
		cluster.put(`junk/${at}`, "x").then(
			() => true,
			() => false,
		);
	for (let at = 0; await boards.wait(put(at)); at++);
}
