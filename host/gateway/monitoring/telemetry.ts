/**
 * Exports the ways of writes by OpenTelemetry (OTLP over HTTP). It asks the members once a second, so a busy cluster is
 * sampled: they remember only their latest writes.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { type HrTime, ROOT_CONTEXT, SpanKind, type Tracer, trace } from "@opentelemetry/api";
import { OTLPTraceExporter } from "@opentelemetry/exporter-trace-otlp-http";
import { resourceFromAttributes } from "@opentelemetry/resources";
import { BatchSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";
import { Traces, type WriteTrace } from "../../admin/traces.ts";
import type { Backend } from "../backend.ts";

const EVERY_MS = 1000;

const timeOf = (ms: number): HrTime => [Math.floor(ms / 1000), Math.floor((ms % 1000) * 1e6)];

function exportWrite(tracer: Tracer, { beginMs, copies, endMs, id, index, node, revision }: WriteTrace): void {
	const attributes = { "balsa.node": node, "balsa.request": `${id}`, "balsa.index": index, "balsa.revision": revision };
	const write = tracer.startSpan("write", { kind: SpanKind.SERVER, startTime: timeOf(beginMs), attributes });
	for (const copy of copies) {
		const options = { startTime: timeOf(copy.beginMs), attributes: { ...attributes, "balsa.node": copy.node } };
		tracer.startSpan("append", options, trace.setSpan(ROOT_CONTEXT, write)).end(timeOf(copy.endMs));
	}
	write.end(timeOf(endMs));
}

export class Telemetry {
	readonly #provider: TracerProvider;
	readonly #ending = new AbortController();
	readonly #running: Promise<void>;

	/** @param endpoint URL of a collector, without /v1/traces */
	constructor(backend: Backend, endpoint: string) {
		const exporter = new OTLPTraceExporter({
			url: `${endpoint.replace(/\/$/, "")}/v1/traces`,
			timeoutMillis: 2 * EVERY_MS,
		});
		this.#provider = new TracerProvider({
			resource: resourceFromAttributes({ "service.name": "balsa", "balsa.cluster": backend.clusterName }),
			spanProcessors: [new BatchSpanProcessor({ exporter, scheduledDelayMillis: EVERY_MS })],
		});
		this.#running = this.#run(backend, this.#ending.signal);
	}

	async #run(backend: Backend, signal: AbortSignal): Promise<void> {
		const tracer = this.#provider.getTracer("balsa");
		const traces = new Traces(backend.client);
		while (!signal.aborted) {
			for (const write of (await traces.next(await backend.memberIds(EVERY_MS), EVERY_MS)) ?? [])
				exportWrite(tracer, write);
			await sleep(EVERY_MS, undefined, { signal }).catch(() => undefined);
		}
	}

	/** Sends what is left. Spans that the collector does not take are lost. */
	async close(): Promise<void> {
		this.#ending.abort();
		await this.#running;
		await this.#provider.shutdown().catch(() => undefined);
	}
}
