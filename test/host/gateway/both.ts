/** Five boards behind a gateway, and a real etcd, at the same revision, for tests that compare them. */

import type { Gateway } from "../../../host/gateway/gateway.ts";
import { Boards } from "../../../scripts/harness/boards/boards.ts";
import { openGateway } from "../../../scripts/harness/boards/gateway.ts";
import { EtcdProgram } from "../../../scripts/harness/etcd-program.ts";
import { ETCD, etcdctl } from "./etcdctl.ts";

export class Both {
	readonly #boards: Boards;
	readonly #gateway: Gateway;
	readonly etcd: EtcdProgram;
	/** HOST:PORT of each. */
	readonly gatewayAddress: string;
	readonly etcdAddress: string;

	private constructor(boards: Boards, gateway: Gateway, etcd: EtcdProgram) {
		this.#boards = boards;
		this.#gateway = gateway;
		this.etcd = etcd;
		this.gatewayAddress = `127.0.0.1:${gateway.port}`;
		this.etcdAddress = etcd.address;
	}

	static async start(): Promise<Both> {
		const etcd = await EtcdProgram.start(ETCD as string);
		const boards = await Boards.start("both");
		await boards.leader();
		const both = new Both(boards, await openGateway(boards), etcd);
		// An empty etcd has revision 1, and an empty Balsa 0. Now both have 3.
		await boards.client.put("first", "1");
		await both.ask("put", "first", "2");
		await both.ask("del", "first");
		return both;
	}

	/** Gives both the same command. @returns what it printed for etcd and for the gateway */
	ask(...words: readonly string[]): Promise<[etcd: string, gateway: string]> {
		return Promise.all([etcdctl(this.etcdAddress, words), etcdctl(this.gatewayAddress, words)]);
	}

	async stop(): Promise<void> {
		await this.#gateway.close();
		await this.#boards.remove();
		await this.etcd.end();
	}
}
