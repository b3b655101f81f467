/** A client asks a lone member for each operation, in memory. Time stands still, so each byte is the same in each run. */
import assert from "node:assert/strict";
import { jobReport } from "../../../application/member/job-report.ts";
import { writeIntegers } from "../../../core/bytes.ts";
import { change, members, membersOfAny } from "../../../core/client/administration.ts";
import { Client } from "../../../core/client/client.ts";
import { keepAlive, leases, timeToLive } from "../../../core/client/leases.ts";
import { BOARD_CLIENT_LIMITS } from "../../../core/client/limits.ts";
import * as node from "../../../core/client/node-calls.ts";
import { compact, deleteRange, grant, revoke, transact } from "../../../core/client/store-calls.ts";
import { TransactionBuilder } from "../../../core/client/transaction-builder.ts";
import { Watch } from "../../../core/client/watch.ts";
import { COMMANDS } from "../../../core/command.ts";
import { Configuration, ROLE_LEARNER, ROLE_VOTER } from "../../../core/configuration.ts";
import { PROFILE_M } from "../../../core/limits.ts";
import { EQUAL, LESS, TARGET_VALUE, TARGET_VERSION } from "../../../core/program.ts";
import { LEADER } from "../../../core/raft/data/role.ts";
import { COUNT_ONLY, KEYS_ONLY } from "../../../core/range-flags.ts";
import { DONE, FORBIDDEN, reasonName } from "../../../core/reasons.ts";
import { Replica } from "../../../core/replica/replica.ts";
import { encodeReport } from "../../../core/text/problem-report.ts";
import { WITH_BEFORE } from "../../../core/watch-flags.ts";
import * as wire from "../../../core/wire/client-messages.ts";
import { ConfigurationCodec } from "../../../core/wire/configuration.ts";
import { CLIENT_ID, RECEIVER_AT } from "../../../core/wire/frame.ts";
import {
	PROGRAM_ENDED,
	RECORD_JOBS,
	RECORD_PROBLEMS,
	RECORD_PROGRAM,
	RING_WRITES,
} from "../../../core/wire/records.ts";
import * as time from "../../../core/wire/time.ts";
import { checkedLine } from "../../../firmware/board/serial/checked-line.ts";
import { formattedImage, ImageFlash } from "../../../platform/node/member/image.ts";
import { PROFILES } from "../../../platform/node/member/profile.ts";
import { Driver } from "../../core/secure/sealed-ends.ts";
import { argumentsOf, LATER, ruleOf, sampleOf } from "../../core/store/command-samples.ts";

const IDENTITY = { clusterHigh: 0x01234567, clusterLow: 0x89abcdef, id: 1, incarnation: 1 };
const ADDRESS = 0x0a4d0001;
const [A, B, Z] = ["a", "b", "z"].map((text) => Buffer.from(text));
/** The index of the entry that grants it. */
const LEASE = 6;

/** The level of the configurations in the recorded lines. */
export const RECORDED_LEVEL = 1;

function configuration(priority = 0): Configuration {
	const lone = new Configuration(PROFILE_M.members);
	lone.level = RECORDED_LEVEL;
	lone.add(1, 1, ROLE_VOTER, ADDRESS, 4000, 0, priority);
	return lone;
}

function changePriority(client: Client): number {
	const bytes = new Uint8Array(100);
	return change(client, 1, bytes, 0, new ConfigurationCodec().write(bytes, 0, bytes.length, configuration(2)));
}

function transaction(client: Client): number {
	const builder = new TransactionBuilder(100);
	builder.compare(TARGET_VALUE, EQUAL, 0, A, 0, 1, A, 0, 0, Z, 0, 1);
	builder.compare(TARGET_VERSION, LESS, 9, A, 0, 1, Z, 0, 1);
	builder.put(LEASE, Z, 0, 1, A, 0, 1);
	builder.otherwise();
	builder.delete(A, 0, 1, Z, 0, 1);
	return transact(client, 1, builder);
}

function askTime(client: Client, offer = new Uint8Array(0)): number {
	return client.ask(1, client.question(wire.OPERATION_TIME).withFirst(offer, 0, offer.length));
}

