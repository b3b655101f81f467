/** Members that run in this process like processes of a host, and the `balsa` command for them. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Configuration, ROLE_VOTER } from "../../../core/configuration.ts";
import type { Secrets } from "../../../core/journal/secret.ts";
import { HIGHEST_LEVEL } from "../../../core/level.ts";
import type { StateMachine } from "../../../core/state-machine.ts";
import { BalsaClient, type ClientOptions } from "../../../platform/node/client/client.ts";
import { parseClusterId } from "../../../platform/node/drivers/cluster-id.ts";
import { bytesWriter, writeWhole } from "../../../platform/node/files/durable-file.ts";
import { formattedImage } from "../../../platform/node/member/image.ts";
import { BalsaMember, flashPath } from "../../../platform/node/member/member.ts";
import { PROFILES } from "../../../platform/node/member/profile.ts";
import { freePorts } from "../../../scripts/harness/ports.ts";
import { type Outcome, runCommand } from "./in-process.ts";

const HIGH = 0x0ba15a00;
const LOW = 0x11223344;
export const CLUSTER_ID = "0ba15a0011223344";

/** @returns the options of `format`, which must say whether there is a key */
const keyed = (options: readonly string[]) => (options.includes("--secret-file") ? options : [...options, "--no-key"]);

export class HostCluster {
	readonly folder: string;
	/** By id - 1: the addresses of the first members, and of members that may join. */
	readonly ports: readonly number[];
	readonly members = new Map<number, BalsaMember>();
	readonly #first: number;
	#clusterId = CLUSTER_ID;

	private constructor(ports: readonly number[], first: number) {
		this.folder = mkdtempSync(join(tmpdir(), "balsa-"));
		this.ports = ports;
		this.#first = first;
	}

	/**
	 * @param spares number of members that may join later
	 * @param secrets the cluster's keys, if it has some
	 * @param level a low one rises as soon as all members answer
	 */
	static async start(
		first: number,
		spares = 0,
		[profile] = PROFILES,
		secrets: Secrets = [],
		level = HIGHEST_LEVEL,
	): Promise<HostCluster> {
		const cluster = new HostCluster(await freePorts(first + spares), first);
		const configuration = Object.assign(new Configuration(7), { level });
		const ids = Array.from({ length: first }, (_, at) => at + 1);
		for (const id of ids) configuration.add(id, 1, ROLE_VOTER, 0x7f000001, cluster.port(id));
		for (const id of ids) {
			const identity = { clusterHigh: HIGH, clusterLow: LOW, id, incarnation: 1 };
			const image = formattedImage(identity, configuration, profile.limits, profile.partitionBytes, 0, secrets);
			// After one long write, Linux would count up to 2 MiB for each small write of the member.
			writeWhole(flashPath(cluster.folder, id), bytesWriter(image));
		}
		await Promise.all(ids.map((id) => cluster.boot(id)));
		return cluster;
	}

	/** Makes a cluster of a backup with `balsa restore`, and boots it. */
	static async restore(backup: string, first: number, ...more: readonly string[]): Promise<HostCluster> {
		const cluster = new HostCluster(await freePorts(first), first);
		const ids = Array.from({ length: first }, (_, at) => at + 1);
		const peers = ids.map((id) => `${id}=${cluster.address(id)}`).join(",");
		const { code, error, out } = await runCommand([
			...["restore", backup, "--peers", peers, "--data", cluster.folder],
			...more,
		]);
		if (code !== 0) throw new Error(error);
		cluster.#clusterId = /new cluster ([0-9a-f]{16})/.exec(out)?.[1] ?? "";
		await Promise.all(ids.map((id) => cluster.boot(id)));
		return cluster;
	}

	port(id: number): number {
		return this.ports[id - 1];
	}

	address(id: number): string {
		return `127.0.0.1:${this.port(id)}`;
	}

	/** The node knows its own address; the configuration tells those of the others. */
	async boot(id: number, machine?: StateMachine): Promise<void> {
		const peers = [{ id, address: "127.0.0.1", port: this.port(id) }];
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

	/** Opens a client of the first members. */
	async client(key?: ClientOptions["key"]): Promise<BalsaClient> {
		const members = Array.from({ length: this.#first }, (_, at) => ({
			id: at + 1,
			address: "127.0.0.1",
			port: this.ports[at],
		}));
		const id = parseClusterId(this.#clusterId) ?? { clusterHigh: 0, clusterLow: 0 };
		return BalsaClient.open({ ...id, members, key });
	}

	/** Runs the command with the first members as its cluster. */
	balsa(...words: string[]): Promise<Outcome> {
		return this.balsaAt(
			Array.from({ length: this.#first }, (_, at) => at + 1),
			...words,
		);
	}

	/** Runs the command with only these members as its cluster. */
	async balsaAt(ids: readonly number[], ...words: string[]): Promise<Outcome> {
		const addresses = ids.map((id) => `${id}=${this.address(id)}`).join(",");
		const end = words.includes("--") ? words.indexOf("--") : words.length;
		words.splice(end, 0, "--cluster", addresses, "--cluster-id", this.#clusterId);
		return runCommand(words);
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

	stop(): void {
		for (const id of [...this.members.keys()]) this.crash(id);
		rmSync(this.folder, { recursive: true });
	}
}
