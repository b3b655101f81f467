/** Members that run in this process like processes of a host, and the `balsa` command for them. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Configuration, ROLE_VOTER } from "../../../core/configuration.ts";
import type { MachineDescription } from "../../../core/define-machine.ts";
import type { Secrets } from "../../../core/journal/secret.ts";
import { HIGHEST_LEVEL } from "../../../core/level.ts";
import type { StateMachine } from "../../../core/state-machine.ts";
import { BalsaClient, type ClientOptions } from "../../../platform/node/client/client.ts";
import { parseClusterId } from "../../../platform/node/drivers/cluster-id.ts";
import { bytesWriter, writeWhole } from "../../../platform/node/files/durable-file.ts";
import { writeSecretFile } from "../../../platform/node/files/secret-file.ts";
import { formattedImage } from "../../../platform/node/member/image.ts";
import { BalsaMember, flashPath } from "../../../platform/node/member/member.ts";
import { PROFILES } from "../../../platform/node/member/profile.ts";
import { freePorts } from "../../../scripts/harness/ports.ts";
import { aroundSuite } from "../../folders.ts";
import { type Outcome, runCommand } from "./in-process.ts";

export const ID = { clusterHigh: 0x0ba15a00, clusterLow: 0x11223344 };
export const CLUSTER_ID = "0ba15a0011223344";
export const SECRET = { id: 1, bytes: new Uint8Array(32).fill(0xa5) };

/** @returns the options of `format`, which must say whether there is a key */
const keyed = (options: readonly string[]) => (options.includes("--secret-file") ? options : [...options, "--no-key"]);

/** `spares` is the number of members that may join later. A low `level` rises as soon as all members answer. */
type Shape = [first: number, spares?: number, profiles?: typeof PROFILES, secrets?: Secrets, level?: number];

export class HostCluster {
	folder = "";
	/** By id - 1: the addresses of the first members, and of members that may join. */
	ports: readonly number[] = [];
	readonly members = new Map<number, BalsaMember>();
	readonly #clients: BalsaClient[] = [];
	/** Of the first members. */
	#ids: number[] = [];
	#clusterId = CLUSTER_ID;

	static start(...shape: Shape): Promise<HostCluster> {
		return new HostCluster().#start(...shape);
	}

	/** @returns a cluster that runs while the calling suite and its hooks do */
	static ofSuite(...shape: Shape): HostCluster {
		const cluster = new HostCluster();
		aroundSuite(
			() => cluster.#start(...shape),
			() => cluster.stop(),
		);
		return cluster;
	}

