/**
 * `npm run check -- gateway-load`: many clients of etcd write to five boards through `balsa gateway`. No write may be lost or
 * doubled, and the gateway's memory must not grow. Native clients then do the same, for comparison.
 */
import { once } from "node:events";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { PROFILE_M } from "../../core/limits.ts";
import { expect, pause } from "../../host/emulator/expect.ts";
import { statePath } from "../../host/emulator/state.ts";
import { ROOT } from "../../host/paths.ts";
import { spawnTied } from "../../host/system/tied.ts";
import { check } from "../../host/terminal/key-output.ts";
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { integer } from "../../host/terminal/parse.ts";
import { type Boards, withBoards } from "../harness/boards/boards.ts";
import { runProgram, type Say } from "../harness/boards/program.ts";
import { compare, type KeyRecord } from "../harness/boards/writer.ts";
import { EtcdClient } from "../harness/etcd-client.ts";

interface Options {
	readonly clients: number;
	readonly minutes: number;
}

/** Megabytes after a collection: of objects and buffers, and of the whole process. */
interface Memory {
	readonly live: number;
	readonly resident: number;
}

type Put = (key: string, value: string) => Promise<unknown>;

/** The gateway has as many sessions. */
const NATIVE_SESSIONS = 4;
/** After each minute, so that both meet the same load of the machine. */
const NATIVE_MS = 6000;
const MINUTE_MS = 60_000;
/** How much larger the process may be in the second half of the time than in the first. */
const GROWTH_MAX = 1.1;

async function startGateway(boards: Boards) {
	const words = [
		...["--expose-gc", "--import", join(import.meta.dirname, "live-memory.mjs")],
		join(ROOT, "host/cli/balsa.mjs"),
		"gateway",
		"--listen",
		"127.0.0.1:0",
		"--listen-metrics",
		"127.0.0.1:0",
	];
	// The kernel ends it when this process ends.
	const child = spawnTied(process.execPath, words, {
		env: { ...process.env, BALSA_STATE: statePath(boards.folder) },
		stdio: ["ignore", "pipe", "inherit", "ipc"],
	});
	const soon = () => ({ signal: AbortSignal.timeout(MINUTE_MS) });
	const [line] = await once(child.stdout as Readable, "data", soon());
	const memory = async (): Promise<Memory> => {
		child.send("measure");
		const [{ liveBytes, residentBytes }] = await once(child, "message", soon());
		return { live: Math.round(liveBytes / 1e5) / 10, resident: Math.round(residentBytes / 1e6) };
	};
	return { address: `127.0.0.1:${/\d+/.exec(line)}`, memory };
}

function expectFlat(megabytes: readonly Memory[]): void {
	for (const kind of ["live", "resident"] as const) {
		const all = megabytes.map((memory) => memory[kind]);
		const early = Math.max(...all.slice(0, Math.ceil(all.length / 2)));
		expect(Math.max(...all) <= GROWTH_MAX * early, `the gateway's ${kind} memory to stay flat`, `${all.join(" ")} MB`);
	}
}

/** Lets each client write its key for some time. @returns acknowledged writes a second */
async function write(puts: readonly Put[], records: readonly KeyRecord[], milliseconds: number): Promise<number> {
	const startMs = performance.now();
	let writes = 0;
	const loop = async (record: KeyRecord, at: number) => {
		while (performance.now() - startMs < milliseconds) {
			const value = `${record.acknowledged + record.unknown.length}`;
			try {
				await puts[at % puts.length](`key${at}`, value);
				record.last = value;
				record.acknowledged++;
				writes++;
			} catch {
				record.unknown.push(value);
				await pause(1000);
			}
		}
	};
	await Promise.all(records.map(loop));
	return Math.round((1000 * writes) / (performance.now() - startMs));
}

async function load(boards: Boards, { clients, minutes }: Options, say: Say) {
	await boards.leader();
	const gateway = await startGateway(boards);
	const records = Array.from({ length: clients }, (): KeyRecord => ({ acknowledged: 0, last: "", unknown: [] }));
	const ofEtcd = records.map((): Put => {
		const client = new EtcdClient(gateway.address);
		return (key, value) => client.call("KV.Put", { key: Buffer.from(key), value: Buffer.from(value) });
	});
	const natives = await Promise.all(Array.from({ length: NATIVE_SESSIONS }, () => boards.open()));
	const ofBalsa = natives.map(
		(client): Put =>
			async (key, value) =>
				check(await client.put(key, value)),
	);
	const megabytes: Memory[] = [];
	const ratios: number[] = [];
	for (let minute = 1; minute <= minutes; minute++) {
		const through = await write(ofEtcd, records, MINUTE_MS);
		const { live, resident } = await gateway.memory();
		megabytes.push({ live, resident });
		const native = await write(ofBalsa, records, NATIVE_MS);
		expect(through > 0 && native > 0, "writes to be acknowledged", "none was");
		ratios.push(through / native);
		say(
			`minute ${minute}: ${through} writes a second through the gateway (${live} MB live, ${resident} MB resident), ${native} without it`,
		);
	}
	for (const [at, record] of records.entries()) compare(`key${at}`, record, await boards.client.get(`key${at}`));
	expectFlat(megabytes);
	return {
		acknowledged: records.reduce((sum, { acknowledged }) => sum + acknowledged, 0),
		failed: records.reduce((sum, { unknown }) => sum + unknown.length, 0),
		megabytes,
		medianRatio: Number(ratios.sort((one, other) => one - other)[minutes >> 1].toFixed(2)),
	};
}

const command = npmCommand(
	"check -- gateway-load",
	"Lets many clients of etcd write to five boards, and checks every write.",
)
	.option("--clients <n>", "each has its own connection and its own key", integer(1, PROFILE_M.keys), 200)
	.option("--minutes <n>", "how long", integer(1, 10_000), 10);
await runProgram<Options>(command, async (options, say) => {
	const report = await withBoards("gateway-load", (boards) => load(boards, options, say));
	say(
		`${report.acknowledged} writes acknowledged, ${report.failed} calls failed. None is lost, and none happened twice.`,
	);
	say(`The gateway has ${report.medianRatio} of the native client's throughput (the median of the minutes).`);
	return report;
});
