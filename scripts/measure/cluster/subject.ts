/** A running cluster, as the benchmark's clients see it. */

/** One session or connection. A call that is not done throws. */
export interface Caller {
	put(key: string, value: string, timeoutMs?: number): Promise<void>;
	/** A linearizable read. */
	get(key: string): Promise<void>;
	close(): Promise<void>;
}

export interface Subject {
	readonly name: string;
	open(): Promise<Caller>;
	/** Lets the leader serve reads under a lease from now on. etcd has no such reads. */
	useLeases?(): Promise<void>;
	/** Kills the leader without a warning. @returns a caller that was opened before, and can reach the next leader */
	killLeader(): Promise<Caller>;
	stop(): Promise<void>;
}

export interface Watched extends Subject {
	/** Resolves when the watch has begun. Its `next` resolves with the next event. */
	watchAtFollower(key: string): Promise<{ next(): Promise<unknown>; close(): void }>;
}
