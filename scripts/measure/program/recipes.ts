/** The rows for "balsa/recipes". */
import type { Cluster } from "../../../application/cluster.ts";
import {
	add,
	ageOf,
	alarm,
	type FairShare,
	fairShare,
	faultContact,
	lastKnown,
	onPress,
	outputRecord,
	problems,
	pulseCounter,
	Queue,
	share,
	timeOfDay,
	update,
} from "../../../application/recipes/all.ts";
import { PRESS } from "../../../application/recipes/press.ts";
import { KEY, TEXTS } from "./inputs.ts";
import { type Meter, sleep } from "./meter.ts";

const OFTEN = { calls: 10 };
const ONCE = { rounds: 1 };

async function withText(meter: Meter, cluster: Cluster, input: string, key: string, value: string): Promise<void> {
	const queue = new Queue(cluster, "jobs");
	const known = lastKnown(cluster, key[0]);
	await meter.row(`update, ${input}`, (round) => update(cluster, key, () => round + value.slice(1)));
	await meter.row(`lastKnown.get, ${input}`, () => known.get(key), OFTEN);
	known.close();
	await meter.row(`push, ${input}`, () => queue.push(value));
	await meter.row(`take and finish, ${input}`, () => queue.take().then((item) => item.finish()));
	await meter.row(`alarm, ${input}`, (round) => alarm(cluster, key, round + value));
	alarm(cluster, key, undefined);
}

async function shares(meter: Meter, cluster: Cluster): Promise<void> {
	const amounts = { total: 32, amount: 16, onStop() {} };
	await meter.row("share", () => new Promise((onStart) => share(cluster, "fuse", { ...amounts, onStart })), ONCE);
	const begin = (resolve: (amount: number) => void) => {
		const onAmount = (amount: number) => (amount > 0 ? resolve(amount) : sleep(0).then(() => mine.confirm(0)));
		const mine: FairShare = fairShare(cluster, "mains", { total: 32, onAmount });
	};
	await meter.row("fairShare", () => new Promise(begin), ONCE);
}

export async function recipes(meter: Meter, cluster: Cluster): Promise<void> {
	for (const [input, key, value] of TEXTS) await withText(meter, cluster, input, key, value);
	await meter.row("add", () => add(cluster, "visitors"));
	const litres = pulseCounter(cluster, "litres");
	await meter.row("pulseCounter.add", () => litres.add(), OFTEN);
	await meter.row("pulseCounter.flush", () => litres.flush(), { prepare: () => litres.add() });
	await meter.row("ageOf", () => ageOf(cluster, KEY), OFTEN);
	const clock = timeOfDay(cluster, { zone: "CET-1CEST,M3.5.0,M10.5.0/3" });
	await meter.row("timeOfDay.set", () => clock.set(1_800_000_000_000), ONCE);
	await meter.row("timeOfDay.now", () => clock.now(), OFTEN);
	await meter.row("problems", () => new Promise((resolve) => problems(cluster, resolve)), ONCE);
	await meter.row("faultContact", () => faultContact(cluster, 5), ONCE);
	await shares(meter, cluster);
}

export async function fullQueue(meter: Meter, cluster: Cluster): Promise<void> {
	const queue = new Queue(cluster, "jobs", { capacity: 116 });
	for (let at = 0; at < 113; at++) await queue.push("bed 3");
	await meter.row("push, 116 items", () => queue.push("bed 3"));
	await meter.row("take and release, 116 items", () => queue.take().then((item) => item.release()));
	await meter.row("retry, 116 items", () => queue.retry());
	await meter.row(
		"work, 116 items",
		() => new Promise((resolve) => queue.work((item) => item.finish().then(resolve))),
		ONCE,
	);
}

export async function outputs(meter: Meter, cluster: Cluster): Promise<void> {
	const record = outputRecord(cluster, "pump/record");
	const job = cluster.lead("pump");
	const [plain, recorded] = [job.output(5), job.output(4, { record })];
	await sleep(3000);
	await meter.row("output.write", (round) => plain.write(round !== 1));
	for (const state of ["on", "off"]) {
		const second = () => Promise.all([recorded.write(state === "on"), sleep(1000)]);
		await meter.row(`output with a record, the second in which it goes ${state}`, second, ONCE);
		if (record.state !== state) throw new Error(`the output is ${record.state}`);
	}
	await meter.row("outputRecord.hours", () => record.hours, OFTEN);
	let act = () => {};
	onPress(cluster, "reset", () => act());
	await sleep(3000);
	const acted = () => new Promise<void>((resolve) => (act = resolve));
	await meter.row("onPress, with the put", () => Promise.all([acted(), cluster.put("reset", PRESS)]));
}
