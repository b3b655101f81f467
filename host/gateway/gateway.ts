/**
 * A server of etcd's version 3 API in front of a Balsa cluster. It holds no state of the cluster: any number of gateways
 * may run, and each may end at any time.
 */

import { hostname } from "node:os";
import { join } from "node:path";
import type { ClientOptions } from "../../platform/node/client/client.ts";
import { Backend } from "./backend.ts";
import { credentialsOf, type TlsFiles } from "./credentials.ts";
import { afterFirstRevision } from "./first-revision.ts";
import { describedIn } from "./interface.ts";
import { hostOf } from "./json/browsers.ts";
import { keyValueService } from "./kv/key-values.ts";
import { leaseService } from "./leases.ts";
import { electionService } from "./locks/elections.ts";
import { lockService } from "./locks/locks.ts";
import { maintenanceService, VERSIONS } from "./maintenance.ts";
import { clusterService } from "./members.ts";
import { healthPage, healthService, leaderCheck, servingCheck } from "./monitoring/health.ts";
import { Probes } from "./monitoring/probes.ts";
import { Telemetry } from "./monitoring/telemetry.ts";
import { Listener } from "./port/listener.ts";
import { type Offer, type Page, Router } from "./port/router.ts";
import { watchService } from "./watch/watches.ts";

export interface GatewayOptions {
	readonly cluster: ClientOptions;
	/** HOST:PORT at which it listens; port 0 for any free one. */
	readonly listen: string;
	/** The URL that clients find in the list of members, by default that of `listen`. */
	readonly clientUrl?: string;
	/** Without it, the gateway speaks without encryption. */
	readonly tls?: TlsFiles;
	/** HOST:PORT of its pages for monitoring (probes.ts); without it, there are none. */
	readonly listenMetrics?: string;
	/** URL of an OpenTelemetry collector that gets a trace of each write, as `balsa trace` shows it. */
	readonly otlpEndpoint?: string | undefined;
}

export class Gateway {
	readonly port: number;
	readonly #backend: Backend;
	readonly #listener: Listener;
	readonly #probes: Probes | undefined;
	readonly #telemetry: Telemetry | undefined;
	#isClosed = false;

	private constructor(backend: Backend, listener: Listener, probes?: Probes, telemetry?: Telemetry) {
		this.#backend = backend;
		this.#listener = listener;
		this.port = listener.port;
		this.#probes = probes;
		this.#telemetry = telemetry;
	}

	/** @throws Error if it cannot listen at an address, or cannot use the files for TLS */
	static async open(options: GatewayOptions): Promise<Gateway> {
		const { cluster, listen, listenMetrics, otlpEndpoint, tls } = options;
		const credentials = tls && credentialsOf(tls);
		const backend = await Backend.open(cluster);
		let listener: Listener | undefined;
		try {
			const router = new Router(offerOf(backend));
			listener = new Listener(router, credentials);
			await listener.listen(listen);
			const scheme = tls === undefined ? "http" : "https";
			const clientUrl = options.clientUrl ?? `${scheme}://${listen.replace(/:\d+$/, "")}:${listener.port}`;
			addServices(router, backend, clientUrl);
			const names = [listen, hostname(), clientUrl.replace(/^\w+:\/\/|\/.*$/g, "")].map(hostOf);
			// With TLS, a client checks the name itself. On a network, the gateway cannot know all its names.
			if (tls === undefined && listener.isLoopback) router.hostNames = names;
			const probes = listenMetrics === undefined ? undefined : await Probes.open(backend, listenMetrics, names);
			const telemetry = otlpEndpoint === undefined ? undefined : new Telemetry(backend, otlpEndpoint);
			return new Gateway(backend, listener, probes, telemetry);
		} catch (error) {
			listener?.close();
			await backend.close();
			throw error;
		}
	}

	/** Port of the pages for monitoring, 0 if there are none. */
	get metricsPort(): number {
		return this.#probes?.port ?? 0;
	}

	/**
	 * Ends the gateway. Calls under way fail, and their clients try again elsewhere. The connection to the cluster ends
	 * first, so that clients in a line keep their places.
	 */
	async close(): Promise<void> {
		if (this.#isClosed) return;
		this.#isClosed = true;
		this.#probes?.close();
		await this.#telemetry?.close();
		await this.#backend.close();
		this.#listener.close();
	}
}

function offerOf(backend: Backend): Offer {
	const whyNotServing = servingCheck(backend);
	return {
		descriptions: ["etcd", "lock", "election", "health"].map((name) => join(import.meta.dirname, `${name}.proto`)),
		pages: new Map<string, () => Promise<Page>>([
			["/version", async () => ({ code: 200, body: VERSIONS })],
			["/health", async () => healthPage(await whyNotServing())],
		]),
		hasLeader: leaderCheck(backend),
	};
}

function addServices(router: Router, backend: Backend, clientUrl: string): void {
	const service = describedIn("etcd.proto");
	const add: Router["addService"] = (methods, handlers) =>
		router.addService(methods, afterFirstRevision(backend, handlers));
	add(service("etcdserverpb.KV"), keyValueService(backend));
	add(service("etcdserverpb.Watch"), watchService(backend));
	add(service("etcdserverpb.Lease"), leaseService(backend));
	add(service("etcdserverpb.Cluster"), clusterService(backend, clientUrl));
	add(service("etcdserverpb.Maintenance"), maintenanceService(backend));
	add(describedIn("lock.proto")("v3lockpb.Lock"), lockService(backend));
	add(describedIn("election.proto")("v3electionpb.Election"), electionService(backend));
	router.addService(describedIn("health.proto")("grpc.health.v1.Health"), healthService());
}
