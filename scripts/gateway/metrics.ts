/** The cluster's numbers in the form of Prometheus. Each request asks the members, so the gateway keeps nothing. */
import { Counter, collectDefaultMetrics, Gauge, Registry } from "prom-client";
import { LEADER } from "../../core/raft/data/role";
import { DONE } from "../../core/reasons";
import { dropsOf } from "../cli/drops";
import { problemsOf } from "../cli/status-problems";
import type { Backend } from "./backend";
import { NODE_METRICS } from "./metric-names";
import { whyNotReady } from "./readiness";

type Row = readonly [labels: { readonly [label: string]: string }, value: number | undefined];

/** For numbers of the gateway's own process. */
const PREFIX = "balsa_gateway_";

export class Metrics {
	readonly contentType = Registry.PROMETHEUS_CONTENT_TYPE;
	readonly #backend: Backend;
	/** The numbers of the gateway's own process. */
	readonly #own = new Registry();

	constructor(backend: Backend) {
		this.#backend = backend;
		collectDefaultMetrics({ register: this.#own, prefix: PREFIX });
		// These are no counters, although their names say so.
		for (const kind of ["handles", "requests", "resources"])
			this.#own.removeSingleMetric(`${PREFIX}nodejs_active_${kind}_total`);
	}

	/** @param timeoutMs how long members may take to answer */
	async text(timeoutMs: number): Promise<string> {
		const registry = new Registry();
		const asked = await this.#backend.statuses(timeoutMs);
		const tell = (name: string, help: string, rows: readonly Row[]) => {
			const known = rows.filter(([, value]) => value !== undefined);
			if (known.length === 0) return;
			const labelNames = Object.keys(known[0][0]);
			const options = { name: `balsa_${name}`, help, labelNames, registers: [registry] };
			const counter = name.endsWith("_total") ? new Counter(options) : undefined;
			const metric = counter ?? new Gauge(options);
			for (const [labels, value] of known) metric.inc(labels, value);
		};
		const rowsOf = (of: (member: (typeof asked)[number]) => number | undefined): Row[] =>
			asked.map((member) => [{ node: `${member.id}` }, of(member)]);
		tell(
			"up",
			"1 if the node answers.",
			rowsOf(({ status }) => (status === undefined ? 0 : 1)),
		);
		tell(
			"ready",
			"1 if the node can serve.",
			rowsOf(({ status }) => (whyNotReady(status) === "" ? 1 : 0)),
		);
		for (const { help, name, of } of NODE_METRICS)
			tell(
				name,
				help,
				rowsOf(({ status }) => (status === undefined ? undefined : of(status))),
			);
		tell(
			"datagrams_refused_total",
			"Datagrams that the node dropped, by the reason (core/wire/drops.ts).",
			asked.flatMap(({ id, status }) =>
				(status ? dropsOf(status) : []).map(([reason, count]): Row => [{ node: `${id}`, reason }, count]),
			),
		);
		tell(
			"problem",
			"1 for each problem that `balsa status` would name, at the members that it concerns.",
			problemsOf(asked).flatMap(({ members, name }) =>
				members.map((node): Row => [{ node: `${node}`, problem: name }, 1]),
			),
		);
		const startMs = performance.now();
		const { leases, reason } = await this.#backend.client.leases(timeoutMs);
		if (reason === DONE) {
			tell("leases", "Leases that live.", [[{}, leases.length]]);
			const readSeconds = (performance.now() - startMs) / 1000;
			tell("read_seconds", "How long the cluster took to answer a linearizable read just now.", [[{}, readSeconds]]);
		}
		const leader = asked.find(({ status }) => status?.["role"] === LEADER);
		const { peers } = leader === undefined ? { peers: [] } : await this.#backend.client.peers(leader.id, timeoutMs);
		const lag = peers.map(
			({ id, match }): Row => [
				{ peer: `${id}` },
				id === leader?.id ? undefined : Math.max(0, (leader?.status?.["lastIndex"] ?? 0) - match),
			],
		);
		tell("peer_lag_entries", "Entries of the leader's log that the member is not known to have.", lag);
		const silence = peers.map(
			({ id, silentMs }): Row => [{ peer: `${id}` }, id === leader?.id ? undefined : silentMs / 1000],
		);
		tell("peer_silent_seconds", "Time since the leader last heard the member.", silence);
		return Registry.merge([registry, this.#own]).metrics();
	}
}
