/**
 * Locks and elections of etcd's clients and of Balsa's own, under one name. `BALSA_LOCK_ATTEMPTS=200` makes the
 * competition longer.
 */
import assert from "node:assert/strict";
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { Etcd3 } from "etcd3";
import { jobsOf, Leases } from "../../../host/entities/jobs.ts";
import { connect, Election, Lock } from "../../../host/exports/client.ts";
import { ROOT } from "../../../host/paths.ts";
import { spawnTied } from "../../../host/system/tied.ts";
import { type BalsaClient, withPrefix } from "../../../platform/node/client/client.ts";
import { profileNamed } from "../../../platform/node/member/profile.ts";
import { freePorts } from "../../../scripts/harness/ports.ts";
import { useQuickTime } from "../../quick-time.ts";
import { CLUSTER_ID, HostCluster } from "../cli/host-cluster.ts";
import { until } from "../emulator/wait.ts";
import { describeEtcdctl, etcdctl, spawnEtcdctl } from "./etcdctl.ts";
import { Running } from "./running.ts";
import { ServedCluster } from "./served-cluster.ts";

const ATTEMPTS = Number(process.env["BALSA_LOCK_ATTEMPTS"] ?? 12);
/** How many compete at a time. It has no factor in common with the three kinds of clients, and neither has the next. */
const RIVALS = 4;
const TURNS_PER_RESTART = 4;
const LEASE_SECONDS = 60;
/** Prints its process id, and holds the lock until it gets SIGUSR1. */
const HOLD = ["sh", "-c", `trap 'kill $!; exit 0' USR1; sleep 300 & echo "held by $$"; wait`];

describeEtcdctl("beside a lock or an election of etcdctl", () => {
	useQuickTime();
	let served: ServedCluster;
	let address: string;
	let client: BalsaClient;
	let other: Running | undefined;

	before(async () => {
		served = await ServedCluster.start();
		address = `127.0.0.1:${(await served.open()).port}`;
		client = await served.cluster.client();
	});
	afterEach(() => other?.stop());
	after(async () => {
		client.destroy();
		await served.stop();
	});

	async function hold(command: string, name: string, ...more: string[]): Promise<Running> {
		other = new Running(address, [command, name, ...more]);
		await other.until(`${name}/`);
		return other;
	}

	it("`balsa lock` waits, also for a shared lock", async () => {
		// Where Balsa's keys have the letter of a shared lock, this one has an "r" too.
		const name = "r".repeat(16);
		const holder = await hold("lock", name);
		for (const more of [[], ["--shared"]])
			assert.match((await served.cluster.balsa("lock", name, "--wait", "300", ...more, "--", "true")).error, /TAKEN/);
		const waiting = new Lock(client.driver, name).acquire();
		await holder.stop();
		await (await waiting)?.release();
	});

	it("`balsa elect` waits, and names etcdctl's value", async () => {
		await hold("elect", "led", "hall");
		assert.match((await served.cluster.balsa("elect", "led", "kitchen", "--wait", "300", "--", "true")).error, /TAKEN/);
		assert.equal(await new Election(client.driver, "led").campaign("kitchen", { waitMs: 0 }), undefined);
		assert.match((await served.cluster.balsa("elect", "led")).out, /^hall\t\d+\n$/);
	});

	it("a job waits, `balsa view` names the holder, and no deletion of a range takes its key", async () => {
		const holder = await hold("lock", "pump");
		const cluster = await connect({ members: served.cluster.address(1), clusterId: CLUSTER_ID });
		try {
			const job = cluster.lead("pump");
			await until("the job's key", () => Reflect.get(job, "place").position > 0);
			const [{ holder: label, waiting }] = jobsOf(
				(await client.range(...withPrefix("pump/"))).pairs,
				new Leases(client),
			);
			assert.deepEqual([`${Buffer.from(label)}`, waiting], ["an etcd client", 1]);
			assert.match((await served.cluster.balsa("delete", "--prefix", "pump/")).error, /KEY_HELD/);
			assert.match(await etcdctl(address, ["del", "--prefix", "pump/"]), /KEY_HELD/);
			assert.equal(job.token, 0);
			await holder.stop();
			await until("the job", () => job.token > 0);
		} finally {
			await cluster.close();
		}
	});

	it("a Lock waits for an election of npm's etcd3", async () => {
		const etcd = new Etcd3({ hosts: address });
		// Ids below 10 have the same digits in both spellings.
		for (let entry = 0; entry < 10; entry++) await client.put("other", "");
		const campaign = etcd.election("boiler", LEASE_SECONDS).campaign("kitchen");
		try {
			await once(campaign, "elected");
			assert.equal(await new Lock(client.driver, "election/boiler").acquire({ waitMs: 0 }), undefined);
			await campaign.resign();
			await (await new Lock(client.driver, "election/boiler").acquire())?.release();
		} finally {
			etcd.close();
		}
	});

	it("no lock waits for a key that only resembles etcd's", async () => {
		const { lease } = await client.grant(LEASE_SECONDS);
		const id = lease.toString(16);
		for (const key of ["tray/0", `tray/${id}0`]) await client.put(key, "");
		for (const key of [`tray/0${id}`, `tray/left/${id}`, `tray/${(lease + 1).toString(16)}`])
			await client.put(key, "", undefined, lease);
		const held = await new Lock(client.driver, "tray").acquire({ waitMs: 30_000 });
		await (held ?? assert.fail("the lock is taken")).release();
	});
});

