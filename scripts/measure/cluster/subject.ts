/** A running cluster, as the benchmark's clients see it. */

/** One session or connection. A call that is not done throws. */
export interface Caller {
	put(key: string, value: string): Promise<void>;
	/** A linearizable read. */
	get(key: string): Promise<void>;
	close(): Promise<void>;
}

export interface Subject {
	readonly name: string;
	open(): Promise<Caller>;
	/** Lets the leader serve reads under a lease from now on. etcd has no such reads. */
	useLeases?(): Promise<void>;
	stop(): Promise<void>;
}
