/** Nodes with an application each, on the smallest host that there can be. A test reaches every node and every datagram. */
import assert from "node:assert/strict";
import type { Host } from "../../application/access/host.ts";
import { Cluster } from "../../application/cluster.ts";
import { RemoteLink } from "../../application/remote/link.ts";
import { Runtime } from "../../application/runtime/runtime.ts";
import type { Call } from "../../core/client/call.ts";
import { Configuration, ROLE_VOTER } from "../../core/configuration.ts";
import type { MachineDescription } from "../../core/define-machine.ts";
import { SECRET_BYTES } from "../../core/journal/secret.ts";
import { HIGHEST_LEVEL } from "../../core/level.ts";
import { type Limits, PROFILE_A } from "../../core/limits.ts";
import type { Network } from "../../core/ports.ts";
import { LEADER } from "../../core/raft/data/role.ts";
import { SESSION_LIMIT } from "../../core/reasons.ts";
import { formatNode, joiningConfiguration } from "../../core/replica/format.ts";
import type { Member } from "../../core/replica/member.ts";
import { Replica } from "../../core/replica/replica.ts";
import { clientKey } from "../../core/secure/keys.ts";
import type { StateMachine } from "../../core/state-machine.ts";
import { OPERATION_WRITE } from "../../core/wire/client-messages.ts";
import { CLIENT_ID, RECEIVER_AT } from "../../core/wire/frame.ts";
import { NODE_CIPHER } from "../../platform/node/drivers/cipher.ts";
import { MemoryFlash } from "../../sim/flash/memory-flash.ts";
import { Random } from "../../sim/random.ts";
import { type Age, formatOld, RESTORED } from "../old-flash.ts";

export const PORT = 7000;
const STEP_MS = 10;

export interface Datagram {
	readonly from: number;
	readonly to: number;
	readonly bytes: Uint8Array;
	dueMs: number;
}

interface Shape {
	/** By default `RESTORED`. A cluster with a `machine` begins at index 0. */
	readonly age?: Age;
	readonly hasKey?: boolean;
	readonly limits?: Limits;
	readonly machine?: () => MachineDescription | StateMachine;
	readonly workPerTurn?: number;
}

/** What every board has. Its address is its id. */
class Device implements Network {
	sourceAddress = 0;
	sourcePort = PORT;
	inbox: Datagram[] = [];
	readonly lines: string[] = [];
	readonly id: number;
	readonly limits: Limits;
	readonly clock = { milliseconds: () => this.plant.nowMs };
	readonly entropy = { random32: () => this.plant.random.next() };
	protected readonly plant: Plant;

	constructor(plant: Plant, id: number) {
		this.plant = plant;
		this.id = id;
		this.limits = plant.shape.limits ?? PROFILE_A;
	}

	print(line: string): void {
		this.lines.push(line);
	}

	wake(): void {}

	send(to: number, _port: number, buffer: Uint8Array, length: number): void {
		const datagram = { from: this.id, to, bytes: buffer.slice(0, length), dueMs: 0 };
		if (this.plant.passes(datagram)) (this.plant.stations[to - 1] ?? this.plant.clients.get(to))?.inbox.push(datagram);
	}

	receive(buffer: Uint8Array): number {
		const at = this.inbox.findIndex(({ dueMs }) => dueMs <= this.plant.nowMs);
		if (at < 0) return 0;
		const [{ bytes, from }] = this.inbox.splice(at, 1);
		this.sourceAddress = from;
		buffer.set(bytes);
		return bytes.length;
	}
}

export class ClientStation extends Device implements Host {
	readonly node = null;
	readonly remote = { link: new RemoteLink(), prefix: "", sleep() {} };
	readonly runtime = new Runtime(this);
	readonly cluster = new Cluster(this.runtime, true);

