/** Says whether the boards reach each other without the router, from their metrics. */
import { METRIC_SPARE_CHANNEL, METRIC_SPARE_REACHES } from "../../core/wire/records.ts";
import type { Diagnosis } from "./status-problems.ts";

/** The spare path of one member. */
export interface SpareReport {
	readonly channel: number;
	/** The ids of the members that answer there, and of those that do not. */
	readonly reaches: readonly number[];
	readonly misses: readonly number[];
}

/** By the id of each member that has sent its metrics; null if it has no spare path. */
export type SpareReports = ReadonlyMap<number, SpareReport | null>;

const MANUAL = "(docs/network.md)";

export function spareReportOf(samples: readonly (readonly number[])[]): SpareReport | null {
	const channel = samples.find(([metric]) => metric === METRIC_SPARE_CHANNEL)?.[2];
	const idsWith = (wanted: number) =>
		samples
			.filter(([metric, , value]) => metric === METRIC_SPARE_REACHES && value === wanted)
			.map(([, id]) => id)
			.sort((one, other) => one - other);
	return channel === undefined ? null : { channel, reaches: idsWith(1), misses: idsWith(0) };
}

function withPath(reports: SpareReports) {
	return [...reports].flatMap(([id, report]) => (report === null ? [] : { id, ...report }));
}

/** A member without the path, such as one on Node.js, is no problem. A silent member is another problem. */
export function spareProblems(reports: SpareReports): Diagnosis[] {
	const boards = withPath(reports);
	const problems: Diagnosis[] = [];
	const add = (members: number[], text: string) =>
		problems.push({
			code: "NO_SPARE_PATH",
			members,
			message: `${text} ${MANUAL}`,
			isClusterWide: false,
			isWarning: true,
		});
	if (boards.some(({ channel }) => channel !== boards[0].channel)) {
		const channels = boards.map(({ channel, id }) => `member ${id}: ${channel}`).join(", ");
		add(
			boards.map(({ id }) => id),
			`without the router, the boards would go to different channels (${channels}). Give all the same one with \`balsa adopt --spare-channel\``,
		);
		return problems;
	}
	for (const { id, misses } of boards) {
		const missed = misses.filter((other) => reports.get(other));
		if (missed.length === 0) continue;
		add(
			[id],
			`member ${id} does not reach member ${missed.join(" and ")} by ESP-NOW. Move the boards closer together, and keep their access points on one channel`,
		);
	}
	return problems;
}

/** @returns a line if some members have the spare path, and it has no problem */
export function spareNotes(reports: SpareReports): string[] {
	const boards = withPath(reports);
	if (boards.length === 0 || spareProblems(reports).length > 0) return [];
	const ids = boards.map(({ id }) => id).join(", ");
	const without = [...reports.keys()].filter((id) => reports.get(id) === null);
	const state = boards.length === 1 ? `is on at member ${ids} alone` : `works between members ${ids}`;
	const others = without.length === 0 ? "" : `. It is off at member ${without.join(" and ")} ${MANUAL}`;
	return [`The spare path ${state}, with meeting channel ${boards[0].channel}${others}`];
}
