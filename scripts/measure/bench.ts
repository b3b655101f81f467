/**
 * `npm run bench`: measures what an entry costs on five whole nodes, and prints JSON lines. On Node.js it counts
 * entries per second. On an emulated RV32IMC it counts instructions, which are the same in every run. Its first lines are
 * those of the images of an ESP32, with a model of each chip's time.
 */
import { spawnSync } from "node:child_process";
import { InvalidArgumentError } from "commander";
import { PROFILE_F_PARTITION_BYTES } from "../../core/limits.ts";
import { buildBoard } from "../../host/build/emulated/build.ts";
import { EmulatedBoard } from "../../host/build/emulated/emulator.ts";
import { withSdk } from "../../host/build/moddable/build.ts";
import { EXTERNAL_MEMORY, WIDE_MEMORY } from "../../host/build/toolchain/memory.ts";
import { CORTEX_M, type Processor, RISCV } from "../../host/build/toolchain/processors.ts";
import { ROOT } from "../../host/paths.ts";
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { integer } from "../../host/terminal/parse.ts";
import { NODE_CIPHER } from "../../platform/node/drivers/cipher.ts";
import { WORST_CASES } from "../../sim/bench/aging.ts";
import { BOOTS, measureBoot, measureScrubbing } from "../../sim/bench/boot.ts";
import { CIPHER_LINES, measureCipher } from "../../sim/bench/cipher.ts";
import { measureFilter } from "../../sim/bench/filter.ts";
import { APPENDS, measureFlash } from "../../sim/bench/flash.ts";
import { BATCH, measureKeys, OPERATIONS, SIZES } from "../../sim/bench/keys.ts";
import { measureRequests, REQUESTS } from "../../sim/bench/requests.ts";
import { type Meter, measure, SHAPES } from "../../sim/bench/run.ts";
import { StoreBench } from "../../sim/bench/store.ts";
import { measureCatchUp, TURN_LINES } from "../../sim/bench/turns.ts";
import { measureWaits } from "../../sim/bench/waits.ts";
import { measureWear, WEAR_LOADS } from "../../sim/bench/wear.ts";
import { buildBounds, countBounds } from "./bounds.ts";
import { countGarbage } from "./chip/garbage.ts";
import { IMAGES, measureImage } from "./chip/measure.ts";
import { startBoards, startProcesses } from "./cluster/balsa-subjects.ts";
import { compareClusters } from "./cluster/compare.ts";
import { startEtcd } from "./cluster/etcd-subject.ts";
import { compareWaits } from "./cluster/waits.ts";
import { measureList } from "./esp32/pump.ts";
import { compareWithEtcdRaft } from "./etcd-raft.ts";
import { buildProgram, measureSuite, SUITES } from "./program/measure.ts";
import { benchProject } from "./project.ts";
import { measureScans } from "./scans.ts";

const ENTRIES = 128_000;
const WARM_UP = 64_000;
/** Batches of requests of each kind. */
const BATCHES = 500;
/** Of the measurement with `--keys`. */
const DEATHS = 15;
const COMMANDS = 1_000_000;
/** Of the measurement with `--store`. */
const STORE_PUTS = 60_000;
const FILTER_LOOKUPS = 10_000_000;
const CIPHER_ROUNDS = 10_000;
const PROFILE_SYMBOLS = 20;
const BOARD_TIMEOUT_MS = 600_000;
/** No command may wait longer for a snapshot, in the time that a chip needs to erase a sector. */
const WAIT_ERASES_MAX = 2;

/** Figures of a line that have a limit. */
interface Checked {
	readonly allocated?: number;
	readonly logarithm?: number;
	readonly longest_wait_erases?: number;
	readonly ratio?: number;
}

const entriesOf = (text: string): number => {
	const entries = integer(64, 1_000_000_000)(text);
	if (entries % 64 !== 0) throw new InvalidArgumentError("It must be a multiple of 64.");
	return entries;
};

const NODE_METER: Meter = {
	runtime: "node",
	ticks: () => performance.now() * 1000,
	slots: () => 0,
	chunkBytes: () => 0,
	collections: () => 0,
};

