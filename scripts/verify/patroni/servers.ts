/** PostgreSQL servers under Debian's Patroni, on loopback. They and their folder end with this process. */
import { type ChildProcess, execFile } from "node:child_process";
import {
	chownSync,
	cpSync,
	existsSync,
	mkdtempSync,
	openSync,
	readdirSync,
	readFileSync,
	rmSync,
	writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { ROOT } from "../../../host/paths.ts";
import { spawnTied } from "../../../host/system/tied.ts";
import { freePorts } from "../../harness/ports.ts";

const UNPACKED = join(ROOT, "build/patroni/usr");
const HOST = "127.0.0.1";
/** PostgreSQL does not run as root. This is `nobody`. */
const USER = process.getuid?.() === 0 ? { uid: 65534, gid: 65534 } : undefined;

export const SCOPE = "barn";
/** Patroni's own defaults, but for the history: without a bound, its key outgrows a value after some failovers. */
export const SHARED_SETTINGS = Object.freeze({ ttl: 30, loop_wait: 10, retry_timeout: 10, max_timelines_history: 3 });

/** A folder with the programs, which the servers' user may not be able to read in this repository. */
export class Site {
	readonly folder: string;
	readonly bin: string;
	readonly env: NodeJS.ProcessEnv;
	readonly servers: Server[] = [];

	/** @throws Error if the set-up has not unpacked the programs */
	constructor() {
		if (!existsSync(UNPACKED))
			throw new Error("NO_PATRONI: `npm run check -- patroni` needs Debian's apt to fetch Patroni");
		this.folder = mkdtempSync(join(tmpdir(), "balsa-patroni-"));
		process.once("exit", () => this.#remove());
		const lib = join(this.folder, "usr/lib");
		cpSync(UNPACKED, join(this.folder, "usr"), { recursive: true, verbatimSymlinks: true });
		if (USER !== undefined) chownSync(this.folder, USER.uid, USER.gid);
		// The set-up unpacks only what this machine lacks.
		const [versions] = [join(lib, "postgresql"), "/usr/lib/postgresql"].filter(existsSync);
		this.bin = join(versions, String(Math.max(...readdirSync(versions).map(Number))), "bin");
		this.env = {
			PATH: "/usr/bin:/bin",
			HOME: this.folder,
			PYTHONPATH: join(lib, "python3/dist-packages"),
			LD_LIBRARY_PATH: readdirSync(lib)
				.map((name) => join(lib, name))
				.join(":"),
		};
	}

	/** @param gateway HOST:PORT */
	async start(name: string, gateway: string): Promise<Server> {
		const server = new Server(this, name, gateway, await freePorts(2));
		this.servers.push(server);
		return server;
	}

	#remove(): void {
		for (const server of this.servers) server.kill();
		rmSync(this.folder, { recursive: true, force: true, maxRetries: 10 });
	}
}

export class Server {
	readonly name: string;
	readonly #site: Site;
	readonly #port: number;
	readonly #patroni: ChildProcess;

	constructor(site: Site, name: string, gateway: string, [port, apiPort]: readonly number[]) {
		this.name = name;
		this.#site = site;
		this.#port = port;
		const at = (own: number) => ({ listen: `${HOST}:${own}`, connect_address: `${HOST}:${own}` });
		const settings = {
			scope: SCOPE,
			name,
			etcd3: { host: gateway },
			restapi: at(apiPort),
			bootstrap: { dcs: SHARED_SETTINGS, initdb: ["no-sync", { auth: "trust" }] },
			watchdog: { mode: "off" },
			postgresql: {
				...at(port),
				data_dir: this.#path(""),
				bin_dir: site.bin,
				authentication: { superuser: { username: "postgres" }, replication: { username: "replicator" } },
				parameters: { unix_socket_directories: "", shared_buffers: "16MB" },
			},
		};
		// JSON is YAML.
		writeFileSync(this.#path(".yaml"), JSON.stringify(settings), { mode: 0o644 });
		const log = openSync(this.#path(".log"), "a");
		this.#patroni = spawnTied("/usr/bin/python3", ["-m", "patroni", this.#path(".yaml")], {
			...USER,
			cwd: site.folder,
			env: site.env,
			stdio: ["ignore", log, log],
			detached: true,
		});
	}

	#path(end: string): string {
		return join(this.#site.folder, `${this.name}${end}`);
	}

	get log(): string {
		return readFileSync(this.#path(".log"), "utf8");
	}

	/** @returns the result, or the error's text */
	sql(statement: string): Promise<string> {
		const words = ["-XAtq", "-h", HOST, "-p", `${this.#port}`, "-U", "postgres", "-c", statement];
		return promisify(execFile)(join(this.#site.bin, "psql"), words, { env: this.#site.env }).then(
			({ stdout }) => stdout.trim(),
			({ message }) => message,
		);
	}

	/** Ends Patroni with its helpers, and then PostgreSQL, which has left their group. Neither tells the store. */
	kill(): void {
		if (this.#patroni.exitCode === null && this.#patroni.signalCode === null)
			signal(-Number(this.#patroni.pid), "SIGKILL");
		const file = this.#path("/postmaster.pid");
		// The server ends its own processes at once, without a checkpoint, and removes this file.
		if (existsSync(file)) signal(Number.parseInt(readFileSync(file, "utf8"), 10), "SIGQUIT");
	}
}

function signal(id: number, name: NodeJS.Signals): void {
	try {
		process.kill(id, name);
	} catch {
		// It has ended by itself.
	}
}
