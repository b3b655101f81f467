/** The cluster behind a gateway, and what all of etcd's answers say about it. */
import { KEY_NOT_FOUND } from "../../core/reasons";
import { type Answer, BalsaClient, type ClientOptions } from "../../platform/node/client/client";
import { clusterIdText } from "../../platform/node/drivers/cluster-id";
import { addressName, type Endpoint } from "../../platform/node/drivers/network";
import type { Asked } from "../admin/status-problems";
import { check } from "./failure";
import { Writers } from "./writers";

/** Where an answer came from: fields of the client's answers. */
interface Origin {
	readonly member: number;
	readonly revision: number;
	readonly term: number;
}

/** A key that exists only for a moment, in a cluster that was never written. */
const FIRST_KEY = "balsa/first";

/** How long the leader may take to name the members. */
const MEMBERS_MS = 500;

export class Backend {
	/** For everything but writes and watches. */
	readonly client: BalsaClient;
	/** For watches. Each always has a call under way, so many of them would leave no room for others. */
	readonly watcher: BalsaClient;
	readonly #writers: Writers;
	readonly #cluster: ClientOptions;
	/** The members that the leader named last, so that the gateway can ask them while there is none. */
	#ids: ReadonlySet<number>;
	/** True once the cluster has a revision above 0. */
	#isWritten = false;
	/** The cluster's id as a decimal number of 64 bits. */
	readonly clusterId: string;
	/** The same as people see it. */
	readonly clusterName: string;

	private constructor(client: BalsaClient, watcher: BalsaClient, cluster: ClientOptions) {
		this.client = client;
		this.watcher = watcher;
		this.#writers = new Writers(cluster);
		this.#cluster = cluster;
		this.#ids = new Set(cluster.members.map(({ id }) => id));
		this.clusterName = clusterIdText(cluster);
		this.clusterId = String((BigInt(cluster.clusterHigh) << 32n) + BigInt(cluster.clusterLow));
	}

	static async open(cluster: ClientOptions): Promise<Backend> {
		return new Backend(await BalsaClient.open(cluster), await BalsaClient.open(cluster), cluster);
	}

	/** Makes a write. */
	async write<Result>(write: (client: BalsaClient) => Promise<Result>): Promise<Result> {
		return this.#writers.use(write);
	}

	async close(): Promise<void> {
		await this.#writers.close();
		this.client.destroy();
		this.watcher.destroy();
	}

	/** @param revision the one that the caller gets, by default that of the answer */
	header({ member, revision, term }: Origin, shown = revision): object {
		return { cluster_id: this.clusterId, member_id: member, revision: shown, raft_term: term };
	}

	/** Asks for the latest revision. @throws Failure if the cluster does not answer */
	async now(timeoutMs?: number): Promise<Answer> {
		const answer = await this.client.get(FIRST_KEY, timeoutMs);
		return answer.reason === KEY_NOT_FOUND ? answer : check(answer);
	}

	/** Asks each member for its status, whether the cluster has a leader or not. */
	async statuses(timeoutMs: number): Promise<readonly Asked[]> {
		const ids = await this.memberIds(timeoutMs);
		return Promise.all(ids.map(async (id) => ({ id, status: (await this.client.status(id, timeoutMs)).status })));
	}

	/** Lets `client` ask a node. @param node as members reach it; this machine reaches an emulated board elsewhere */
	learn(node: Endpoint): void {
		this.client.learn(this.#cluster.locate?.(node.id) ?? node);
	}

	/** The members that the leader named last. */
	get knownIds(): number[] {
		return [...this.#ids];
	}

	/** @returns the members that the leader names, or that it named last. `client` can ask each of them */
	async memberIds(timeoutMs: number): Promise<number[]> {
		const { membership } = await this.client.members(Math.min(MEMBERS_MS, timeoutMs));
		if (membership !== undefined) this.#ids = new Set(membership.rows.map(({ id }) => id));
		for (const { address, id, port } of membership?.rows ?? []) {
			const isKnown = this.#cluster.members.some((member) => member.id === id);
			if (!isKnown) this.learn({ id, address: addressName(address), port });
		}
		return this.knownIds;
	}

	/**
	 * Makes sure that no later write gets revision 1. An empty etcd has that revision already, so its clients take 0 for
	 * "no revision": the first candidate of an election looks for keys that were created up to the revision before its
	 * own, and would find itself.
	 */
	async leaveFirstRevision(timeoutMs: number): Promise<void> {
		if (this.#isWritten) return;
		const { revision } = await this.now(timeoutMs);
		if (revision === 0) {
			await this.write((client) => client.compareAndPut(FIRST_KEY, 0, "", timeoutMs));
			await this.write((client) => client.delete(FIRST_KEY, timeoutMs));
		}
		this.#isWritten = revision > 0;
	}
}