function offerTime(client: Client, { member }: Replica): number {
	const [row, bytes] = [new Float64Array(time.TIME_COLUMNS), new Uint8Array(40)];
	row[time.TIME_TERM] = member?.raft.term ?? 0;
	row[time.TIME_CLOCK_MS] = member?.raft.nowMs ?? 0;
	row[time.TIME_STAMP_MS] = Date.UTC(2026, 0, 1);
	row[time.TIME_AGE_MS] = 250;
	const length = writeIntegers(bytes, 0, bytes.length, new DataView(row.buffer), 0, row.length);
	return askTime(client, bytes.slice(0, length));
}

/** Renews the cluster's only lease, as the program of member 1 does. */
function renew(flags: number): Step[1] {
	return (client, { member }) => {
		const question = client
			.question(wire.OPERATION_KEEP_ALIVE)
			.at(Math.max(...(member?.store.leases.ids ?? [])), flags);
		return client.ask(1, Object.assign(question, { limit: 1 }));
	};
}

type Step = readonly [name: string, call: (client: Client, replica: Replica) => unknown];

/** Each step depends on those before it. So a new one comes at the end of this list. */
const STEPS: readonly Step[] = [
	["register", (client) => client.register(1)],
	["put", (client) => client.put(1, A, 0, 1, B, 0, 1)],
	["compare-and-put", (client) => client.compareAndPut(1, 1, A, 0, 1, Z, 0, 1)],
	["compare-and-put in conflict", (client) => client.compareAndPut(1, 1, A, 0, 1, Z, 0, 1)],
	["grant", (client) => grant(client, 1, 600)],
	["put-leased", (client) => client.put(1, B, 0, 1, A, 0, 1, LEASE)],
	["transaction", transaction],
	["get", (client) => client.get(1, B, 0, 1)],
	["get at a revision", (client) => client.get(1, A, 0, 1, 1)],
	["range", (client) => client.range(1, 2, A, 0, 1, Z, 0, 0)],
	["range of keys", (client) => client.range(1, 0, A, 0, 1, Z, 0, 1, 3, KEYS_ONLY)],
	["count", (client) => client.range(1, 0, A, 0, 1, Z, 0, 1, 0, COUNT_ONLY)],
	["follower get", (client) => node.getFrom(client, 1, 1, node.LINEARIZABLE, 2, A, 0, 1)],
	["follower range", (client) => node.rangeFrom(client, 1, 1, node.LINEARIZABLE, 2, 1, A, 0, 1, Z, 0, 1)],
	["local get", (client) => node.getFrom(client, 1, 1, node.LOCAL, 2, A, 0, 1)],
	["local range", (client) => node.rangeFrom(client, 1, 1, node.LOCAL, 2, 1, A, 0, 1, Z, 0, 1)],
	["keep-alive", (client) => keepAlive(client, 1, LEASE)],
	["lease", (client) => timeToLive(client, 1, LEASE, A, 0, 1)],
	["leases", (client) => leases(client, 1, 0)],
	["delete", (client) => client.delete(1, Z, 0, 1)],
	["watch", (client) => new Watch(client, 1, A, new Uint8Array(1), 1, WITH_BEFORE).turn()],
	["revoke", (client) => revoke(client, 1, LEASE)],
	["delete-range", (client) => deleteRange(client, 1, A, 0, 1, Z, 0, 1)],
	["compact", (client) => compact(client, 1, 3)],
	["get of a compacted revision", (client) => client.get(1, A, 0, 1, 1)],
	["members", (client) => members(client, 1)],
	["members of any node", (client) => membersOfAny(client, 1)],
	["change", changePriority],
	["transfer", (client) => node.transfer(client, 1, 9)],
	["drain", (client) => node.drain(client, 1, 1, 2)],
	["keys", (client) => node.changeKeys(client, 1, 1, wire.KEYS_USE, Uint8Array.of(2))],
	["update", (client) => node.update(client, 1, 1, wire.UPDATE_WRITE, Uint8Array.of(7, 0), A)],
	["status", (client) => client.status(1, 1)],
	["peers", (client) => node.peers(client, 1, 1)],
	["metrics", (client) => node.askNode(client, 1, 1, wire.OPERATION_METRICS, 0)],
	["records", (client) => node.askNode(client, 1, 1, wire.OPERATION_RECORDS, 256 * RING_WRITES)],
	["two writes at once", (client) => [A, B].map((key, call) => client.put(call, key, 0, 1, Z, 0, 1))],
	["close", (client) => client.close(1)],
];

