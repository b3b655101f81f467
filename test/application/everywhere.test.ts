/** The common cases on boards. test/host/connect/everywhere.test.ts runs them with `connect()`. */
import { runEverywhere, type Site } from "./everywhere.ts";
import { ClientStation, Plant } from "./plant.ts";

async function run(isClient: boolean, test: (site: Site) => Promise<void>): Promise<void> {
	const plant = new Plant(3, { hasKey: isClient });
	const [leader, follower] = await plant.elect();
	const own = isClient ? new ClientStation(plant, 101) : follower;
	const inOutage = (act: () => Promise<void>) => {
		plant.isolate(own);
		return act().finally(() => plant.heal());
	};
	const sleep = (milliseconds: number) => plant.sleep(milliseconds);
	await plant.wait(test({ own: own.cluster, other: leader.cluster, lines: own.lines, sleep, inOutage }));
}

describe("the Cluster of a member", () => runEverywhere((test) => run(false, test)));

describe("the Cluster of a client board", () => {
	const NO_LEASE = "a board that sleeps cannot renew a lease";
	runEverywhere((test) => run(true, test), {
		"lists and watches all keys of the program, and none of Balsa": "its firmware has no view of the store",
		"gets a job after its holder, and loses it with its key": NO_LEASE,
		"lowers its share without losing it": NO_LEASE,
		"keeps an ephemeral key until it is closed": NO_LEASE,
		"takes and finishes items, and claims none for a wait that has ended": NO_LEASE,
		"works, sets a bad item aside, and retries it": NO_LEASE,
		"finishes its item and writes its pulses after `close`": NO_LEASE,
		"has the last known value": "it has no snapshot on its flash",
	});
});
