/**
 * The workload of sim/bench/store.ts on two other stores, for comparison. Neither is a dependency: a line says how to get
 * one that is missing.
 */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { PROFILE_F } from "../../core/limits";
import { KEY_BYTES, KeyDraw } from "../../sim/bench/store";

const SECTOR_BYTES = 4096;
const SECTORS = PROFILE_F.treeSectors ?? 0;
const LOOKUPS = 1000;
/** littlefs reads through its directory for each file, so 10,000 files would take hours. */
const FILES = 1000;

const rounded = (number: number) => Math.round(100 * number) / 100;
const textOf = (draw: KeyDraw) => Buffer.from(draw.key).toString();

/**
 * A B-tree with a cache of three pages, which is the tree's 12 KiB. It commits every 1,024 puts, as often as the tree
 * takes a snapshot. The figures are the bytes of its system calls, which Linux counts.
 */
export function measureSqlite(puts: number): object {
	const draw = new KeyDraw(PROFILE_F.keys);
	const script = ["pragma page_size=4096; pragma cache_size=3; pragma synchronous=off;"];
	script.push("create table t(k blob primary key, v blob) without rowid;");
	const mark = () => script.push(".stats on", "select 1;", ".stats off");
	const write = (count: number): number => {
		let bytes = 0;
		for (let put = 0; put < count; put++) {
			draw.next();
			bytes += KEY_BYTES + draw.valueBytes;
			if (put % PROFILE_F.snapshotEvery === 0) script.push(put === 0 ? "begin;" : "commit; begin;");
			script.push(`replace into t values('${textOf(draw)}', randomblob(${draw.valueBytes}));`);
		}
		script.push("commit;");
		mark();
		return bytes;
	};
	write(PROFILE_F.keys);
	const pairBytes = write(puts);
	script.push("begin;");
	for (const isMissing of [false, true]) {
		for (let get = 0; get < LOOKUPS; get++) {
			draw.next(isMissing);
			script.push(`select 1 from t where k = '${textOf(draw)}' and length(v) = 0;`);
		}
		mark();
	}
	const folder = mkdtempSync(join(tmpdir(), "balsa-sqlite-"));
	const { stdout } = spawnSync("sqlite3", [join(folder, "db")], { input: script.join("\n"), encoding: "utf8" });
	rmSync(folder, { recursive: true });
	const numbers = (name: RegExp) => [...(stdout ?? "").matchAll(name)].map((found) => Number(found[1]));
	const written = numbers(/Bytes sent to write\(\): +(\d+)/g);
	// This counter starts again each time that it is printed.
	const misses = numbers(/Page cache misses: +(\d+)/g);
	if (written.length !== 4) return { bench: "store", store: "SQLite", missing: "apt-get install sqlite3, on Linux" };
	const blocks = (pages: number) => ({ bytes_in_blocks_of_256: rounded((pages * SECTOR_BYTES) / 256 / LOOKUPS) });
	return {
		bench: "store",
		store: "SQLite",
		keys: PROFILE_F.keys,
		memory_bytes: Math.max(...numbers(/Memory Used: +\d+ \(max (\d+)\)/g)),
		puts,
		written_per_byte_of_key_and_value: rounded((written[1] - written[0]) / pairBytes),
		erases_per_1000_puts: rounded((1000 * (written[1] - written[0])) / SECTOR_BYTES / puts),
		get: blocks(misses[2]),
		miss: blocks(misses[3]),
	};
}

type Callback = (configuration: number, block: number, offset: number, buffer: number, length: number) => number;

/** What the npm package `littlefs` offers. It can write files, but not read them. */
interface Littlefs {
	readonly HEAPU8: Uint8Array;
	addFunction(callback: Callback, signature: string): number;
	cwrap(name: string, result: string, parameters: readonly string[]): (...values: (number | string)[]) => number;
	_new_lfs(): number;
	_new_lfs_config(read: number, program: number, erase: number, sync: number, blocks: number, bytes: number): number;
	_lfs_format(system: number, configuration: number): number;
	_lfs_mount(system: number, configuration: number): number;
}

async function loadLittlefs(): Promise<Littlefs | null> {
	let path: string;
	try {
		path = createRequire(join(process.cwd(), "package.json")).resolve("littlefs");
	} catch {
		return null;
	}
	const { default: create } = await import(pathToFileURL(path).href);
	return create({ wasmBinary: readFileSync(path.replace(/js$/, "wasm")) });
}

/** A file for each key, in one directory. Each put is durable by itself. */
export async function measureLittlefs(): Promise<object> {
	const library = await loadLittlefs();
	if (library === null) return { bench: "store", store: "littlefs", missing: "npm install --no-save littlefs@0.1.0" };
	const flash = new Uint8Array(SECTORS * SECTOR_BYTES).fill(0xff);
	const sums = { read: 0, written: 0, erases: 0 };
	const read: Callback = (_, block, offset, buffer, length) => {
		sums.read += length;
		library.HEAPU8.set(flash.subarray(block * SECTOR_BYTES + offset, block * SECTOR_BYTES + offset + length), buffer);
		return 0;
	};
	const program: Callback = (_, block, offset, buffer, length) => {
		sums.written += length;
		flash.set(library.HEAPU8.subarray(buffer, buffer + length), block * SECTOR_BYTES + offset);
		return 0;
	};
	const erase: Callback = (_, block) => {
		sums.erases++;
		flash.fill(0xff, block * SECTOR_BYTES, (block + 1) * SECTOR_BYTES);
		return 0;
	};
	const [onRead, onProgram] = [read, program].map((callback) => library.addFunction(callback, "iiiiii"));
	const [onErase, onSync] = [library.addFunction(erase, "iii"), library.addFunction(() => 0, "ii")];
	const configuration = library._new_lfs_config(onRead, onProgram, onErase, onSync, SECTORS, SECTOR_BYTES);
	const system = library._new_lfs();
	if (library._lfs_format(system, configuration) !== 0 || library._lfs_mount(system, configuration) !== 0)
		throw new Error("littlefs does not mount its flash");
	const writeFile = library.cwrap("lfs_write_file", "number", ["number", "string", "string", "number"]);
	const draw = new KeyDraw(FILES);
	let pairBytes = 0;
	for (let put = 0; put < 3 * FILES; put++) {
		if (put === FILES) pairBytes = sums.read = sums.written = sums.erases = 0;
		draw.next();
		pairBytes += KEY_BYTES + draw.valueBytes;
		writeFile(system, textOf(draw).replace("/", "-"), "v".repeat(draw.valueBytes), draw.valueBytes);
	}
	return {
		bench: "store",
		store: "littlefs",
		keys: FILES,
		puts: 2 * FILES,
		written_per_byte_of_key_and_value: rounded(sums.written / pairBytes),
		erases_per_1000_puts: rounded((1000 * sums.erases) / (2 * FILES)),
		put: { bytes_read_in_blocks_of_256: Math.round(sums.read / 256 / (2 * FILES)) },
	};
}