function benchNode(entries: number): void {
	for (const shape of SHAPES) {
		console.log(
			measure(NODE_METER, shape, WARM_UP, entries, (ticks, count) => ({
				entries_per_second: Math.round((count / ticks) * 1e6),
			})),
		);
	}
	const unit = (ticks: number, count: number) => ({ microseconds: Math.round((ticks * 10) / count) / 10 });
	measureRequests(NODE_METER, BATCHES, unit, (line) => console.log(line));
	for (const batch of APPENDS) console.log(measureFlash(batch));
}

function bootNode(): void {
	const unit = (ticks: number) => ({ milliseconds: Math.round(ticks) / 1000 });
	const clock = () => performance.now() * 1000;
	for (const boot of BOOTS) console.log(measureBoot("node", clock, boot, unit));
	console.log(measureScrubbing("node", clock, unit));
}

/** Runs 1,000,000 commands. */
function keysNode(): void {
	const rounds = Math.ceil(COMMANDS / (OPERATIONS.length * SIZES.length * BATCH));
	const unit = (ticks: number) => ({ nanoseconds: Math.round(ticks * 1000) });
	for (const line of measureKeys("node", () => performance.now() * 1000, rounds, unit)) console.log(line);
}

function storeNode(): void {
	const line = new StoreBench().measure(NODE_METER, STORE_PUTS, "microseconds", Math.round);
	console.log(line);
	const { buffer_bytes, get, miss, write_amplification } = JSON.parse(line);
	if (buffer_bytes > 12 * 1024) throw new Error("the tree's buffers take more than 12 KiB");
	if (write_amplification > 9) throw new Error("a record is written more than nine times");
	if (get.bytes_in_blocks_of_256 > 3 || miss.bytes_in_blocks_of_256 > 1.1) throw new Error("a lookup reads too much");
	const errors = measureFilter(FILTER_LOOKUPS);
	console.log(JSON.stringify({ bench: "filter", ...errors }));
	if (errors.falseNegatives > 0 || Math.abs(errors.falsePositiveRate / errors.formula - 1) > 0.2)
		throw new Error("the filters err more than their formula says");
}

/** Counts only the time of the flash. */
function turnsNode(): void {
	for (const bytes of [2 * 1024 * 1024, PROFILE_F_PARTITION_BYTES]) console.log(measureCatchUp(bytes));
}

function cipherNode(): void {
	const unit = (ticks: number) => ({ microseconds: Math.round(ticks * 10) / 10 });
	const clock = () => performance.now() * 1000;
	for (const line of measureCipher(NODE_CIPHER, "node", clock, CIPHER_ROUNDS, unit)) console.log(line);
}

let counting: Processor | undefined;

/** Installs the tools for RV32IMC. Where that fails, the set-up says why, and the emulated board's Cortex-M counts. */
function countingProcessor(): Processor {
	const setUp = () => spawnSync("node", ["host/build/setup.mjs", "--riscv"], { cwd: ROOT, stdio: ["ignore", 2, 2] });
	counting ??= setUp().status === 0 ? RISCV : CORTEX_M;
	return counting;
}

async function onBoard(
	name: "bench" | "boot" | "cipher" | "keys" | "store" | "turns" | "waits",
	expected: number,
	isInterpreted = interpreter,
): Promise<void> {
	const report = (line: string) => console.error(line);
	// Only the emulated board has the times of a flash chip.
	const processor = name === "waits" ? CORTEX_M : countingProcessor();
	const { path } = await buildBoard({
		processor,
		entry: `scripts/measure/firmware/${name}.firmware.ts`,
		name,
		memory: ["keys", "store", "turns"].includes(name) ? EXTERNAL_MEMORY : WIDE_MEMORY,
		isInterpreted,
		report,
	});
	const board = new EmulatedBoard({ elf: path, processor, deterministic: true, exitOnReset: true });
	const code = await board.wait(BOARD_TIMEOUT_MS);
	const lines = board.output.split("\n").filter((line) => line.startsWith("{"));
	for (const line of lines) {
		const runtime = isInterpreted ? "xs-board, interpreter" : "xs-board";
		console.log(JSON.stringify({ ...JSON.parse(line.replace("xs-board", runtime)), processor: processor.name }));
		const { allocated = 0, logarithm = Infinity, longest_wait_erases = 0, ratio = 0 } = JSON.parse(line) as Checked;
		if (allocated > 0) throw new Error("the store allocates in steady state");
		if (ratio > logarithm) throw new Error("a cost grows faster than the logarithm of the number of keys");
		if (longest_wait_erases > WAIT_ERASES_MAX) throw new Error("a command waits for more than two sector erases");
	}
	if (code !== 0 || lines.length !== expected) throw new Error(`the board ended with ${code}:\n${board.output}`);
}

