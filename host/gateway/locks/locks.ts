/** etcd's Lock service. */
import type { UntypedServiceImplementation } from "@grpc/grpc-js";
import { nextKey } from "../../../platform/node/client/data.ts";
import type { Backend } from "../backend.ts";
import { unary } from "../calls.ts";
import { check } from "../failure.ts";
import { requireKey } from "../kv/reads.ts";
import { endOwnLease, OWN_LEASE_SECONDS, stand } from "./line.ts";

interface LockRequest {
	readonly name: Buffer;
	readonly lease: number;
}

export function lockService(backend: Backend): UntypedServiceImplementation {
	/** By the key of a lock: the lease that this gateway has granted for it. */
	const ownLeases = new Map<string, number>();
	return {
		Lock: unary<LockRequest>(async ({ lease, name }, _timeoutMs, ended) => {
			const { key, lease: held } = await stand(backend, name, lease, Buffer.alloc(0), ended);
			if (lease === 0) {
				ownLeases.set(key.join(), held);
				setTimeout(() => ownLeases.delete(key.join()), OWN_LEASE_SECONDS * 1000).unref();
			}
			return { header: backend.header(await backend.present()), key };
		}),
		Unlock: unary<{ readonly key: Buffer }>(async ({ key }, timeoutMs) => {
			requireKey(key);
			const answer = await backend.write((client) => client.deleteRange(key, nextKey(key), timeoutMs));
			const header = backend.header(check(answer));
			const own = ownLeases.get(key.join());
			if (own !== undefined) await endOwnLease(backend, own);
			return { header };
		}),
	};
}
