/** `balsa watch` as people run it: a process that prints changes until Ctrl-C. */
import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { main } from "../../../host/cli/main.ts";
import { useQuickTime } from "../../quick-time.ts";
import { HostCluster } from "./host-cluster.ts";
import { COMMAND } from "./processes.ts";

/** Reports each printed line on stderr, so that a writer need not outrun the watch on a busy machine. */
const REPORTING = `data:text/javascript,const { stdout } = process, write = stdout.write.bind(stdout);
	stdout.write = (...given) => (console.error(), write(...given));`;

const watchWords = (cluster: HostCluster, words: string[]) => ["watch", ...words, ...cluster.flags()];

class Watching {
	out = "";
	error = "";
	private readonly child: ChildProcess;

	constructor(cluster: HostCluster, ...words: string[]) {
		const all = watchWords(cluster, words);
		this.child = spawn(process.execPath, [COMMAND, ...all], { stdio: ["ignore", "pipe", "pipe"] });
		this.child.stdout?.on("data", (data) => (this.out += data));
		this.child.stderr?.on("data", (data) => (this.error += data));
	}

	async until(isSo: () => boolean): Promise<void> {
		for (let look = 0; look < 2400 && !isSo(); look++) await new Promise((resolve) => setTimeout(resolve, 25));
		assert.ok(isSo(), `out: ${this.out} error: ${this.error}`);
	}

	/** @returns the exit code */
	async end(signal?: NodeJS.Signals): Promise<number | null> {
		const closed = once(this.child, "close");
		if (signal === undefined) this.child.stdout?.destroy();
		else this.child.kill(signal);
		return (await closed)[0];
	}
}

describe("balsa watch", () => {
	useQuickTime();
	const cluster = HostCluster.ofSuite(3);

	it("prints the changes from now on until Ctrl-C, which is no failure", async () => {
		await cluster.balsa("put", "colour", "red");
		const one = new Watching(cluster, "colour");
		await one.until(() => one.error.includes("watching from revision 2 on"));
		await cluster.balsa("put", "colour", "light\tblue");
		await cluster.balsa("put", "shape", "round");
		await cluster.balsa("delete", "colour");
		await one.until(() => one.out.includes("delete"));
		assert.equal(one.out, "2\tput\tcolour\tlight\\tblue\n4\tdelete\tcolour\t\n");
		assert.equal(await one.end("SIGINT"), 0);
	});

	it("obeys a signal that follows its first line at once", async () => {
		const output = { out: () => {}, error: () => void process.emit("SIGTERM") };
		assert.equal(await main(watchWords(cluster, ["colour"]), output), 0);
	});

	it("prints past changes of a prefix with the values before, as JSON or text, and ends with its reader", async () => {
		const json = new Watching(cluster, "", "--prefix", "--rev", "1", "--prev-value", "--json");
		await json.until(() => json.out.split("\n").length > 4);
		const lines = json.out
			.trim()
			.split("\n")
			.map((line) => JSON.parse(line));
		assert.deepEqual(lines[0], {
			revision: 1,
			type: "put",
			key: "colour",
			value: "red",
			createRevision: 1,
			version: 1,
			lease: 0,
		});
		assert.deepEqual(lines[3], {
			revision: 4,
			type: "delete",
			key: "colour",
			prevValue: "light\tblue",
			prevRevision: 2,
		});
		assert.equal(json.error, "");
		assert.equal(await json.end("SIGTERM"), 0);
		const text = new Watching(cluster, "s", "--from-key", "--rev", "1", "--prev-value");
		await text.until(() => text.out.includes("round"));
		assert.equal(text.out, "3\tput\tshape\tround\t\n");
		const ended = text.end();
		for (let value = 0; value < 3; value++) await cluster.balsa("put", "shape", String(value));
		assert.equal(await ended, 0);
	});

	it("says what is wrong with a command line, and that the history is shorter", async () => {
		assert.equal((await cluster.balsa("watch", "a", "--prefix", "--from-key")).code, 2);
		assert.equal((await cluster.balsa("watch", "")).code, 2);
		for (let value = 0; value < 140; value++) await cluster.balsa("put", "shape", String(value));
		const { code, error } = await cluster.balsa("watch", "colour", "--rev", "1");
		assert.equal(code, 1);
		assert.match(error, /COMPACTED: the history begins at revision (\d+): read the keys, or watch with --rev \1\n$/);
	});

	it("keeps more changes than the history and the pipe hold for a reader that pauses", async () => {
		const client = await cluster.client();
		const child = spawn(process.execPath, ["--import", REPORTING, COMMAND, ...watchWords(cluster, ["busy"])]);
		const report = () => once(child.stderr, "data", { signal: AbortSignal.timeout(60_000) });
		try {
			await report();
			// Each zero is printed as four characters, which makes 600 KB.
			for (let count = 0; count < 300; count++) await Promise.all([report(), client.put("busy", new Uint8Array(500))]);
			child.kill("SIGTERM");
			const [out, [code]] = await Promise.all([text(child.stdout), once(child, "exit")]);
			assert.deepEqual([code, out.match(/\tput\tbusy\t/g)?.length], [0, 300]);
		} finally {
			child.kill("SIGKILL");
		}
	});

	it("asks for no more while its reader has stopped, loses nothing, and still ends on a signal", async () => {
		const { revision } = JSON.parse((await cluster.balsa("put", "slow", "0", "--json")).out);
		for (const value of ["1", "2"]) await cluster.balsa("put", "slow", value);
		const lines: string[] = [];
		let read = () => {};
		const output = {
			out: (line: string) => void lines.push(line),
			error: () => {},
			drained: () => new Promise<void>((resolve) => (read = resolve)),
		};
		const ended = main(watchWords(cluster, ["slow", "--rev", `${revision}`]), output);
		for (const count of [1, 2]) {
			read();
			while (lines.length < count) await sleep(20);
			await sleep(100);
			assert.deepEqual([lines.length, lines.at(-1)], [count, `${revision + count - 1}\tput\tslow\t${count - 1}\n`]);
		}
		process.listeners("SIGTERM").at(-1)?.("SIGTERM");
		assert.equal(await ended, 0);
	});
});