async function boundsBoard(): Promise<void> {
	for (const image of ["default", "mcconfig"] as const) {
		const counter = await buildBounds(image, countingProcessor());
		const line = { bench: "bounds", runtime: `xs-board, ${image} image`, processor: counter.processor.name };
		for (const worst of WORST_CASES)
			console.log(JSON.stringify({ ...line, ...worst, ...(await countBounds(counter, worst)) }));
	}
}

/** @param symbols so many lines of a put's profile follow those of each image */
async function benchChips(symbols = 0): Promise<void> {
	if (countingProcessor() !== RISCV) return console.error("The model of the chips is left out: it needs RV32IMC.");
	for (const [image, how] of Object.entries(IMAGES)) {
		const { entry, loads, profiles } = await measureImage(how);
		for (const load of loads) console.log(JSON.stringify({ bench: "chip", image, nodes: 5, ...load }));
		console.log(JSON.stringify({ ...entry, runtime: `xs-board, ${image} image` }));
		for (const line of profiles[0].symbols.slice(0, symbols))
			console.log(JSON.stringify({ bench: "chip profile", image, ...line }));
		if (how.isInterpreted) continue;
		const harness = profiles[0].functions.filter(({ symbol }) => symbol.startsWith("sim/"));
		const percent =
			Math.round(harness.reduce((sum, each) => sum + (1000 * each.instructions) / loads[0].instructions, 0)) / 10;
		console.log(
			JSON.stringify({ bench: "harness", runtime: "xs-board", shape: "depth1", of: "a put with a key", percent }),
		);
	}
}

async function benchScans(): Promise<void> {
	if (node || !board)
		console.log(JSON.stringify({ bench: "flash bytes read", profile: "F", ...(await measureScans()) }));
	if (node && !board) return;
	const processor = countingProcessor();
	for (const profile of ["A", "F"])
		for (const line of await measureList(profile, processor, interpreter))
			console.log(JSON.stringify({ bench: "list", profile, ...line, processor: processor.name }));
}

async function benchProgram(): Promise<void> {
	if (countingProcessor() !== RISCV) return console.error("A program's calls are left out: they need RV32IMC.");
	const image = await buildProgram();
	for (const suite of SUITES)
		for (const row of await measureSuite(image, suite))
			console.log(JSON.stringify({ bench: "program", suite, ...row }));
}

async function benchBoard(): Promise<void> {
	await onBoard("bench", SHAPES.length + REQUESTS.length);
	if (!interpreter) await onBoard("bench", SHAPES.length + REQUESTS.length, true);
}

