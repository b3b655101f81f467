/**
 * A server of etcd's version 3 API in front of a Balsa cluster. It holds no state of the cluster: any number of gateways
 * may run, and each may end at any time.
 */

import { Server, type ServerCredentials } from "@grpc/grpc-js";
import type { ClientOptions } from "../../platform/node/client/client";
import { Backend } from "./backend";
import { credentialsOf, type TlsFiles } from "./credentials";
import { electionService } from "./elections";
import { describedIn } from "./interface";
import { keyValueService } from "./key-values";
import { leaseService } from "./leases";
import { lockService } from "./locks";
import { maintenanceService } from "./maintenance";
import { clusterService } from "./members";
import { Probes } from "./probes";
import { Telemetry } from "./telemetry";
import { watchService } from "./watches";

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
	/** URL of an OpenTelemetry collector that gets the ways of writes. */
	readonly otlpEndpoint?: string | undefined;
}

export class Gateway {
	readonly port: number;
	readonly #backend: Backend;
	readonly #server: Server;
	readonly #probes: Probes | undefined;
	readonly #telemetry: Telemetry | undefined;
	#isClosed = false;

	private constructor(backend: Backend, server: Server, port: number, probes?: Probes, telemetry?: Telemetry) {
		this.#backend = backend;
		this.#server = server;
		this.port = port;
		this.#probes = probes;
		this.#telemetry = telemetry;
	}

	/** @throws Error if it cannot listen at an address, or cannot use the files for TLS */
	static async open(options: GatewayOptions): Promise<Gateway> {
		const { cluster, listen, listenMetrics, otlpEndpoint, tls } = options;
		const credentials = credentialsOf(tls);
		const backend = await Backend.open(cluster);
		const server = new Server();
		try {
			const port = await bound(server, listen, credentials);
			const scheme = tls === undefined ? "http" : "https";
			addServices(server, backend, options.clientUrl ?? `${scheme}://${listen.replace(/:\d+$/, "")}:${port}`);
			const probes = listenMetrics === undefined ? undefined : await Probes.open(backend, listenMetrics);
			const telemetry = otlpEndpoint === undefined ? undefined : new Telemetry(backend, otlpEndpoint);
			return new Gateway(backend, server, port, probes, telemetry);
		} catch (error) {
			server.forceShutdown();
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
		this.#server.forceShutdown();
	}
}

function addServices(server: Server, backend: Backend, clientUrl: string): void {
	const service = describedIn("etcd.proto");
	server.addService(service("etcdserverpb.KV"), keyValueService(backend));
	server.addService(service("etcdserverpb.Watch"), watchService(backend));
	server.addService(service("etcdserverpb.Lease"), leaseService(backend));
	server.addService(service("etcdserverpb.Cluster"), clusterService(backend, clientUrl));
	server.addService(service("etcdserverpb.Maintenance"), maintenanceService(backend));
	server.addService(describedIn("lock.proto")("v3lockpb.Lock"), lockService(backend));
	server.addService(describedIn("election.proto")("v3electionpb.Election"), electionService(backend));
}

function bound(server: Server, address: string, credentials: ServerCredentials): Promise<number> {
	return new Promise((resolve, reject) => {
		server.bindAsync(address, credentials, (error, port) => {
			if (error === null) resolve(port);
			else reject(error);
		});
	});
}
