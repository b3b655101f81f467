/** Both ways to install Balsa, each from a fresh clone to five emulated boards in an empty folder. The first follows the tutorial. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import {
	cpSync,
	existsSync,
	mkdirSync,
	mkdtempSync,
	readdirSync,
	readFileSync,
	rmSync,
	statSync,
	symlinkSync,
	writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { BUILD, ROOT, VERSION } from "../../host/paths.ts";
import { pathWithoutLinux } from "../../scripts/verify/test/other-system.ts";
import { blocksOf, pumpsIn } from "./blocks.ts";
import { membersIn, Program } from "./program.ts";

/** What a Moddable project includes: the manifests, and the folders that they name. */
const MODDABLE = [
	"manifest.json",
	"core",
	"application",
	"firmware",
	"platform/moddable",
	"platform/native",
	"examples/moddable",
];

/** @param type runs a line in the project, and returns its output */
type Task = (type: (line: string) => Promise<string>, launcher: Program) => Promise<void>;

describe("an installed Balsa", function () {
	// It only ends a hang. The tutorial computes for minutes, and shares the processors with other tests.
	this.timeout(1_200_000);
	let folder: string;
	let repository: string;
	let launcher: Program | undefined;

	async function run(cwd: string, [program, ...words]: string[], environment = {}): Promise<string> {
		// What `npm test` passes on would point npm at this checkout. But behind a proxy, npm needs the certificates.
		const inherited = Object.entries(process.env).filter(
			([name]) => !/^(npm_(?!config_cafile)|BALSA_STATE)/.test(name),
		);
		const env = { ...Object.fromEntries(inherited), npm_config_prefer_offline: "true", ...environment };
		return (await promisify(execFile)(program, words, { cwd, env, maxBuffer: 1 << 24 })).stdout;
	}

	async function filesOf(...paths: string[]): Promise<string[]> {
		const listed = await run(ROOT, ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", ...paths]);
		return listed.split("\0").filter((path) => path !== "" && existsSync(join(ROOT, path)));
	}

	before(async () => {
		folder = mkdtempSync(join(tmpdir(), "bi-"));
		repository = join(folder, "repository");
		// The working tree, because a clone would lack the changes that are not committed yet.
		for (const path of await filesOf()) cpSync(join(ROOT, path), join(repository, path), { verbatimSymlinks: true });
		const commit = ["-c", "user.name=test", "-c", "user.email=test@localhost", "commit", "--no-gpg-sign", "-qm", "all"];
		for (const words of [["init", "-q"], ["add", "."], commit]) await run(repository, ["git", ...words]);
	});
	afterEach(async () => {
		launcher?.child.kill("SIGTERM");
		await launcher?.ended();
	});
	after(() => rmSync(folder, { recursive: true, force: true }));

	/** @returns an empty project, with the package installed */
	async function install(name: string, what: string, environment = {}): Promise<string> {
		const project = join(folder, name);
		mkdirSync(project);
		await run(project, ["npm", "install", "--prefix", project, "--no-audit", what], environment);
		const entryPoints = ["application", "application-m", "application-f", "client", "library", "lsm"].map(
			(name) => `manifest-${name}.json`,
		);
		const lacking = [...(await filesOf(...MODDABLE)), ...entryPoints].filter(
			(path) => !existsSync(join(project, "node_modules/balsa", path)),
		);
		assert.deepEqual(lacking, []);
		const imports = 'for (const name of ["", "/client", "/core", "/node"]) await import("balsa" + name)';
		await run(project, ["node", "--input-type=module", "--eval", imports], environment);
		return project;
	}

	/** The cache begins with the checkout's sources and objects: a first build takes a minute. */
	function cacheIn(project: string): string {
		const cache = join(project, "cache/balsa", VERSION);
		mkdirSync(cache, { recursive: true });
		for (const name of ["vendor", "objects"]) {
			mkdirSync(join(BUILD, name), { recursive: true });
			symlinkSync(join(BUILD, name), join(cache, name));
		}
		return join(project, "cache");
	}

	function changesOf(path: string): string[] {
		const names = ["", ...readdirSync(path, { recursive: true, encoding: "utf8" })];
		return names.map((name) => `${name} ${statSync(join(path, name)).mtimeMs}`);
	}

	/** Runs five boards during a task. The package writes nothing into its folder, and no board outlives a killed launcher. */
	async function withBoards(project: string, start: string, variables: object, task: Task): Promise<void> {
		const environment = { ...variables, XDG_CACHE_HOME: cacheIn(project), XDG_DATA_HOME: join(project, "data") };
		// What `npx balsa` runs, without the time that npx takes.
		const direct = (line: string) => line.replace("npx balsa", "exec node_modules/.bin/balsa");
		const type = (line: string) => run(project, ["sh", "-c", direct(line)], environment);
		const before = changesOf(join(project, "node_modules/balsa"));
		assert.equal(await type("npx balsa --version"), `${VERSION}\n`);
		const started = new Program("sh", ["-c", `cd "$0" && ${direct(start)}`, project], environment);
		launcher = started;
		await started.until(() => /^Ready after/m.test(started.output) || started.child.exitCode !== null);
		const cluster = existsSync(join(project, "manifest.json")) ? "build/cluster" : "data/balsa/cluster";
		assert.equal(membersIn(join(project, cluster)).length, 5, started.output);
		await task(type, started);
		started.child.kill("SIGKILL");
		await started.until(() => membersIn(project).length === 0);
		assert.deepEqual(changesOf(join(project, "node_modules/balsa")), before);
	}

	/** Follows docs/tutorial.md as far as that is possible without chips. */
	async function followTutorial(empty: string, environment: object): Promise<void> {
		const blockWith = blocksOf("docs/tutorial.md");
		const project = join(empty, "pump");
		const typeBlock = (cwd: string, text: string, more = {}) =>
			run(cwd, ["sh", "-ec", blockWith(text).join("\n")], { ...environment, ...more });
		const before = changesOf(join(empty, "node_modules/balsa"));
		await typeBlock(empty, "balsa new");
		assert.deepEqual(changesOf(join(empty, "node_modules/balsa")), before);
		assert.match(await typeBlock(project, "npm test"), /pass 7\n. fail 0/);

		const main = join(project, "main.js");
		const sound = readFileSync(main, "utf8");
		writeFileSync(main, sound.replace('lead("pump")', 'lead("pump" + cluster.id)').replace(", record }", " }"));
		await assert.rejects(typeBlock(project, "npm test"), { stdout: /the rule does not hold/ });
		writeFileSync(main, sound);

		// What the `balsa start` of docs/install.md has left.
		const earlier = join(project, "data/balsa/cluster");
		mkdirSync(earlier, { recursive: true });
		writeFileSync(join(earlier, "identity.json"), "{}");
		await withBoards(project, blockWith("balsa start")[0], environment, async (type, started) => {
			assert.ok(started.output.includes(`Your earlier cluster keeps its keys in ${earlier}.`), started.output);
			const [elect, off, auto, kill, start, page] = blockWith("balsa elect");
			const pumps = () => pumpsIn(started.output);
			// `type` would end the loop with `exec`.
			await type(blockWith("balsa node pin")[0].replace("npx balsa", "node_modules/.bin/balsa"));
			await started.until(() => pumps().length === 1);
			const [, id] = /^board (\d)\t/.exec(await type(elect)) ?? assert.fail("no board leads");
			await type(off);
			await started.until(() => pumps().length === 0);
			await type(auto);
			await started.until(() => pumps().length === 1);
			await type(kill.replace("2", id));
			await started.until(() => pumps().length === 1 && pumps()[0] !== id);
			await type(start.replace("2", id));
			assert.match(await type(page), /http:\/\/127\.0\.0\.1:/);
		});
		// The project has its compiler.
		const lacking = { stderr: /NO_TOOLS: (?!.*tsc).*\$MODDABLE/s };
		await assert.rejects(typeBlock(project, "esp32 build", { MODDABLE: "/nowhere", IDF_PATH: "/nowhere" }), lacking);
	}

	it("comes from `npm pack`, which like the site needs no program that only Linux has", async () => {
		const environment = { PATH: pathWithoutLinux(join(folder, "path")) };
		const clone = join(folder, "clone");
		await run(folder, ["git", "clone", "-q", repository, clone]);
		await run(clone, ["npm", "pack", "--silent"], environment);
		assert.match(await run(clone, ["npm", "run", "site"], environment), /the page has \d+ KB/);
		await followTutorial(await install("packed", join(clone, `balsa-${VERSION}.tgz`), environment), environment);
	});

	it("comes from a git URL", async () =>
		withBoards(await install("fetched", `git+file://${repository}`), "npx balsa start", {}, async (type) => {
			assert.equal(await type("npx balsa put hello world"), "revision 1\n");
			assert.equal(await type("npx balsa node kill 2"), "board 2 is off\n");
			assert.equal(await type("npx balsa get hello"), "world\n");
		}));
});
