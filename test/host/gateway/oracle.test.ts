import assert from "node:assert/strict";
import { EtcdProgram } from "../../../scripts/harness/etcd-program.ts";
import { compareGateway } from "../../../scripts/verify/oracle/gateway/compare.ts";
import { describeEtcdctl, ETCD } from "./etcdctl.ts";

const CALLS = 600;

describeEtcdctl("the oracle", () => {
	it(`finds the same answers at the gateway as at etcd in ${CALLS} random calls`, async () => {
		const etcd = await EtcdProgram.start(ETCD as string);
		try {
			const { endings } = await compareGateway(etcd.address, CALLS, 1, () => {});
			const kinds = [
				"KV.Txn done",
				"KV.Txn else",
				"KV.Txn at the same time as others",
				"Watch.events",
				"Watch.resumed",
			];
			for (const kind of kinds) assert.ok(endings[kind] > 0, kind);
		} finally {
			await etcd.end();
		}
	});
});
