/** Three members, each a `balsa serve` process of any build, and the command of any build for them. */
import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Status } from "../../platform/node/client/client.ts";
import { freePorts } from "../../scripts/harness/ports.ts";
import { FakeInput } from "../host/cli/fake-input.ts";
import type { Outcome } from "../host/cli/in-process.ts";
import type { Build } from "./builds.ts";

export const IDS = [1, 2, 3];
const CLUSTER_ID = "0ba15a0099aabbcc";
/** Ends a wait for something that never happens. */
const LOOKS_MAX = 600;

/** A command that runs. Its outcome has the output so far. */
interface Running {
	readonly outcome: { -readonly [Field in keyof Outcome]: Outcome[Field] };
	readonly ended: Promise<Outcome>;
}

function begin(build: Build, words: readonly string[], input = ""): Running {
	const outcome = { code: -1, out: "", error: "" };
	const output = {
		out: (data: string | Uint8Array) => void (outcome.out += Buffer.from(data)),
		error: (line: string) => void (outcome.error += `${line}\n`),
	};
	const ended = build.main(words, output, new FakeInput([Buffer.from(input)]));
	return { outcome, ended: ended.then((code) => Object.assign(outcome, { code })) };
}

/** @returns the output of a command that must succeed */
export async function done(build: Build, words: readonly string[], input?: string): Promise<string> {
	const { code, error, out } = await begin(build, words, input).ended;
	assert.equal(code, 0, `${build.path} ${words.join(" ")}: ${error}`);
	return out;
}

export async function until(what: string, isSo: () => boolean | Promise<boolean>): Promise<void> {
	for (let look = 0; !(await isSo()); look++) {
		assert.ok(look < LOOKS_MAX, `this did not happen: ${what}`);
		await sleep(50);
	}
}

export class MixedCluster {
	readonly folder = mkdtempSync(join(tmpdir(), "balsa-mixed-"));
	readonly #children = new Map<number, ChildProcess>();
	readonly #peers: string;
	readonly #named = ["--cluster-id", CLUSTER_ID];

	private constructor(ports: readonly number[]) {
		this.#peers = IDS.map((id) => `${id}=127.0.0.1:${ports[id - 1]}`).join();
	}

	/** Formats the members, and starts none. */
	static async format(build: Build, profile: string, hasKey: boolean, level: number): Promise<MixedCluster> {
		const cluster = new MixedCluster(await freePorts(IDS.length));
		const key = join(cluster.folder, "key");
		writeFileSync(key, randomBytes(32).toString("hex"), { mode: 0o600 });
		if (hasKey) cluster.#named.push("--secret-file", key);
		const words = ["--profile", profile, "--level", `${level}`, ...cluster.#named, ...(hasKey ? [] : ["--no-key"])];
		for (const id of IDS) await done(build, ["format", ...cluster.#member(id), ...words]);
		return cluster;
	}

	#member(id: number): string[] {
		return ["--id", `${id}`, "--data", this.folder, "--peers", this.#peers];
	}

	/** Ends the member's process, and starts one of that build. @throws Error with its output if it ends */
	async serve(id: number, build: Build): Promise<void> {
		await this.end(id);
		const words = [build.path, "serve", ...this.#member(id)];
		const child = spawn(process.execPath, words, { stdio: ["ignore", "pipe", "pipe"] });
		this.#children.set(id, child);
		let text = "";
		await new Promise<void>((resolve, reject) => {
			for (const stream of [child.stdout, child.stderr])
				stream.on("data", (data) => (text += data).includes("listens at port") && resolve());
			child.once("close", () => {
				this.#children.delete(id);
				reject(new Error(`member ${id} ended: ${text}`));
			});
		});
	}

	async end(id: number, signal: NodeJS.Signals = "SIGTERM"): Promise<void> {
		const child = this.#children.get(id);
		if (child?.kill(signal)) await once(child, "close");
	}

	/** @returns the words of a command, and the options that name this cluster */
	words(command: string): string[] {
		return [...command.split(" "), "--cluster", this.#peers, ...this.#named];
	}

	begin(build: Build, command: string): Running {
		return begin(build, this.words(command));
	}

	/** @returns the output of a command that must succeed */
	done(build: Build, command: string, input?: string): Promise<string> {
		return done(build, this.words(command), input);
	}

	async json(build: Build, command: string, input?: string) {
		return JSON.parse(await this.done(build, `${command} --json`, input));
	}

	/** Asks one member, and waits for no other. */
	async status(id: number, build: Build): Promise<Status> {
		const words = ["status", "--json", "--cluster", this.#peers.split(",")[id - 1], ...this.#named];
		return JSON.parse(await done(build, words))[0];
	}

	/** Waits until all members follow one leader and have applied its log. @returns their statuses, with equal states */
	async agree(build: Build): Promise<Status[]> {
		let all: Status[] = [];
		await until("the members agree", async () => {
			all = JSON.parse((await this.begin(build, "status --json").ended).out);
			const leader = all[all[0].leader - 1];
			return all.every(
				(each) => each.leader === leader?.id && each.leader > 0 && each.appliedIndex === leader.lastIndex,
			);
		});
		assert.equal(new Set(all.map(({ stateHash }) => stateHash)).size, 1, JSON.stringify(all));
		return all;
	}

	/** Makes that member the leader. */
	async lead(id: number, client: Build): Promise<void> {
		if ((await this.agree(client))[0].leader !== id) await this.done(client, `transfer ${id}`);
		assert.equal((await this.agree(client))[0].leader, id);
	}

	async stop(): Promise<void> {
		await Promise.all(IDS.map((id) => this.end(id, "SIGKILL")));
		rmSync(this.folder, { recursive: true });
	}
}