const {
	board,
	boot,
	bounds,
	chips,
	cipher,
	cluster,
	entries,
	etcdRaft,
	garbage,
	interpreter,
	keys,
	members,
	node,
	program,
	project,
	recovery,
	rounds,
	scans,
	store,
	turns,
	waits,
	wear,
} = npmCommand(
	"bench",
	"Prints a line of JSON for each runtime and shape. The figures are for all five nodes. Messages are UDP datagrams between nodes, wire bytes are their payload, and body bytes are the payload without frame and tag.",
)
	.option("--node", "measure only on Node.js")
	.option("--board", "measure only on an emulated processor")
	.option("--interpreter", "measure the plain engine, without compact code")
	.option(
		"--boot",
		"measure how one node boots, with a full log or a snapshot, and what it costs to read the flash again while idle",
	)
	.option(
		"--bounds",
		"count the worst boots and turns on aged flash, with the engine that an ESP32 has; takes some minutes",
	)
	.option(
		"--chips",
		"measure only the images of an ESP32, by a model of each chip, and print where a put spends its time",
	)
	.option("--garbage", "count what 10,000 writes allocate in the engine of the SDK that $MODDABLE names")
	.option("--cipher", "measure only the cryptography: calls, and on the board also entries of a cluster with a key")
	.option("--cluster", "print tables of what a client feels: with five boards, and with processes beside those of etcd")
	.option("--members <n>", "with --cluster: number of processes of each kind", integer(3, 7), 5)
	.option(
		"--recovery",
		"with --cluster: only a watch at a follower and 15 deaths of a leader, with three processes of each kind",
	)
	.option(
		"--rounds <n>",
		"with --cluster or --etcd-raft: runs of each load, of which the best counts",
		integer(1, 100),
		5,
	)
	.option("--etcd-raft", "print a table of entries a second on Node.js, beside those of etcd/raft; fetches Go first")
	.option("--keys", "measure how the costs of the store grow with its keys: 100, 1,000 and 8,000 in profile L")
	.option(
		"--program",
		"measure each call and recipe, the page and the idle examples: instructions, longest turn and stack",
	)
	.option("--project", "time the tests and `balsa esp32 memory` of a new site; takes some minutes")
	.option("--scans", "measure what `list`, a queue and `lastKnown` cost a program, in instructions and reads of flash")
	.option("--store", "measure the LSM tree of profile F when it is full, and its filters")
	.option(
		"--turns",
		"measure profile F: its longest turns on the board, and on Node.js how long a member needs until it votes",
	)
	.option("--waits", "measure how long commands wait while a full node takes snapshots, with the times of a flash chip")
	.option("--wear", "count the erases of each sector, and print how many years a flash lasts; takes some minutes")
	.option("--entries <n>", "number of entries on Node.js", entriesOf, ENTRIES)
	.parse()
	.opts<{
		board?: boolean;
		boot?: boolean;
		bounds?: boolean;
		chips?: boolean;
		cipher?: boolean;
		cluster?: boolean;
		members: number;
		rounds: number;
		entries: number;
		etcdRaft?: boolean;
		garbage?: boolean;
		interpreter?: boolean;
		keys?: boolean;
		node?: boolean;
		program?: boolean;
		project?: boolean;
		recovery?: boolean;
		scans?: boolean;
		store?: boolean;
		turns?: boolean;
		waits?: boolean;
		wear?: boolean;
	}>();
const plan = { rounds, milliseconds: 1000 };
const isApart = bounds || chips || garbage || program || project || scans;
const isSpecial = [boot, cipher, cluster, etcdRaft, keys, recovery, store, turns, waits, wear].some(Boolean);
if (bounds) await boundsBoard();
else if (chips) await benchChips(PROFILE_SYMBOLS);
else if (program) await benchProgram();
else if (project) await benchProject();
else if (scans) await benchScans();
else if (garbage) process.exitCode = await withSdk(countGarbage);
else if (!isSpecial && (board || !node)) await benchChips();
if (!isApart && (node || wear || !board)) {
	if (cluster && recovery) await compareWaits([() => startProcesses(3), () => startEtcd(3)], DEATHS, console.log);
	else if (cluster) await compareClusters([() => startProcesses(members), () => startEtcd(members)], plan, console.log);
	else if (etcdRaft) await compareWithEtcdRaft(WARM_UP, entries, rounds);
	else if (boot) bootNode();
	else if (cipher) cipherNode();
	else if (keys) keysNode();
	else if (store) storeNode();
	else if (turns) turnsNode();
	else if (waits) console.log(measureWaits("node", () => performance.now() * 1000));
	else if (wear) for (const load of WEAR_LOADS) console.log(measureWear(load));
	else benchNode(entries);
}
if (!isApart && !wear && (board || !(node || etcdRaft || recovery))) {
	if (cluster) await compareClusters([() => startBoards(interpreter)], plan, console.log);
	else if (boot) await onBoard("boot", BOOTS.length + 1);
	else if (cipher) await onBoard("cipher", CIPHER_LINES + 2 * SHAPES.length);
	else if (keys) await onBoard("keys", OPERATIONS.length * SIZES.length);
	else if (store) await onBoard("store", 1);
	else if (turns) await onBoard("turns", TURN_LINES);
	else if (waits) await onBoard("waits", 1);
	else await benchBoard();
}