/** The member has a learner, which has moved, and a program that has failed. */
const AT_LEVEL_4: readonly Step[] = [
	["offer of a session after a move", (client) => client.put(1, A, 0, 1, B, 0, 1)],
	["put that opens the session", () => {}],
	["grant of three seconds", (client) => grant(client, 1, 3)],
	["keep-alive of a holder", renew(wire.KEEP_ALIVE_HOLDER)],
	["exact keep-alive", renew(wire.KEEP_ALIVE_EXACT)],
	["unknown time", (client) => askTime(client)],
	["offer of a time", offerTime],
	["time", (client) => askTime(client)],
	["addresses", (client) => node.askNode(client, 1, 1, wire.OPERATION_PEERS, wire.PEERS_ADDRESSES)],
	["failure of the program", (client) => node.askNode(client, 1, 1, wire.OPERATION_RECORDS, RECORD_PROGRAM)],
];

const REPORT = encodeReport(
	[
		{ code: "ALARM", name: "küche", text: "41 °C" },
		{ code: "JOB_FAILS", name: "b", text: "" },
	],
	100,
);
const JOBS = [
	{ name: A, key: Buffer.from("a/w000000000006"), options: {}, startedMs: 100 },
	{ name: B, key: B, options: {}, startedMs: 0, failure: { error: new Error("né"), atMs: 200 } },
];

/** The member's program has that report, and these jobs. */
const AT_LEVEL_5: readonly Step[] = [
	[
		"report of problems",
		(client) => client.ask(1, client.question(wire.OPERATION_PROBLEMS, 1).withFirst(REPORT, 0, REPORT.length)),
	],
	["problems of the program", (client) => node.askNode(client, 1, 1, wire.OPERATION_RECORDS, RECORD_PROBLEMS)],
	["jobs of the program", (client) => node.askNode(client, 1, 1, wire.OPERATION_RECORDS, RECORD_JOBS)],
];

/** test/stored has a real order, and what a board does with it. */
const AT_LEVEL_6: readonly Step[] = [
	["networks", (client) => client.ask(1, client.question(wire.OPERATION_WIFI), 0)],
	["order of a network", (client) => client.ask(1, client.question(wire.OPERATION_WIFI).withFirst(A, 0, 1), 0)],
];

const GOSSIP = Buffer.from("+1 ALARM küche\n");

function reportAs(incarnation: number, operation: number, report: Uint8Array): Step[1] {
	return (client) => {
		const question = client.question(operation, 1).withFirst(report, 0, report.length);
		return client.ask(1, question.withSecond(Uint8Array.of(0, incarnation), 0, 2));
	};
}

const AT_LEVEL_7: readonly Step[] = [
	["gossip", (client) => client.ask(1, client.question(wire.OPERATION_GOSSIP, 1).withFirst(GOSSIP, 0, GOSSIP.length))],
	["problems after gossip", (client) => client.ask(1, client.question(wire.OPERATION_PROBLEMS, 1))],
	["problems of an incarnation", reportAs(1, wire.OPERATION_PROBLEMS, REPORT)],
	["gossip of an incarnation", reportAs(1, wire.OPERATION_GOSSIP, GOSSIP)],
	["problems of another incarnation", reportAs(2, wire.OPERATION_PROBLEMS, REPORT)],
];

/** The refusal says that the leader has accepted no copy of the write. */
const DENIED: readonly Step[] = [
	["register before a denial", (client) => client.register(1)],
	[
		"denied put",
		(client, { member }) => {
			member!.store.check = () => FORBIDDEN;
			client.put(1, A, 0, 1, B, 0, 1);
		},
	],
];

/** The other answers about a node grow at their end, and count what the build has done. */
const FIXED_STATUSES = ["addresses", "failure of the program", "problems of the program", "jobs of the program"];