	/** @param plant must have a key */
	constructor(plant: Plant, id: number) {
		super(plant, id);
		const cluster = { clusterHigh: 1, clusterLow: 2 };
		const bytes = clientKey(NODE_CIPHER, cluster, { id: 1, bytes: new Uint8Array(SECRET_BYTES) });
		const contacts = plant.stations.map((member) => ({ id: member.id, address: member.id, port: PORT }));
		this.remote.link.open(this, this, NODE_CIPHER, { ...cluster, key: { id: 1, user: 0, bytes } }, contacts);
		this.remote.link.isOnline = true;
		plant.clients.set(id, this);
	}

	turn(): void {
		const { remote, runtime } = this;
		runtime.calls.tick(runtime.nowMs);
		remote.link.receive(runtime.calls);
		runtime.turn();
		remote.link.send();
	}
}

export class Station extends Device implements Host {
	node: Replica | null = null;
	runtime!: Runtime;
	cluster!: Cluster;
	/** False while it has no power, or is held up. */
	isRunning = true;
	/** Each event of the node, with its three numbers. */
	readonly events: number[][] = [];
	readonly flash = new MemoryFlash(256 * 1024, 4096);
	/** It outlasts a boot. */
	noted = "";
	readonly note = { read: () => this.noted, write: (text: string) => void (this.noted = text) };

	constructor(plant: Plant, id: number, members: Configuration | null) {
		super(plant, id);
		const identity = { clusterHigh: 1, clusterLow: 2, id, incarnation: 1 };
		const secrets = plant.shape.hasKey ? [{ id: 1, bytes: new Uint8Array(SECRET_BYTES) }] : [];
		const { age = RESTORED, machine } = plant.shape;
		if (members && !machine) formatOld(this.flash.bytes, this.limits, identity, members, secrets, age);
		else formatNode(this.flash, this.limits, identity, members ?? joiningConfiguration(identity), 0, secrets);
		this.boot();
	}

	get member(): Member {
		return this.node?.member as Member;
	}

	boot(): void {
		const { clock, entropy, flash } = this;
		const { machine, workPerTurn = 4000 } = this.plant.shape;
		const trace = { event: (...numbers: number[]) => this.events.push(numbers) };
		const silent = { trace, gauges: { gauge: () => 0 } };
		this.isRunning = true;
		this.inbox = [];
		this.runtime = new Runtime(this);
		this.cluster = new Cluster(this.runtime, machine === undefined);
		const ports = { ...silent, clock, entropy, flash, network: this.runtime.share(this), cipher: NODE_CIPHER };
		this.node = new Replica(
			{ ...ports, jobs: this.runtime, startsInSlices: true, workPerTurn },
			this.limits,
			machine?.(),
		);
	}
}

export class Plant {
	nowMs = 0;
	readonly random = new Random(1);
	readonly stations: Station[] = [];
	readonly clients = new Map<number, ClientStation>();
	readonly shape: Shape;
	/** Decides whether a datagram arrives. It may set when. */
	passes: (datagram: Datagram) => boolean = () => true;
	onStep = () => {};
	private readonly sleepers = new Map<() => void, number>();

	constructor(count: number, shape: Shape = {}) {
		const members = new Configuration(count);
		for (let id = 1; id <= count; id++) members.add(id, 1, ROLE_VOTER, id, PORT);
		members.level = HIGHEST_LEVEL;
		this.shape = shape;
		for (let id = 1; id <= count; id++) this.stations.push(new Station(this, id, members));
	}

	/** @returns the stations when one of them leads the cluster, that one first */
	async elect(): Promise<Station[]> {
		const leads = (station: Station) => station.isRunning && station.member?.raft.role === LEADER;
		await this.until(() => this.stations.some(leads));
		await this.advance(300);
		return [...this.stations.filter(leads), ...this.stations.filter((station) => !leads(station))];
	}

	isolate({ id }: Device): void {
		this.passes = ({ from, to }) => from !== id && to !== id;
	}

