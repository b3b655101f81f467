/** The sums of many runs. */

import { Matrix, ROWS } from "../../../sim/faults/matrix.ts";
import type { FaultName } from "../../../sim/options/names.ts";
import type { Report } from "../../../sim/run/run.ts";
import { hashOfRuns } from "../../../sim/run/trace.ts";
import { NO_SERVICES } from "../../../sim/world/services.ts";

const ZEROS = {
	seeds: 0,
	events: 0,
	messages: 0,
	attacks: 0,
	simulatedMs: 0,
	terms: 0,
	committed: 0,
	crashes: 0,
	snapshotsTaken: 0,
	snapshotsInstalled: 0,
	operationsDone: 0,
	operationsRefused: 0,
	operationsUnknown: 0,
	changesAsked: 0,
	changesAccepted: 0,
	changesCommitted: 0,
	changesAtRisk: 0,
	incarnationsBegun: 0,
	...NO_SERVICES,
};

export type Sums = { -readonly [Name in keyof typeof ZEROS]: number };

const NAMES = Object.keys(ZEROS) as (keyof Sums)[];

function addSums(sums: Sums, other: Sums): void {
	for (const name of NAMES) sums[name] += other[name];
}

/** The form in which totals pass between processes. */
export interface TotalsData {
	readonly sums: Sums;
	readonly cells: ArrayLike<number>;
	readonly faults: ArrayLike<number>;
	/** Counts by the mark's number; empty if none was counted. */
	readonly marks: readonly number[];
	/** Hashes of the runs that ended well, in order of their seeds. */
	readonly hashes: readonly number[];
}

export class Totals {
	readonly sums: Sums = { ...ZEROS };
	readonly matrix = new Matrix();
	readonly marks: number[] = [];
	readonly hashes: number[] = [];

	/** Adds a run that ended well. */
	addReport(report: Report): void {
		const { done, refused, unknown } = report.operations;
		const { asked, accepted, atRisk, committed, renewed } = report.changes;
		addSums(this.sums, {
			...report,
			seeds: 1,
			operationsDone: done,
			operationsRefused: refused,
			operationsUnknown: unknown,
			changesAsked: asked,
			changesAccepted: accepted,
			changesCommitted: committed,
			changesAtRisk: atRisk,
			incarnationsBegun: renewed,
			...report.services,
		});
		this.matrix.add(report.matrix.cells, report.matrix.totals);
		this.hashes.push(report.traceHash);
	}

	/** Adds the totals of the seeds that follow. */
	add(other: TotalsData): void {
		addSums(this.sums, other.sums);
		this.matrix.add(other.cells, other.faults);
		for (let i = 0; i < other.marks.length; i++) this.marks[i] = (this.marks[i] ?? 0) + other.marks[i];
		for (const hash of other.hashes) this.hashes.push(hash);
	}

	data(): TotalsData {
		const { cells, totals } = this.matrix;
		return { sums: this.sums, cells: [...cells], faults: [...totals], marks: this.marks, hashes: this.hashes };
	}

	/** @returns how often each fault happened, without faults that never did */
	faults(): { [fault in FaultName]?: number } {
		const counts: { [fault in FaultName]?: number } = {};
		for (const fault of ROWS) if (this.matrix.total(fault) > 0) counts[fault] = this.matrix.total(fault);
		return counts;
	}

	/** @returns one number for the trace hashes of all runs, in the order of the seeds */
	traceHash(): number {
		return hashOfRuns(this.hashes);
	}
}
