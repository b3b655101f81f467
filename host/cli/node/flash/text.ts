/** The report of a flash as text for people. */
import type { FlashContent, FlashReport, RecordReport, SectorReport } from "./report.ts";
import type { TreeReport } from "./tree.ts";
import type { WearReport } from "./wear.ts";

function count(number: number, thing: string): string {
	return `${number.toLocaleString("en-US")} ${thing}${number === 1 ? "" : "s"}`;
}

function sectorsText(first: number, sectors: number): string {
	return sectors === 1 ? `${first}` : `${first}-${first + sectors - 1}`;
}

function logText(used: readonly SectorReport[]): string {
	if (used.length === 0) return "no sector in use";
	const wear = used.map(({ erases }) => erases);
	const [least, most] = [Math.min(...wear), Math.max(...wear)];
	const records = used.reduce((sum, sector) => sum + sector.records.length, 0);
	const erased = least === most ? `erased ${most}×` : `erased ${least}× or ${most}×`;
	return `${count(records, "record")} in ${count(used.length, "sector")}, from index ${used[0].firstIndex}; ${erased}`;
}

function treeText({ erases, isWhole, olderSectors, runs, sectors, usedSectors }: TreeReport): string {
	if (!isWhole) return "DAMAGED: a table does not match its checksum";
	const free = sectors - usedSectors - olderSectors;
	const first = `${count(runs.length, "run")} in ${count(usedSectors, "sector")}, ${olderSectors} more of the older snapshot, ${free} free; erased ${erases}× on average`;
	const lines = runs.map(
		({ fillPercent, level, records, tables, tombstones }) =>
			`${" ".repeat(28)}level ${level}: ${count(tables, "table")}, ${fillPercent}% full, ${count(records, "record")}, ${count(tombstones, "tombstone")} among them`,
	);
	return [first, ...lines].join("\n");
}

/** @returns what each region holds, by its name */
function contents({ hardState, log, snapshots, tree }: FlashContent): Map<string, string> {
	const texts = new Map<string, string>();
	for (const { boots, copy, erases, term, votedFor, write } of hardState)
		texts.set(
			`hard state ${copy}`,
			write === 0
				? "nothing"
				: `write ${write}: term ${term}, ${votedFor === null ? "no vote" : `vote for ${votedFor}`}, ${count(boots, "boot")}; erased ${erases}×`,
		);
	texts.set("log", logText(log.filter(({ isInUse }) => isInUse)));
	if (tree !== undefined) texts.set("tree", treeText(tree));
	for (const { bytes, erases, index, isWhole, number, slot, term } of snapshots)
		texts.set(
			`snapshot ${slot}`,
			number === 0
				? "none"
				: `number ${number}, up to index ${index} of term ${term}, ${count(bytes, "byte")}, ${isWhole ? "whole" : "DAMAGED"}; erased ${erases}×`,
		);
	return texts;
}

function recordText({ bytes, entries, firstIndex, isConfirmed, isWhole, offset, term, type }: RecordReport): string {
	const last = firstIndex + entries - 1;
	const what =
		entries === 0 ? `${type} before index ${firstIndex}` : `${type} ${firstIndex}${entries > 1 ? ` to ${last}` : ""}`;
	const state = `${isWhole ? "" : ", DAMAGED"}${isConfirmed ? "" : ", without a whole trailer"}`;
	return `      at ${offset}: ${what} of term ${term}, ${count(bytes, "byte")}${state}`;
}

function sectorText({ firstIndex, hasRest, isInUse, number, records, sector }: SectorReport): string {
	const use = isInUse ? "" : ", free again";
	const rest = hasRest ? ", torn or damaged bytes behind them" : "";
	return `    ${number} in sector ${sector}, from index ${firstIndex}: ${count(records.length, "record")}${rest}${use}`;
}

function wearText({ erases, part, percentUsed, slotsMove }: WearReport): string {
	const slots = slotsMove ? "The snapshot slots move through the log." : "The snapshot slots have not moved.";
	return `Most worn: ${part}, erased ${erases}×, which is ${percentUsed}% of its life. ${slots}`;
}

function contentLines(content: FlashContent, hasRecords: boolean): string[] {
	const { bytes, cluster, format, isWitness, log, member, regions, sectorBytes } = content;
	const texts = contents(content);
	const lines = [
		`member ${member} of cluster ${cluster}${isWitness ? ", a witness" : ""}`,
		`format ${format}, ${count(bytes / sectorBytes, "sector")} of ${count(sectorBytes, "byte")}`,
		"",
		"  sectors   region        content",
	];
	for (const { name, sector, sectors } of regions)
		lines.push(`  ${sectorsText(sector, sectors).padEnd(9)} ${name.padEnd(13)} ${texts.get(name) ?? ""}`.trimEnd());
	lines.push("", wearText(content.wear));
	if (!hasRecords) return lines;
	lines.push("", "  sectors of the log, the oldest first:");
	for (const sector of log) lines.push(sectorText(sector), ...sector.records.map(recordText));
	return lines;
}

/** @param hasRecords true to list each record, also of sectors that are free again */
export function reportText({ content, damage, recovery }: FlashReport, hasRecords: boolean): string {
	const lines = content === undefined ? [] : [...contentLines(content, hasRecords), ""];
	const { firstIndex = 0, keepsLog, lastIndex = 0, lastTerm, snapshotIndex } = recovery;
	if (snapshotIndex !== undefined) {
		const entries =
			lastIndex < firstIndex ? "no entry" : `entries ${firstIndex} to ${lastIndex}, the last of term ${lastTerm}`;
		const log = keepsLog ? `a log with ${entries}` : "a log that restarts after it";
		lines.push(`The next boot finds the snapshot at index ${snapshotIndex}, and ${log}.`);
	}
	if (recovery.firstFaulty !== undefined)
		lines.push(`Entry ${recovery.firstFaulty} has rotted. The node gets it from another member before it goes on.`);
	lines.push(
		recovery.advice === undefined
			? "The node can start."
			: `The node cannot start. ${recovery.status}: ${recovery.advice}.`,
	);
	for (const each of damage) if (recovery.advice === undefined) lines.push(`Damage: ${each}.`);
	return `${lines.join("\n")}\n`;
}
