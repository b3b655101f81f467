/** Three members in this process, and a gateway in front of them. */

import { Gateway, type GatewayOptions } from "../../../host/gateway/gateway.ts";
import { BalsaClient } from "../../../platform/node/client/client.ts";
import { HostCluster } from "../cli/host-cluster.ts";

export class ServedCluster {
	readonly cluster: HostCluster;
	readonly #gateways: Gateway[] = [];

	private constructor(cluster: HostCluster) {
		this.cluster = cluster;
	}

	static async start(spares = 0): Promise<ServedCluster> {
		const cluster = await HostCluster.start(3, spares);
		await cluster.settle();
		return new ServedCluster(cluster);
	}

	/** Opens one more gateway. */
	async open(options: Partial<GatewayOptions> = {}): Promise<Gateway> {
		const gateway = await Gateway.open({ cluster: this.cluster.target, listen: "127.0.0.1:0", ...options });
		this.#gateways.push(gateway);
		return gateway;
	}

	/** @returns the id of the leader */
	async leader(): Promise<number> {
		const client = await BalsaClient.open(this.cluster.target);
		const { leader } = await client.get("any");
		client.destroy();
		return leader;
	}

	[Symbol.asyncDispose](): Promise<void> {
		return this.stop();
	}

	async stop(): Promise<void> {
		await Promise.all(this.#gateways.map((gateway) => gateway.close()));
		this.cluster.stop();
	}
}
