/** etcd's Lock service. */
import type { UntypedServiceImplementation } from "@grpc/grpc-js";
import { nextKey } from "../../../platform/node/client/data";
import type { Backend } from "../backend";
import { unary } from "../calls";
import { check } from "../failure";
import { requireKey } from "../kv/reads";
import { stand } from "./line";

interface LockRequest {
	readonly name: Buffer;
	readonly lease: number;
}

export function lockService(backend: Backend): UntypedServiceImplementation {
	return {
		Lock: unary<LockRequest>(async ({ lease, name }, _timeoutMs, ended) => {
			const { key } = await stand(backend, name, lease, Buffer.alloc(0), ended);
			return { header: backend.header(await backend.present()), key };
		}),
		Unlock: unary<{ readonly key: Buffer }>(async ({ key }, timeoutMs) => {
			requireKey(key);
			const answer = await backend.write((client) => client.deleteRange(key, nextKey(key), timeoutMs));
			return { header: backend.header(check(answer)) };
		}),
	};
}
