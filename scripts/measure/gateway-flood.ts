/**
 * `npm run check -- gateway-flood`: one client after the other asks too much of a gateway that this program has started, in front
 * of five boards. The gateway must stay below 300 MB, and go on serving two other clients. It needs Linux.
 */
import { type ChildProcess, execFileSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import type { ClientHttp2Session } from "node:http2";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { Option } from "commander";
import { expect, pause } from "../../host/emulator/expect.ts";
import { statePath } from "../../host/emulator/state.ts";
import { ROOT } from "../../host/paths.ts";
import { spawnTied } from "../../host/system/tied.ts";
import { check } from "../../host/terminal/key-output.ts";
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { integer } from "../../host/terminal/parse.ts";
import { type Boards, withBoards } from "../harness/boards/boards.ts";
import { runProgram, type Say } from "../harness/boards/program.ts";
import { Caller, call, frameOf, postOf } from "./gateway/caller.ts";
import { FLOODS } from "./gateway/floods.ts";

interface Options {
	readonly only: readonly string[];
	readonly seconds: number;
	readonly patience: number;
	readonly tls?: boolean;
}

const MEGABYTES_MAX = 300;
const REST_MS = 100;
const FULL_KEYS = 32;

/** @returns the options for a certificate that has signed itself */
function certify(folder: string): string[] {
	const [cert, key] = ["cert.pem", "key.pem"].map((name) => join(folder, name));
	const words = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=gateway".split(" ");
	execFileSync("openssl", [...words, "-addext", "subjectAltName=IP:127.0.0.1", "-out", cert, "-keyout", key], {
		stdio: "pipe",
	});
	return ["--cert-file", cert, "--key-file", key];
}

async function startGateway({ folder }: Boards, hasTls: boolean) {
	const tls = hasTls ? certify(folder) : [];
	const words = ["gateway", "--listen", "127.0.0.1:0", "--listen-metrics", "127.0.0.1:0", ...tls];
	const child = spawnTied(process.execPath, [join(ROOT, "host/cli/balsa.mjs"), ...words], {
		env: { ...process.env, BALSA_STATE: statePath(folder) },
		stdio: ["ignore", "pipe", "inherit"],
	});
	const [line] = await once(child.stdout as Readable, "data", { signal: AbortSignal.timeout(60_000) });
	const peak = () => /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${child.pid}/status`, "utf8"))?.[1];
	return {
		port: Number(/\d+/.exec(line)),
		certFile: tls[1],
		/** The most that the process has had since its start. */
		megabytes: () => Math.round((Number(peak()) * 1024) / 1e6),
	};
}

/** The flood has a process of its own, so that it delays the other clients only through the gateway. */
async function startFlood(name: string, port: number, certFile = ""): Promise<ChildProcess> {
	const words = [join(import.meta.dirname, "gateway/floods.ts"), name, `${port}`, certFile];
	const child = spawnTied(process.execPath, words, { cwd: ROOT, stdio: ["ignore", "pipe", "inherit"] });
	await once(child.stdout as Readable, "data", { signal: AbortSignal.timeout(60_000) });
	return child;
}

/** Puts by gRPC on a connection that stays, and gets by JSON on a new one. @returns true if both succeed */
async function isServed(caller: Caller, session: ClientHttp2Session, limitMs: number): Promise<boolean> {
	const key = Buffer.from("other");
	const socket = caller.socket();
	socket.write(postOf("kv/range", { key: key.toString("base64") }));
	const got = once(socket, "data").then(
		([head]) => String(head).startsWith("HTTP/1.1 200"),
		() => false,
	);
	const both = Promise.all([got, call(session, "KV.Put", frameOf("KV.Put", { key }))]);
	const [isGot, code] = (await Promise.race([both, pause(limitMs)])) ?? [];
	socket.destroy();
	return isGot === true && code === 0;
}

async function flood(boards: Boards, { only, patience, seconds, tls = false }: Options, say: Say) {
	await boards.leader();
	const writer = await boards.open();
	for (let at = 0; at < FULL_KEYS; at++) check(await writer.put(`full/${at}`, Buffer.alloc(500)));
	const gateway = await startGateway(boards, tls);
	const other = new Caller(gateway.port, gateway.certFile);
	const session = other.session();
	expect(await isServed(other, session, 1000 * patience), "the gateway to serve", "it does not");
	const rows = [];
	for (const name of only) {
		const row = { name, served: 0, failed: 0, slowestMs: 0, megabytes: 0 };
		const flooder = await startFlood(name, gateway.port, gateway.certFile);
		for (const endMs = performance.now() + 1000 * seconds; performance.now() < endMs; await pause(REST_MS)) {
			const startMs = performance.now();
			row[(await isServed(other, session, 1000 * patience)) ? "served" : "failed"]++;
			row.slowestMs = Math.max(row.slowestMs, Math.round(performance.now() - startMs));
		}
		flooder.kill("SIGKILL");
		row.megabytes = gateway.megabytes();
		rows.push(row);
		const others = `served ${row.served} times (slowest ${row.slowestMs} ms), and failed ${row.failed} times`;
		say(`${name}: at most ${row.megabytes} MB so far; the others were ${others}`);
	}
	const wrong = rows.filter(({ failed, megabytes }) => failed > 0 || megabytes >= MEGABYTES_MAX);
	expect(wrong.length === 0, `less than ${MEGABYTES_MAX} MB, and the others served`, JSON.stringify(wrong));
	return { floods: rows };
}

const names = Object.keys(FLOODS);
const command = npmCommand(
	"check -- gateway-flood",
	"Floods a gateway of its own, and checks its memory and its other clients.",
)
	.addOption(new Option("--only <flood...>", "some of the floods").choices(names).default(names, "all"))
	.option("--seconds <n>", "how long each flood lasts", integer(1, 600), 10)
	.option("--patience <seconds>", "how long the other clients wait; etcdctl has the default", integer(1, 600), 5)
	.option("--tls", "with TLS");
await runProgram<Options>(command, (options, say) =>
	withBoards("gateway-flood", (boards) => flood(boards, options, say)),
);