	/** Delays each datagram from and to a station. */
	slow({ id }: Device, delayMs: number): void {
		this.passes = (datagram) => {
			if (datagram.from === id || datagram.to === id) datagram.dueMs = this.nowMs + delayMs;
			return true;
		};
	}

	/** Gives a station's client no answers, while its requests arrive and its node follows. */
	dropAnswers({ id }: Device): void {
		this.passes = ({ bytes, to }) => to !== id || bytes[RECEIVER_AT] !== CLIENT_ID;
	}

	/** Ends every session in each store, and leaves no room for another until the returned function is called. */
	refuseSessions(): () => void {
		const registrars = this.stations.map(({ member }) => Object(member.requests["registrations"]));
		for (const { member } of this.stations) member.store.sessions.clear();
		for (const registrar of registrars) registrar.findSlot = () => SESSION_LIMIT;
		return () => {
			for (const registrar of registrars) delete registrar.findSlot;
		};
	}

	heal(): void {
		this.passes = () => true;
	}

	async advance(milliseconds: number): Promise<void> {
		for (const endMs = this.nowMs + milliseconds; this.nowMs < endMs; this.nowMs += STEP_MS) {
			for (const { isRunning, node, runtime } of this.stations) {
				if (!isRunning) continue;
				node?.turn();
				runtime.turn();
			}
			for (const client of this.clients.values()) client.turn();
			for (const [wake, dueMs] of this.sleepers) if (this.nowMs >= dueMs && this.sleepers.delete(wake)) wake();
			await new Promise((resolve) => process.nextTick(resolve));
			this.onStep();
		}
	}

	/** Waits while somebody else lets the time pass. */
	sleep(milliseconds: number): Promise<void> {
		return new Promise((resolve) => this.sleepers.set(resolve, this.nowMs + milliseconds));
	}

	async until(holds: () => boolean, withinMs = 30_000): Promise<void> {
		for (const endMs = this.nowMs + withinMs; !holds(); await this.advance(STEP_MS))
			if (this.nowMs > endMs) throw new Error(`after ${withinMs} ms this does not hold: ${holds}`);
	}

	async wait<Result>(call: Promise<Result>): Promise<Result> {
		let hasEnded = false;
		const note = () => (hasEnded = true);
		call.then(note, note);
		await this.until(() => hasEnded);
		return call;
	}
}

export async function elected(count = 3) {
	const plant = new Plant(count);
	const stations = await plant.elect();
	return { plant, stations, leader: stations[0], second: stations[1], third: stations[2] };
}

/** Lets the next transaction of a board arrive, and loses its answers until the call has ended as OUTCOME_UNKNOWN. */
export async function losingAnswers(plant: Plant, station: Station, meanwhile?: () => Promise<unknown>): Promise<void> {
	const { cluster } = station;
	const real = cluster.transaction.bind(cluster);
	let hasBegun = false;
	let failure = "";
	cluster.transaction = (...given) => {
		cluster.transaction = real;
		hasBegun = true;
		const call = real(...given);
		call.catch(({ code }) => (failure = code));
		return call;
	};
	// The transaction may first need the answer to a registration.
	const isSent = (call: Call) => call.isUnderWay() && call.operation === OPERATION_WRITE;
	await plant.until(() => hasBegun && station.runtime.calls.link.client?.attempts.calls.some(isSent) === true);
	plant.dropAnswers(station);
	await plant.until(() => failure !== "");
	assert.equal(failure, "OUTCOME_UNKNOWN");
	await meanwhile?.();
	plant.heal();
}

/** @returns the keys with a prefix in a board's store, also those that `list` hides */
export function keysOf({ runtime }: Station, prefix: string): string[] {
	return Array.from(runtime.view(Buffer.from(prefix)).entries(Buffer.from(prefix)), ({ key }) =>
		Buffer.from(key).toString(),
	);
}

/** @returns true if the queue "q" has no keys left, besides the items that are set aside */
export function isDrained(station: Station): boolean {
	return keysOf(station, "q/").every((key) => key.startsWith("q/aside/"));
}