	async #place(first: number, spares = 0): Promise<void> {
		this.ports = await freePorts(first + spares);
		this.folder = mkdtempSync(join(tmpdir(), "balsa-"));
		this.#ids = Array.from({ length: first }, (_, at) => at + 1);
	}

	async #start(...[first, spares, [profile] = PROFILES, secrets = [], level = HIGHEST_LEVEL]: Shape): Promise<this> {
		await this.#place(first, spares);
		if (secrets.length > 0) writeSecretFile(this.keyFile, secrets[0]);
		const configuration = Object.assign(new Configuration(7), { level });
		for (const id of this.#ids) configuration.add(id, 1, ROLE_VOTER, 0x7f000001, this.port(id));
		for (const id of this.#ids) {
			const identity = { ...ID, id, incarnation: 1 };
			const image = formattedImage(identity, configuration, profile.limits, profile.partitionBytes, 0, secrets);
			// After one long write, Linux would count up to 2 MiB for each small write of the member.
			writeWhole(flashPath(this.folder, id), bytesWriter(image));
		}
		await Promise.all(this.#ids.map((id) => this.boot(id)));
		return this;
	}

	/** Makes a cluster of a backup with `balsa restore`, and boots it. */
	static async restore(backup: string, first: number, ...more: readonly string[]): Promise<HostCluster> {
		const cluster = new HostCluster();
		await cluster.#place(first);
		const words = ["restore", backup, "--peers", cluster.addresses(), "--data", cluster.folder];
		const { code, error, out } = await runCommand([...words, ...more]);
		if (code !== 0) throw new Error(error);
		cluster.#clusterId = /new cluster ([0-9a-f]{16})/.exec(out)?.[1] ?? "";
		await Promise.all(cluster.#ids.map((id) => cluster.boot(id)));
		return cluster;
	}

	port(id: number): number {
		return this.ports[id - 1];
	}

	address(id: number): string {
		return `127.0.0.1:${this.port(id)}`;
	}

	/** @returns members as --cluster takes them */
	addresses(ids: readonly number[] = this.#ids): string {
		return ids.map((id) => `${id}=${this.address(id)}`).join();
	}

	/** @returns the options of a command that name the cluster */
	flags(ids?: readonly number[]): string[] {
		return ["--cluster", this.addresses(ids), "--cluster-id", this.#clusterId];
	}

	endpoint(id: number) {
		return { id, address: "127.0.0.1", port: this.port(id) };
	}

	/** The options of a client of the first members. */
	get target() {
		return { ...(parseClusterId(this.#clusterId) ?? assert.fail()), members: this.#ids.map((id) => this.endpoint(id)) };
	}

	/** Has the first of the keys with which the cluster started. */
	get keyFile(): string {
		return join(this.folder, "host-cluster.key");
	}

	/** The node knows its own address; the configuration tells those of the others. */
	async boot(id: number, machine?: MachineDescription | StateMachine): Promise<void> {
		const peers = [this.endpoint(id)];
		this.members.set(id, await BalsaMember.open({ id, peers, data: this.folder, ...(machine && { machine }) }));
	}

	crash(id: number): void {
		this.members.get(id)?.close();
		this.members.delete(id);
	}

	/** Waits until all first members follow one leader. */
	async settle(key?: ClientOptions["key"]): Promise<void> {
		const client = await this.client(key);
		const isSettled = async () => {
			const leaders = (await client.statuses()).map(({ status }) => status?.["leader"] ?? 0);
			return leaders[0] > 0 && leaders.every((leader) => leader === leaders[0]);
		};
		while (!(await isSettled())) await sleep(50);
		client.destroy();
	}

	/** Opens a client of the first members, which `stop` destroys. */
	async client(key?: ClientOptions["key"]): Promise<BalsaClient> {
		const client = await BalsaClient.open({ ...this.target, key });
		this.#clients.push(client);
		return client;
	}

	/** Runs the command with the first members as its cluster. */
	balsa(...words: string[]): Promise<Outcome> {
		return this.balsaAt(this.#ids, ...words);
	}

	/** @returns what a command prints that must succeed */
	async done(...words: string[]): Promise<string> {
		const { code, error, out } = await this.balsa(...words);
		assert.equal(code, 0, error);
		return out;
	}

	/** Runs the command with only these members as its cluster. */
	balsaAt(ids: readonly number[], ...words: string[]): Promise<Outcome> {
		const end = words.includes("--") ? words.indexOf("--") : words.length;
		return runCommand(words.toSpliced(end, 0, ...this.flags(ids)));
	}

	/** Formats and boots a node that waits to be added. */
	async join(id: number, incarnation: number, ...more: readonly string[]): Promise<Outcome> {
		const words = ["format", "--join", "--id", `${id}`, "--incarnation", `${incarnation}`, "--force", ...keyed(more)];
		const outcome = await runCommand([...words, "--data", this.folder, "--cluster-id", CLUSTER_ID]);
		await this.boot(id);
		return outcome;
	}

	/** Boots the second incarnation of a member beside the first one, at the address of a spare id. */
	async joinBeside(id: number, spare: number, ...more: readonly string[]): Promise<void> {
		const data = join(this.folder, `${spare}`);
		const words = ["format", "--join", `--id=${id}`, "--incarnation=2", ...keyed(more)];
		await runCommand([...words, "--data", data, "--cluster-id", CLUSTER_ID]);
		const peers = [{ id, address: "127.0.0.1", port: this.port(spare) }];
		this.members.set(spare, await BalsaMember.open({ id, peers, data }));
	}

	[Symbol.dispose](): void {
		this.stop();
	}

	stop(): void {
		for (const client of this.#clients) client.destroy();
		for (const id of [...this.members.keys()]) this.crash(id);
		rmSync(this.folder, { recursive: true });
	}
}
