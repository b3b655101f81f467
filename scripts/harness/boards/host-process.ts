/** A member on the host: the real `balsa serve` as a process, in the place of a board. */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { dirname, join } from "node:path";
import type { Cluster } from "../../../host/emulator/cluster.ts";
import { Unmet } from "../../../host/emulator/expect.ts";
import { ROOT } from "../../../host/paths.ts";
import { spawnTied } from "../../../host/system/tied.ts";
import { freePort } from "../ports.ts";

const START_MS = 60_000;

export class HostProcess {
	readonly #child: ChildProcess;
	#output = "";

	private constructor(child: ChildProcess) {
		this.#child = child;
		for (const stream of [child.stdout, child.stderr]) stream?.on("data", (data) => (this.#output += data));
	}

	/**
	 * Continues with the flash image of a board that is off.
	 * @throws Unmet if it does not begin to listen; Refusal if the board is not off
	 */
	static async takeOver(cluster: Cluster, id: number): Promise<HostProcess> {
		const port = await freePort();
		await cluster.request({ command: "node", action: "attach", id, port });
		return HostProcess.#serve(cluster, id, port);
	}

	/**
	 * Another member, formatted to join, which never was a board.
	 * @throws Unmet if it does not begin to listen; Refusal if a member with this id exists
	 */
	static async join(cluster: Cluster, id: number): Promise<HostProcess> {
		const port = await freePort();
		await cluster.request({ command: "node", action: "add", id, port });
		return HostProcess.#serve(cluster, id, port);
	}

	static async #serve(cluster: Cluster, id: number, port: number): Promise<HostProcess> {
		const { record } = cluster.member(id);
		const peers = cluster
			.state()
			.members.map((member) => `${member.id}=127.0.0.1:${member.id === id ? port : member.port}`)
			.join(",");
		const data = dirname(record.flash);
		const words = [join(ROOT, "host/cli/balsa.mjs"), "serve", "--id", `${id}`, "--peers", peers, "--data", data];
		const child = spawnTied(process.execPath, words, {
			stdio: ["ignore", "pipe", "pipe"],
			detached: true,
		});
		const host = new HostProcess(child);
		await host.#listening(id);
		return host;
	}

	/** Asks the process to end, and waits for it. @returns its exit code */
	async end(): Promise<number | null> {
		if (this.#child.exitCode !== null || this.#child.signalCode !== null) return this.#child.exitCode;
		const ended = once(this.#child, "exit");
		this.#child.kill("SIGTERM");
		const [code] = await ended;
		return code;
	}

	#listening(id: number): Promise<void> {
		return new Promise((resolve, reject) => {
			const fail = (seen: string) => {
				this.#child.kill("SIGKILL");
				reject(new Unmet(`\`balsa serve --id ${id}\` to listen`, `${seen}: ${this.#output.trim()}`));
			};
			const late = setTimeout(() => fail(`nothing in ${START_MS} ms`), START_MS);
			this.#child.on("error", (error) => fail(error.message));
			this.#child.on("exit", (code, signal) => {
				clearTimeout(late);
				fail(`it ended (${signal ?? code})`);
			});
			this.#child.stdout?.on("data", () => {
				if (!/^member \d+\.\d+ listens at port/m.test(this.#output)) return;
				clearTimeout(late);
				resolve();
			});
		});
	}
}
