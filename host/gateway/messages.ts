/** The requests of etcd's API as they arrive: without a field, its default. */

/** Keys of a range as etcd has them: an empty end means the one key, and a single zero byte means no end. */
export interface KeysRequest {
	readonly key: Buffer;
	readonly range_end: Buffer;
}

export interface RangeRequest extends KeysRequest {
	readonly limit: number;
	readonly revision: number;
	readonly sort_order: "NONE" | "ASCEND" | "DESCEND";
	readonly sort_target: "KEY" | "VERSION" | "CREATE" | "MOD" | "VALUE";
	readonly serializable: boolean;
	readonly keys_only: boolean;
	readonly count_only: boolean;
	readonly min_mod_revision: number;
	readonly max_mod_revision: number;
	readonly min_create_revision: number;
	readonly max_create_revision: number;
}

export interface PutRequest {
	readonly key: Buffer;
	readonly value: Buffer;
	readonly lease: number;
	readonly prev_kv: boolean;
	readonly ignore_value: boolean;
	readonly ignore_lease: boolean;
}

export interface DeleteRequest extends KeysRequest {
	readonly prev_kv: boolean;
}

export interface CompareRequest extends KeysRequest {
	readonly result: "EQUAL" | "GREATER" | "LESS" | "NOT_EQUAL";
	readonly target: "VERSION" | "CREATE" | "MOD" | "VALUE" | "LEASE";
	readonly version?: number;
	readonly create_revision?: number;
	readonly mod_revision?: number;
	readonly value?: Buffer;
	readonly lease?: number;
}

export interface OperationRequest {
	readonly request_range?: RangeRequest;
	readonly request_put?: PutRequest;
	readonly request_delete_range?: DeleteRequest;
	readonly request_txn?: TransactionRequest;
}

export interface TransactionRequest {
	readonly compare: readonly CompareRequest[];
	readonly success: readonly OperationRequest[];
	readonly failure: readonly OperationRequest[];
}

export interface WatchCreateRequest extends KeysRequest {
	readonly start_revision: number;
	readonly progress_notify: boolean;
	readonly fragment: boolean;
	readonly filters: readonly ("NOPUT" | "NODELETE")[];
	readonly prev_kv: boolean;
	readonly watch_id: number;
}

export interface WatchRequest {
	readonly create_request?: WatchCreateRequest;
	readonly cancel_request?: { readonly watch_id: number };
	readonly progress_request?: object;
}
