/** The cluster behind a gateway, and what all of etcd's answers say about it. */
import { status } from "@grpc/grpc-js";
import { U48_MAX } from "../../core/command.ts";
import { isVoting } from "../../core/configuration.ts";
import { LEADER } from "../../core/raft/data/role.ts";
import { LEASE_NOT_FOUND } from "../../core/reasons.ts";
import {
	type Answer,
	BalsaClient,
	type ClientOptions,
	type Status,
	type StatusAnswer,
} from "../../platform/node/client/client.ts";
import { clusterIdText } from "../../platform/node/drivers/cluster-id.ts";
import type { Endpoint } from "../../platform/node/drivers/network.ts";
import type { Asked } from "../admin/status-problems.ts";
import { witnessStatus } from "../admin/witness-status.ts";
import { statusAt } from "../connect/identify.ts";
import { check, etcdFailure } from "./failure.ts";
import { Feeds } from "./feeds/feeds.ts";
import { shared } from "./feeds/shared.ts";
import { writeFirstRevisions } from "./first-revision.ts";
import { Leadership } from "./leadership.ts";
import { Lines } from "./lines.ts";
import { Writers } from "./writers.ts";

/** Where an answer came from: fields of the client's answers. */
interface Origin {
	readonly member: number;
	readonly revision: number;
	readonly term: number;
}

/** How long the leader may take to name the members. */
const MEMBERS_MS = 500;

export class Backend {
	/** For everything but writes and watches. */
	readonly client: BalsaClient;
	/** For what watches share, so that they are served while others read much. */
	readonly #watcher: BalsaClient;
	readonly feeds: Feeds;
	readonly lines: Lines;
	readonly leadership = new Leadership((timeoutMs) => this.now(timeoutMs, this.#watcher));
	/** As `now`, for any number of callers at the cost of one. Its revision is never 0. */
	readonly present = shared(async () => {
		await this.leaveFirstRevision();
		return this.now(undefined, this.#watcher);
	});
	/** The answer with the highest revision so far. */
	latest: Origin = { member: 0, revision: 1, term: 0 };
	isClosed = false;
	readonly #writers: Writers;
	readonly #cluster: ClientOptions;
	/** The members that the leader named last, so that the gateway can ask them while there is none. */
	#ids: ReadonlySet<number>;
	/** The members that had no vote then. */
	learnerIds: readonly number[] = [];
	/** True if the gateway has a client key. */
	readonly #isUser: boolean;
	/** True once the cluster has a revision above 0. */
	#isWritten: boolean;
	#firstWrite: Promise<Answer> | undefined;
	/** The cluster's id as a decimal number of 64 bits. */
	readonly clusterId: string;
	/** The same as people see it. */
	readonly clusterName: string;

	private constructor(client: BalsaClient, watcher: BalsaClient, cluster: ClientOptions) {
		this.client = client;
		this.#watcher = watcher;
		this.#isUser = (cluster.key?.user ?? 0) > 0;
		// The rights of a client's key are in the store.
		this.#isWritten = this.#isUser;
		this.feeds = new Feeds(watcher, this.#isUser);
		this.lines = new Lines(client, this.feeds);
		this.#writers = new Writers(() => ({ ...cluster, members: client.connection.endpoints }));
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
		this.isClosed = true;
		this.client.destroy();
		this.feeds.close();
	}

	/** @param shown the revision that the caller gets, by default that of the answer. For 0, it gets the latest one */
	header(origin: Origin, shown = origin.revision): object {
		const { member, term } = this.#note(origin);
		return { cluster_id: this.clusterId, member_id: member, revision: shown || this.latest.revision, raft_term: term };
	}

	#note<Found extends Origin>(found: Found): Found {
		const { member, revision, term } = found;
		if (revision >= this.latest.revision) this.latest = { member, revision, term };
		return found;
	}

	/** Asks for the latest revision. @throws Failure if the cluster does not answer */
	async now(timeoutMs?: number, client = this.client): Promise<Answer> {
		if (this.isClosed) throw etcdFailure(status.UNAVAILABLE, "server stopped");
		// This read names no key, so a key with a prefix may make it too. No lease has the id.
		const answer = await client.timeToLive(U48_MAX, timeoutMs);
		return this.#note(answer.reason === LEASE_NOT_FOUND ? answer : check(answer));
	}

	/** Asks each member for its status, whether the cluster has a leader or not. */
	async statuses(timeoutMs: number): Promise<readonly Asked[]> {
		const ids = await this.memberIds(timeoutMs);
		const ask = async (id: number) => ({ id, status: (await this.client.status(id, timeoutMs)).status });
		const asked = await Promise.all(ids.map(ask));
		const isComplete = !this.#isUser || asked.every(({ status }) => status !== undefined);
		return isComplete ? asked : (await this.withPeers(asked, timeoutMs)).members;
	}

	/** Asks the leader among some members for its peers, and fills in the witnesses, which do not answer a client key. */
	async withPeers<One extends Asked>(asked: readonly One[], timeoutMs: number) {
		const leaders = asked.flatMap(({ status }) => (status?.["role"] === LEADER ? [status] : []));
		const leader: Status | undefined = leaders.sort((one, other) => other["term"] - one["term"])[0];
		const peers = leader === undefined ? [] : (await this.client.peers(leader["id"], timeoutMs)).peers;
		const filled = (one: One): One => ({ ...one, status: one.status ?? witnessStatus(one.id, leader, peers) });
		return { leader, peers, members: this.#isUser ? asked.map(filled) : asked };
	}

	/** Asks a new node. @param node as members reach it; this machine reaches an emulated board elsewhere */
	statusAt(node: Endpoint, timeoutMs: number): Promise<StatusAnswer> {
		return statusAt(this.#cluster, this.#cluster.locate?.(node.id) ?? node, timeoutMs);
	}

	/** The members that the leader named last. */
	get knownIds(): number[] {
		return [...this.#ids];
	}

	/** @returns the members that the leader names, or that it named last. `client` can ask each of them */
	async memberIds(timeoutMs: number): Promise<number[]> {
		const answer = await this.client.members(Math.min(MEMBERS_MS, timeoutMs));
		const rows = answer.membership?.rows;
		if (rows !== undefined) {
			this.#ids = new Set(rows.map(({ id }) => id));
			const voters = rows.filter(({ outgoingRole, role }) => isVoting(role) || isVoting(outgoingRole));
			this.learnerIds = this.knownIds.filter((id) => voters.every((voter) => voter.id !== id));
		}
		this.client.connection.introduce(answer);
		return this.knownIds;
	}

	/** Makes sure that no answer has revision 0, and no later write revision 1 (first-revision.ts). */
	async leaveFirstRevision(timeoutMs?: number): Promise<void> {
		if (this.#isWritten) return;
		const { revision } = await this.now(timeoutMs);
		if (revision === 0)
			this.#firstWrite ??= this.write(writeFirstRevisions).catch((error) => {
				this.#firstWrite = undefined;
				throw error;
			});
		if (this.#firstWrite !== undefined) this.#note(await this.#firstWrite);
		this.#isWritten = true;
	}
}
