/** Three members behind a gateway, and a real etcd, at the same revision, for tests that compare them. */
import { EtcdProgram } from "../../../scripts/harness/etcd-program.ts";
import { ETCD, etcdctl } from "./etcdctl.ts";
import { ServedCluster } from "./served-cluster.ts";

export class Both {
	readonly #served: ServedCluster;
	readonly #etcd: EtcdProgram;
	/** HOST:PORT of each. */
	readonly gatewayAddress: string;
	readonly etcdAddress: string;

	private constructor(served: ServedCluster, port: number, etcd: EtcdProgram) {
		this.#served = served;
		this.#etcd = etcd;
		this.gatewayAddress = `127.0.0.1:${port}`;
		this.etcdAddress = etcd.address;
	}

	static async start(): Promise<Both> {
		const [etcd, served] = await Promise.all([EtcdProgram.start(ETCD as string), ServedCluster.start()]);
		const both = new Both(served, (await served.open()).port, etcd);
		// An empty etcd has revision 1, and an empty Balsa 0. Now both have 3.
		await served.cluster.balsa("put", "first", "1");
		await both.ask("put", "first", "2");
		await both.ask("del", "first");
		return both;
	}

	/** Gives both the same command. @returns what it printed for etcd and for the gateway */
	ask(...words: readonly string[]): Promise<[etcd: string, gateway: string]> {
		return Promise.all([etcdctl(this.etcdAddress, words), etcdctl(this.gatewayAddress, words)]);
	}

	async stop(): Promise<void> {
		await Promise.all([this.#served.stop(), this.#etcd.end()]);
	}
}
