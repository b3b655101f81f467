/** The samples of a node (core/wire/records.ts) that Prometheus gets, with their names, labels and meanings. */
import {
	EVENT_AMNESIA,
	EVENT_FAULTY,
	EVENT_REBUILT,
	EVENT_RETURNS,
	EVENT_SNAPSHOT_INSTALLED,
	EVENT_TRUNCATED,
} from "../../../core/events.ts";
import { reasonName } from "../../../core/reasons.ts";
import { RESETS } from "../../../core/text/resets.ts";
import * as Records from "../../../core/wire/records.ts";
import type { NodeMetrics } from "../../../platform/node/client/records.ts";
import { dropsOf } from "../../admin/drops.ts";
import { eventName } from "../../admin/events.ts";

export type Row = readonly [labels: { readonly [label: string]: string }, value: number | undefined];
type Rows = (node: NodeMetrics) => readonly Row[];

const SECOND = 1e6;
const REGIONS = ["log", "snapshot", "hard-state", "format"];
const RECOVERIES = [
	EVENT_TRUNCATED,
	EVENT_SNAPSHOT_INSTALLED,
	EVENT_REBUILT,
	EVENT_FAULTY,
	EVENT_AMNESIA,
	EVENT_RETURNS,
];

export function sampleOf({ samples }: NodeMetrics, metric: number, label = 0): number {
	return samples.find((sample) => sample[0] === metric && sample[1] === label)?.[2] ?? 0;
}

function plain(metric: number, unit = 1): Rows {
	return (node) => [[{}, sampleOf(node, metric) / unit]];
}

function labelled(metric: number, name: string, text: (label: number) => string, unit = 1): Rows {
	return ({ samples }) =>
		samples.filter(([number]) => number === metric).map(([, label, value]) => [{ [name]: text(label) }, value / unit]);
}

/** For a sample that is 0 while the node does not know it. */
function ifKnown(metric: number, row: (value: number, node: NodeMetrics) => Row): Rows {
	return (node) => (sampleOf(node, metric) === 0 ? [] : [row(sampleOf(node, metric), node)]);
}

/** @returns how many writes of clients the node has committed, in the buckets up to that one */
export function commitsOf({ samples }: NodeMetrics, bucket = Infinity): number {
	return samples.reduce(
		(sum, [metric, label, value]) => (metric === Records.METRIC_COMMITS && label <= bucket ? sum + value : sum),
		0,
	);
}

function datagramsOf(node: NodeMetrics): Row[] {
	const { datagramsDropped, datagramsReceived, datagramsSent } = node.status;
	const [requests, responses] = [sampleOf(node, Records.METRIC_REQUESTS), sampleOf(node, Records.METRIC_RESPONSES)];
	return [
		[{ direction: "in", kind: "client" }, requests],
		[{ direction: "in", kind: "member" }, Math.max(0, datagramsReceived - datagramsDropped - requests)],
		[{ direction: "out", kind: "client" }, responses],
		[{ direction: "out", kind: "member" }, datagramsSent - responses],
	];
}

/** By the name after `balsa_`. */
export const SAMPLE_METRICS: { readonly [name: string]: readonly [help: string, rows: Rows] } = {
	compact_revision: ["Oldest revision that can be read.", plain(Records.METRIC_COMPACT_REVISION)],
	datagrams_total: ["Valid datagrams, of clients and of members.", datagramsOf],
	datagrams_refused_total: [
		"Datagrams that the node dropped, by the reason (core/wire/drops.ts).",
		({ status }) => dropsOf(status).map(([reason, count]) => [{ reason }, count]),
	],
	events_total: ["Events that `balsa log` tells.", labelled(Records.METRIC_EVENTS, "event", eventName)],
	flash_erases_total: [
		"Sectors that the node has erased.",
		labelled(Records.METRIC_ERASES, "region", (at) => REGIONS[at]),
	],
	flash_max_erase_cycles: ["Erases of the most worn sector since the format.", plain(Records.METRIC_ERASE_CYCLES)],
	heap_free_min_bytes: ["Least free memory of a board.", ifKnown(Records.METRIC_HEAP_FREE_MIN, (bytes) => [{}, bytes])],
	js_collection_seconds_total: [
		"Time of the garbage collections of an emulated board. Other nodes do not measure it.",
		ifKnown(Records.METRIC_COLLECTION_TIME, (time) => [{}, time / SECOND]),
	],
	leader_changes_total: ["Terms whose leader the node has seen.", plain(Records.METRIC_LEADER_CHANGES)],
	lease_expired_total: ["Leases that the node ended as the leader.", plain(Records.METRIC_LEASES_EXPIRED)],
	loop_stall_max_seconds: ["Longest turn that wrote or applied.", plain(Records.METRIC_LONGEST_TURN, SECOND)],
	peer_rtt_seconds: ["Round trip of the last handshake.", labelled(Records.METRIC_ROUND_TRIP, "peer", String, SECOND)],
	proposals_committed_total: ["Writes of clients that the node has committed.", (node) => [[{}, commitsOf(node)]]],
	proposals_failed_total: [
		"Writes of clients that the node refused, or did not see committed.",
		labelled(Records.METRIC_PROPOSALS_FAILED, "reason", reasonName),
	],
	proposals_pending: ["Writes that wait for their commit.", plain(Records.METRIC_PROPOSALS_PENDING)],
	read_index_failed_total: [
		"Reads that no majority confirmed.",
		labelled(Records.METRIC_READS_FAILED, "reason", reasonName),
	],
	recovery_events_total: [
		"Events in which the node mended its log or its state.",
		(node) => RECOVERIES.map((event) => [{ kind: eventName(event) }, sampleOf(node, Records.METRIC_EVENTS, event)]),
	],
	reset_reason: [
		"1 for the reason why a board started.",
		ifKnown(Records.METRIC_RESET_REASON, (reset) => [{ reason: RESETS[reset] ?? `${reset}` }, 1]),
	],
	slow_watchers_total: ["Watches that fell behind the history.", plain(Records.METRIC_SLOW_WATCHES)],
	snapshot_age_seconds: [
		"Time since the node wrote a snapshot; missing until the first of its boot.",
		ifKnown(Records.METRIC_SNAPSHOT_MOMENT, (moment, { status }) => [{}, status.uptimeMs / 1000 - moment / SECOND]),
	],
	watchers: ["Watches that wait at the node.", plain(Records.METRIC_WATCHES)],
};
