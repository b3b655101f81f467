import assert from "node:assert/strict";
import { EXCLUDING, waiterKey } from "../../../core/client/keys.ts";
import { GRANT, PUT_LEASED } from "../../../core/command.ts";
import { PROFILE_A } from "../../../core/limits.ts";
import { spareKeys } from "../../../core/store/capacity.ts";
import { returningWaiters } from "../../../core/store/headroom.ts";
import { encode, Machine, onFlash } from "./machine.ts";

const MEMBERS = 3;

for (const [engine, limits] of Object.entries({ "in RAM": PROFILE_A, "on flash": onFlash(PROFILE_A) }))
	describe(`the room of departed waiters, with the keys ${engine}`, () => {
		it("is at most one key for each waiter that stays, or as much as the spare room", () => {
			const machine = new Machine(limits);
			const { session } = machine.register(1, 2);
			let sequence = 0;
			machine.apply(encode({ operation: GRANT, session, sequence: ++sequence, number: 60 }));
			const lease = machine.store.appliedIndex;
			const waiters = Array.from({ length: 60 }, (_, at) => waiterKey(`lock${at}`, EXCLUDING, lease));
			for (const key of waiters)
				machine.apply(encode({ operation: PUT_LEASED, session, sequence: ++sequence, number: lease }, key));
			const leave = (count: number) => {
				for (const key of waiters.splice(0, count)) machine.delete(session, ++sequence, key);
				return returningWaiters(machine.store.keys, MEMBERS);
			};
			assert.deepEqual([leave(25), leave(15), leave(20)], [25, 20, spareKeys(limits.keys)]);
		});
	});
