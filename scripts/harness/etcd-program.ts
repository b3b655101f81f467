/** The etcd server that the oracle asks. It has a data folder of its own, and both are gone when the oracle ends. */
import { type ChildProcess, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { spawnTied } from "../../host/system/tied.ts";
import { freePorts } from "./ports.ts";

const HOST = "127.0.0.1";
const BUILD = join(import.meta.dirname, "../../build");
const MESSAGE_LENGTH_MAX = 2000;

/** @returns the command that runs Debian's etcd or etcdctl; undefined if the set-up has not unpacked them */
export function findProgram(name: "etcd" | "etcdctl"): string | undefined {
	const path = join(BUILD, "etcd", "usr", "bin", name);
	if (existsSync(path)) return path;
	return spawnSync(name, [name === "etcd" ? "--version" : "version"]).status === 0 ? name : undefined;
}

/** @throws Error that says what to do if etcd is not available */
export function findEtcd(): string {
	const program = findProgram("etcd");
	if (program !== undefined) return program;
	throw new Error("NO_ETCD: etcd is missing. Run `npm run setup`, or put an etcd of version 3.4 on the PATH.");
}

export class EtcdProgram {
	/** HOST:PORT of its API. */
	readonly address: string;
	private readonly folder: string;
	private readonly child: ChildProcess;
	private output = "";

	/** @param peerPorts of all members, this one's too */
	private constructor(program: string, port: number, peerPort: number, peerPorts: readonly number[]) {
		this.address = `${HOST}:${port}`;
		this.folder = mkdtempSync(join(tmpdir(), "balsa-oracle-"));
		const client = `http://${this.address}`;
		const peer = `http://${HOST}:${peerPort}`;
		const nameOf = (at: number) => `oracle${at === 0 ? "" : at}`;
		const cluster = peerPorts.map((other, at) => `${nameOf(at)}=http://${HOST}:${other}`).join();
		const words = [
			"--name",
			nameOf(peerPorts.indexOf(peerPort)),
			"--data-dir",
			join(this.folder, "data"),
			"--logger",
			"zap",
			"--log-level",
			"error",
		];
		words.push("--listen-client-urls", client, "--advertise-client-urls", client, "--listen-peer-urls", peer);
		words.push("--initial-advertise-peer-urls", peer, "--initial-cluster", cluster);
		// The kernel ends it when this process dies.
		this.child = spawnTied(program, words, { stdio: ["ignore", "pipe", "pipe"] });
		for (const stream of [this.child.stdout, this.child.stderr])
			stream?.on("data", (data) => {
				this.output = `${this.output}${data}`.slice(-MESSAGE_LENGTH_MAX);
			});
		this.child.on("error", (error) => {
			this.output += error.message;
		});
	}

	static async start(program: string): Promise<EtcdProgram> {
		return (await EtcdProgram.startCluster(program, 1))[0];
	}

	static async startCluster(program: string, count: number): Promise<EtcdProgram[]> {
		const ports = await freePorts(2 * count);
		const peerPorts = ports.slice(count);
		return peerPorts.map((peerPort, at) => new EtcdProgram(program, ports[at], peerPort, peerPorts));
	}

	/** @returns the last of what it printed, for an error */
	get lastWords(): string {
		return this.output.trim();
	}

	async end(): Promise<void> {
		if (this.child.exitCode === null && this.child.signalCode === null && this.child.pid !== undefined) {
			const ended = once(this.child, "exit");
			this.child.kill("SIGKILL");
			await ended;
		}
		rmSync(this.folder, { recursive: true, force: true });
	}
}
