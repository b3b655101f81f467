/** What the gateway and the page's server answer: routes, gRPC methods and metrics. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { Client, credentials } from "@grpc/grpc-js";
import { loadSync, type MethodDefinition } from "@grpc/proto-loader";
import { Gateway } from "../../../host/gateway/gateway.ts";
import { ROUTES } from "../../../host/gateway/json/routes.ts";
import { ViewServer } from "../../../host/page/server/server.ts";
import type { ClientOptions } from "../../../platform/node/client/client.ts";

const GATEWAY = join(import.meta.dirname, "../../../host/gateway");
/** `Lock` waits a minute for the lease of an earlier call. The server refuses an unknown method at once. */
const LOCK_MS = 1000;
/** They have a time limit, and share this process with the members. So they take turns. */
const PROBES = ["/metrics", "/ready", "/ready/1", "/health/1", "/health/9", "/health"];
const VIEW_ROUTES = ["GET /", "GET /events", "POST /strike", "GET /overview.html"];
/** They need a cluster. Without a token, a route that exists answers 403, and any other 404. */
const WITHOUT_TOKEN = ["GET /boards", "GET /keys", "POST /control", "POST /input", "POST /value"];

/** @returns the names of Balsa's own metrics with their kinds, and the labels of those that have no rare samples */
function metricLines(text: string): string[] {
	const kinds = Array.from(text.matchAll(/^# TYPE (.*)$/gm), ([, metric]) => `metric ${metric}`);
	const labels = Array.from(text.matchAll(/^(\w+)\{(.*)\}/gm)).flatMap(([, name, pairs]) =>
		Array.from(pairs.matchAll(/(\w+)="/g), ([, label]) => `metric ${name} has ${label}`),
	);
	return [...kinds, ...labels].filter(
		(line) => !/_(nodejs|process)_|(_failed_total|_refused_total|_rtt_seconds) has/.test(line),
	);
}

async function probeLines(port: number, path: string): Promise<string[]> {
	const response = await fetch(`http://127.0.0.1:${port}${path}`);
	const text = await response.text();
	const route = `route gateway GET ${path}: ${response.status}`;
	return path === "/metrics" ? [route, ...metricLines(text)] : [`${route} ${text.trim()}`];
}

/** Calls each method with an empty request. @returns those that the server does not refuse as unknown */
async function methodLines(port: number): Promise<string[]> {
	const files = readdirSync(GATEWAY).filter((name) => name.endsWith(".proto"));
	const described = files.flatMap((name) => Object.values(loadSync(join(GATEWAY, name))).flatMap(Object.values));
	const methods: MethodDefinition<object, object>[] = described.filter((each) => each?.path !== undefined);
	const client = new Client(`127.0.0.1:${port}`, credentials.createInsecure(), { "grpc.enable_http_proxy": 0 });
	const known = new Set(methods.map(({ path }) => path));
	const same = (bytes: Buffer) => bytes;
	const call = (path: string, ended = () => {}) =>
		client.makeUnaryRequest(
			path,
			same,
			same,
			Buffer.alloc(0),
			path.endsWith("/Lock") ? { deadline: Date.now() + LOCK_MS } : {},
			(error) => {
				if (error?.details.includes("does not implement")) known.delete(path);
				ended();
			},
		);
	// A stream may have no end. The server has refused an unknown one before it answers the later calls.
	const streams = methods.filter(({ responseStream }) => responseStream).map(({ path }) => call(path));
	for (const { path, responseStream } of methods)
		if (!responseStream) await new Promise<void>((end) => call(path, end));
	for (const stream of streams) stream.cancel();
	client.close();
	return [...known].map((path) => `grpc ${path}`);
}

/** @returns the paths of JSON that have a method. It refuses the unfinished request, so nothing happens */
async function jsonLines(port: number): Promise<string[]> {
	const paths = [...[...ROUTES.keys()].map((path) => `/v3/${path}`), "/v3beta/kv/put", "/v3alpha/kv/put"];
	const lines = [];
	for (const route of [...paths.map((path) => `POST ${path}`), "GET /version", "GET /health"]) {
		const [method, path] = route.split(" ");
		const response = await fetch(`http://127.0.0.1:${port}${path}`, { method, body: method === "POST" ? "{" : null });
		await response.text();
		if (![404, 501].includes(response.status)) lines.push(`route client ${route}`);
	}
	return lines;
}

/** @param settle waits until the members follow one leader */
export async function gatewayLines(cluster: ClientOptions, settle: () => Promise<void>): Promise<string[]> {
	const gateway = await Gateway.open({ cluster, listen: "127.0.0.1:0", listenMetrics: "127.0.0.1:0" });
	try {
		// Loading the gateway and `fetch` blocks the members too. On a busy machine, that costs them their leader.
		await probeLines(gateway.metricsPort, "/health");
		await settle();
		const probes = [];
		for (const path of PROBES) probes.push(await probeLines(gateway.metricsPort, path));
		return [...probes.flat(), ...(await methodLines(gateway.port)), ...(await jsonLines(gateway.port))];
	} finally {
		await gateway.close();
	}
}

export async function viewLines(): Promise<string[]> {
	const view = await ViewServer.open();
	view.strike = async () => {};
	const ask = async (route: string) => {
		const [method, path] = route.split(" ");
		const token = WITHOUT_TOKEN.includes(route) ? "" : view.token;
		const response = await fetch(new URL(`${path}?token=${token}&fault=kill&node=1`, view.url), { method });
		await response.body?.cancel();
		return `route view ${route}: ${response.status}`;
	};
	return Promise.all([...VIEW_ROUTES, ...WITHOUT_TOKEN].map(ask)).finally(() => view.close());
}
