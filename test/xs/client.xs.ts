/** The client inside XS: the same bytes as on V8, and no allocation in steady state. */

import { Optimistic, SERIALIZABLE } from "../../core/client/optimistic.ts";
import { deleteRange, transact } from "../../core/client/store-calls.ts";
import { TransactionBuilder } from "../../core/client/transaction-builder.ts";
import { DONE } from "../../core/reasons.ts";
import { STEPS, STORM_ANSWERS, STORM_DIGEST, Storm } from "../core/client/storm.ts";
import { allocatedBy } from "./allocation.ts";
import { describe, equal, it } from "./harness.ts";

const STEADY_STEPS = 1000;

const KEYS = Uint8Array.of(1, 2, 3, 4);

/** Writes a transaction that depends on a key and a range, and begins calls until the client refuses them. */
function transactOnce({ client }: Storm, optimistic: Optimistic, builder: TransactionBuilder, revision: number): void {
	optimistic.begin(SERIALIZABLE, revision);
	optimistic.read(revision, KEYS, 0, 1);
	optimistic.readRange(2, KEYS, 1, 1, KEYS, 3, 1);
	optimistic.write(revision, KEYS, 0, 1);
	equal(builder.put(0, KEYS, 0, 1, KEYS, 1, 3), DONE);
	builder.otherwise();
	equal(builder.delete(KEYS, 1, 1, KEYS, 3, 1), DONE);
	transact(client, revision, builder);
	deleteRange(client, revision, KEYS, 1, 1, KEYS, 3, 1);
}

describe("client inside XS", () => {
	it("sends and answers in a storm exactly as on V8", () => {
		const storm = new Storm();
		storm.run(STEPS);
		equal(storm.answers, STORM_ANSWERS);
		equal(storm.digest, STORM_DIGEST);
	});

	it("allocates nothing for calls, retries and answers", () => {
		const storm = new Storm();
		storm.run(STEPS);
		const allocated = allocatedBy(() => storm.run(STEADY_STEPS));
		equal(allocated, 0);
	});

	it("allocates nothing for transactions and deletions of ranges", () => {
		const storm = new Storm();
		const builder = new TransactionBuilder(300);
		const optimistic = new Optimistic(builder);
		transactOnce(storm, optimistic, builder, 1);
		storm.run(STEPS);
		const allocated = allocatedBy(() => {
			for (let revision = 2; revision < 100; revision++) {
				transactOnce(storm, optimistic, builder, revision);
				storm.run(10);
			}
		});
		equal(allocated, 0);
	});
});
