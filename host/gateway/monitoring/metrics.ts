/** The cluster's numbers in the form of Prometheus. Each request asks the members, so the gateway keeps nothing. */
import { Counter, collectDefaultMetrics, Gauge, Registry } from "prom-client";
import { READY } from "../../../core/journal/status.ts";
import { DONE } from "../../../core/reasons.ts";
import { LATENCY_BUCKETS_MS, METRIC_COMMIT_TIME } from "../../../core/wire/records.ts";
import type { Peer, Status } from "../../../platform/node/client/client.ts";
import type { NodeMetrics } from "../../../platform/node/client/records.ts";
import { askPrograms } from "../../admin/program-problems.ts";
import {
	type Asked,
	type Diagnosis,
	problemsOf,
	silenceProblems,
	waitingProblems,
} from "../../admin/status-problems.ts";
import type { Backend } from "../backend.ts";
import { NODE_METRICS } from "./metric-names.ts";
import { whyNotReady } from "./readiness.ts";
import { commitsOf, type Row, SAMPLE_METRICS, sampleOf } from "./sample-names.ts";

type Member = Asked & { readonly metrics: NodeMetrics | undefined; readonly programs: readonly Diagnosis[] };

/** For numbers of the gateway's own process. */
const PREFIX = "balsa_gateway_";

function tell(registry: Registry, name: string, help: string, rows: readonly Row[]): void {
	const options = { name: `balsa_${name}`, help, labelNames: Object.keys(rows[0]?.[0] ?? {}), registers: [registry] };
	const metric = name.endsWith("_total") ? new Counter(options) : new Gauge(options);
	// A metric without labels would begin with a sample of 0.
	if (rows.length === 0) metric.remove();
	for (const [labels, value] of rows) if (value !== undefined) metric.inc(labels, value);
}

function tellNodes(
	registry: Registry,
	members: readonly Member[],
	peers: readonly Peer[],
	learnerIds: readonly number[],
): void {
	const ofEach = (name: string, help: string, of: (member: Member) => readonly Row[]) => {
		const rows = members.flatMap((member) =>
			of(member).map(([labels, value]): Row => [{ node: `${member.id}`, ...labels }, value]),
		);
		tell(registry, name, help, rows);
	};
	ofEach("up", "1 if the node answers.", ({ status }) => [[{}, status === undefined ? 0 : 1]]);
	ofEach("ready", "1 if the node can serve.", ({ status }) => [[{}, whyNotReady(status) === "" ? 1 : 0]]);
	ofEach("is_learner", "1 if the member has no vote.", ({ id }) => [[{}, learnerIds.includes(id) ? 1 : 0]]);
	for (const { help, name, of } of NODE_METRICS) ofEach(name, help, ({ status }) => (status ? [[{}, of(status)]] : []));
	for (const [name, [help, of]] of Object.entries(SAMPLE_METRICS))
		ofEach(name, help, ({ metrics }) => (metrics ? of(metrics) : []));
	const problems = [
		...problemsOf(members),
		...members.flatMap(({ programs }) => programs),
		...waitingProblems(members, peers),
		...silenceProblems(members),
	];
	const namesAt = (id: number) => new Set(problems.filter((one) => one.members.includes(id)).map(({ code }) => code));
	ofEach("problem", "1 for each problem that `balsa status` would name, at the members that it concerns.", ({ id }) =>
		[...namesAt(id)].map((name) => [{ problem: name }, 1]),
	);
}

function tellPeers(registry: Registry, leader: Status, all: readonly Peer[]): void {
	const peers = all.filter(({ id }) => id !== leader["id"]);
	const lag = peers.map(({ id, match }): Row => [{ peer: `${id}` }, Math.max(0, leader["lastIndex"] - match)]);
	tell(registry, "peer_lag_entries", "Entries of the leader's log that the member is not known to have.", lag);
	const silence = peers.map(({ id, silentMs }): Row => [{ peer: `${id}` }, silentMs / 1000]);
	tell(registry, "peer_silent_seconds", "Time since the leader last heard the member.", silence);
}

/** The library's histogram takes only single observations, and the nodes have counted theirs already. */
function latencyText(members: readonly Member[]): string {
	const name = "balsa_commit_latency_seconds";
	const lines = [`# HELP ${name} Time from a write's arrival at the leader to its answer.`, `# TYPE ${name} histogram`];
	for (const { id, metrics } of members) {
		if (metrics === undefined) continue;
		for (const [bucket, ms] of LATENCY_BUCKETS_MS.entries())
			lines.push(
				`${name}_bucket{node="${id}",le="${ms === Infinity ? "+Inf" : ms / 1000}"} ${commitsOf(metrics, bucket)}`,
			);
		lines.push(`${name}_sum{node="${id}"} ${sampleOf(metrics, METRIC_COMMIT_TIME) / 1e6}`);
		lines.push(`${name}_count{node="${id}"} ${commitsOf(metrics)}`);
	}
	return `${lines.join("\n")}\n`;
}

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
		// The question for the members wakes a cluster that rests, so the known members get theirs before it.
		const known = new Map(this.#backend.knownIds.map((id) => [id, this.#ask(id, timeoutMs)]));
		const askAll = async () => {
			const ids = await this.#backend.memberIds(timeoutMs);
			return Promise.all(ids.map((id) => known.get(id) ?? this.#ask(id, timeoutMs)));
		};
		const [asked] = await Promise.all([askAll(), this.#tellLeases(registry, timeoutMs), ...known.values()]);
		const { leader, members, peers } = await this.#backend.withPeers(asked, timeoutMs);
		tellNodes(registry, members, peers, this.#backend.learnerIds);
		if (leader !== undefined) tellPeers(registry, leader, peers);
		return `${await Registry.merge([registry, this.#own]).metrics()}\n${latencyText(members)}`;
	}

	async #ask(id: number, timeoutMs: number): Promise<Member> {
		const { client } = this.#backend;
		const metrics = await client.metrics(id, timeoutMs);
		// A narrow path may carry only the status.
		const { status } = metrics ?? (await client.status(id, timeoutMs / 3));
		const programs = metrics?.status["journal"] === READY ? await askPrograms(client, [id], timeoutMs / 3) : [];
		return { id, metrics, programs, status };
	}

	async #tellLeases(registry: Registry, timeoutMs: number): Promise<void> {
		const startMs = performance.now();
		const { leases, reason } = await this.#backend.client.leases(timeoutMs);
		if (reason !== DONE) return;
		tell(registry, "leases", "Leases that live.", [[{}, leases.length]]);
		const seconds = (performance.now() - startMs) / 1000;
		tell(registry, "read_seconds", "How long the cluster took to answer a linearizable read just now.", [
			[{}, seconds],
		]);
	}
}