describeEtcdctl("etcdctl, `balsa lock` and a Lock on Node.js", () => {
	useQuickTime();
	let cluster: HostCluster;
	let client: BalsaClient;
	let address: string;
	let gateway: ChildProcess;
	const children: ChildProcess[] = [];
	/** The attempts that have the lock now, each with the way to release it. */
	const holders = new Map<number, () => void>();
	/** By attempt: what its process has written to stderr. */
	const logs: string[] = [];
	const faults: string[] = [];
	const isEtcdctl = (attempt: number) => attempt % 3 === 0;

	before(async () => {
		cluster = await HostCluster.start(3, 0, [profileNamed("L")]);
		await cluster.settle();
		client = await cluster.client();
		address = `127.0.0.1:${(await freePorts(1))[0]}`;
		await startGateway();
	});
	after(() => {
		for (const holder of holders.keys()) release(holder);
		for (const child of children) child.kill("SIGKILL");
		client.destroy();
		cluster.stop();
	});

	function balsa(command: string, ...words: string[]): ChildProcess {
		const target = ["--cluster", [1, 2, 3].map((id) => cluster.address(id)).join(), "--cluster-id", CLUSTER_ID];
		const child = spawnTied(process.execPath, [join(ROOT, "host/cli/balsa.mjs"), command, ...target, ...words], {});
		children.push(child);
		return child;
	}

	async function startGateway(): Promise<void> {
		gateway = balsa("gateway", "--listen", address, "--listen-metrics", "127.0.0.1:0");
		await once(gateway.stdout ?? assert.fail(), "data");
	}

	function enter(attempt: number, leave: () => void): void {
		if (holders.size > 0) faults.push(`attempt ${attempt} holds the lock beside attempt ${[...holders.keys()]}`);
		holders.set(attempt, leave);
	}

	async function inProcess(attempt: number, child: ChildProcess): Promise<void> {
		children.push(child);
		logs[attempt] = "";
		child.stderr?.on("data", (data) => (logs[attempt] += data));
		child.stdout?.on("data", (data) => {
			const [, pid] = /held by (\d+)/.exec(data) ?? [];
			if (pid !== undefined) enter(attempt, () => process.kill(Number(pid), "SIGUSR1"));
		});
		const [code] = await once(child, "close");
		if (code !== 0) faults.push(`attempt ${attempt} has exited with ${code}: ${logs[attempt]}`);
	}

	async function compete(attempt: number): Promise<void> {
		const words = ["backup", "--ttl", `${LEASE_SECONDS}`, "--", ...HOLD];
		if (isEtcdctl(attempt)) return inProcess(attempt, spawnEtcdctl(address, ["--debug", "lock", ...words]));
		if (attempt % 3 === 1) return inProcess(attempt, balsa("lock", ...words));
		const held = await new Lock(client.driver, "backup").acquire({ seconds: LEASE_SECONDS });
		await new Promise<void>((resolve) => enter(attempt, resolve));
		await held?.release();
	}

	function release(holder: number): void {
		holders.get(holder)?.();
		holders.delete(holder);
	}

	/**
	 * Lets the holder release the lock while the gateway and the leader are down, and the history is gone.
	 *
	 * etcdctl exits if a write is in a connection that dies, also with etcd as its server. So a write through the gateway
	 * first follows that of the newest waiter, and the holder releases only when it knows that the gateway is down.
	 */
	async function restartAround(holder: number, signal: NodeJS.Signals): Promise<void> {
		assert.equal(await etcdctl(address, ["put", "other", "1"]), "OK\n");
		const { leader, revision } = await client.put("other", "2");
		await client.compact(revision);
		const logged = logs[holder]?.length;
		gateway.kill(signal);
		await once(gateway, "close");
		if (isEtcdctl(holder)) await until("etcdctl is refused", () => logs[holder].includes("connection refused", logged));
		cluster.crash(leader);
		release(holder);
		await Promise.all([cluster.boot(leader), startGateway()]);
		await cluster.settle();
	}

	it(`hold one lock in turn for ${ATTEMPTS} attempts, and keep their places while the gateway and a member restart`, async () => {
		const attempts: Promise<void>[] = [];
		const untilFault = async (what: string, holds: () => boolean | Promise<boolean>) => {
			await until(what, async () => faults.length > 0 || (await holds()));
			assert.deepEqual(faults, []);
		};
		for (let turn = 0; turn < ATTEMPTS; turn++) {
			// They join one after the other, so their order is known.
			while (attempts.length < Math.min(turn + RIVALS, ATTEMPTS)) {
				const queued = attempts.push(compete(attempts.length)) - turn;
				await untilFault("a new waiter", async () => (await client.count(...withPrefix("backup/"))).count === queued);
			}
			await untilFault(`the turn of attempt ${turn}`, () => holders.has(turn));
			if (turn % TURNS_PER_RESTART !== 0) release(turn);
			else await restartAround(turn, turn % (2 * TURNS_PER_RESTART) === 0 ? "SIGKILL" : "SIGTERM");
			await attempts[turn];
		}
		assert.deepEqual(faults, []);
	}).timeout(600_000 + ATTEMPTS * 10_000);
});