function electedMember(network: Driver, level: number, first = configuration()): Replica {
	let nowMs = 0;
	first.level = level;
	const flash = new ImageFlash(formattedImage(IDENTITY, first, PROFILE_M, PROFILES[0].partitionBytes));
	const ports = { network, flash, clock: { milliseconds: () => nowMs }, entropy: { random32: () => 5 } };
	const replica = new Replica({ ...ports, trace: { event() {} }, gauges: { gauge: () => 0 } }, PROFILE_M);
	for (; replica.member?.raft.role !== LEADER; nowMs += 100) replica.turn();
	settle(replica);
	return replica;
}

function settle(replica: Replica): void {
	for (let turn = 0; turn < 20; turn++) replica.turn();
}

/** @returns the datagrams of a step, and what the client has read */
function exchange(name: string, client: Client, replica: Replica, network: Driver): string[] {
	const lines: string[] = [];
	const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString("hex");
	while (client.nextDatagram()) {
		const request = client.datagram.slice(0, client.datagramLength);
		lines.push(`client ${hex(request)}`);
		network.arrive(ADDRESS + 100, request);
	}
	settle(replica);
	for (const { bytes } of network.sent.splice(0)) {
		if (bytes[RECEIVER_AT] !== CLIENT_ID) continue;
		if (bytes[11] !== wire.STATUS_RESPONSE || FIXED_STATUSES.includes(name)) lines.push(`member ${hex(bytes)}`);
		client.receive(bytes, bytes.length);
		const call = client.nextAnswer();
		assert.ok(call !== null || client.attempts.session.offer !== 0, `the client does not accept ${hex(bytes)}`);
		lines.push(`reads ${call === null ? "an offer" : reasonName(call.reason)}`);
	}
	return lines;
}

function linesWith(replica: Replica, network: Driver, steps: readonly Step[]): string[] {
	const limits = { ...BOARD_CLIENT_LIMITS, window: 4 };
	const client = new Client(limits, IDENTITY.clusterHigh, IDENTITY.clusterLow, 0xfeedface, 0x0badcafe, 1);
	client.members.set(1, ADDRESS, 4000);
	return steps.flatMap(([name, call]) => {
		call(client, replica);
		return exchange(name, client, replica, network).map((line) => `${name}: ${line}`);
	});
}

function linesAt(level: number, steps: readonly Step[]): string[] {
	const network = new Driver();
	return linesWith(electedMember(network, level), network, steps);
}

function linesAtLevel4(): string[] {
	const [network, first] = [new Driver(), configuration()];
	first.add(2, 1, ROLE_LEARNER, ADDRESS + 1, 4000);
	const replica = electedMember(network, 4, first);
	replica.member?.addresses.learn(1, ADDRESS + 7, 4001);
	Object.assign(replica.status.ports, { program: { failure: { kind: PROGRAM_ENDED, error: "Error: né", atMs: 0 } } });
	return linesWith(replica, network, AT_LEVEL_4);
}

function linesAtLevel5(): string[] {
	const network = new Driver();
	const replica = electedMember(network, 5);
	const jobs = { holdsJob: false, jobReport: () => jobReport(JOBS, 1000), problemReport: () => REPORT };
	Object.assign(replica.status.ports, { jobs });
	return linesWith(replica, network, AT_LEVEL_5);
}

function linesAtLevel6(): string[] {
	const network = new Driver();
	const replica = electedMember(network, 6);
	const names = Buffer.from(checkedLine(["barn", "the café"]));
	replica.member!.requests.wifi = { followOrder: () => DONE, listNetworks: () => names };
	return linesWith(replica, network, AT_LEVEL_6);
}

/** A command of a later level has a conversation of its own, in which the client sends the example of its sample. */
function laterLines(operation: number): string[] {
	const { key, number, value } = argumentsOf(sampleOf(operation).example);
	const [first, second] = [key, value].map((text) => Buffer.from(text, "latin1"));
	const send = (client: Client) =>
		client.write(1, operation, Math.max(number, 0), first, 0, first.length, second, 0, second.length);
	return linesAt(COMMANDS[operation].level, [
		[`register before ${ruleOf(operation)}`, (client) => client.register(1)],
		[ruleOf(operation), send],
	]);
}

export function conversationLines(): string[] {
	return [
		...linesAt(1, STEPS),
		...LATER.flatMap(laterLines),
		...linesAtLevel4(),
		...linesAtLevel5(),
		...linesAtLevel6(),
		...linesAt(7, AT_LEVEL_7),
		...linesAt(1, DENIED),
	];
}
