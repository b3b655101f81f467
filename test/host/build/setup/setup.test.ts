import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import {
	cpSync,
	existsSync,
	mkdirSync,
	mkdtempSync,
	readdirSync,
	readFileSync,
	rmSync,
	symlinkSync,
	writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { vendor } from "../../../../host/build/setup/vendor.mjs";
import { ROOT } from "../../../../host/paths.ts";

const FOLDERS = (process.env["PATH"] ?? "").split(delimiter);

/** @returns the path of a program on this machine */
function pathOf(program: string): string | undefined {
	return FOLDERS.map((folder) => join(folder, program)).find((path) => existsSync(path));
}

const itWith = (program: string) => (pathOf(program) === undefined ? it.skip : it);

/** Runs a program on a terminal. On macOS, `pty.spawn` of the system's Python 3.9 misses the program's end. */
const TERMINAL = `
import contextlib, os, pty, sys
child, terminal = pty.fork()
if child == 0: os.execv(sys.argv[1], sys.argv[1:])
os.write(terminal, sys.stdin.buffer.read())
with contextlib.suppress(OSError):
    while output := os.read(terminal, 1024): os.write(1, output)
sys.exit(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]))
`;

describe("setup", () => {
	let folder: string;
	let path: string;
	beforeEach(() => {
		folder = mkdtempSync(join(tmpdir(), "balsa-setup-"));
		path = join(folder, "path");
		mkdirSync(path);
		// The set-up alone, as in a fresh clone, with a PATH that holds only the test's programs.
		for (const part of ["host/build/setup", "host/build/setup.mjs", "platform/node/files/lock.mjs"])
			cpSync(join(ROOT, part), join(folder, part), { recursive: true });
		writeFileSync(join(folder, "package-lock.json"), "{}");
		symlinkSync(process.execPath, join(path, "node"));
		link("sh", "rm", "mkdir", "mv", "sleep");
	});
	afterEach(() => rmSync(folder, { recursive: true, force: true }));

	/** Adds programs of this machine to the PATH. */
	function link(...names: string[]): void {
		for (const name of names) symlinkSync(pathOf(name) ?? assert.fail(name), join(path, name));
	}

	/** Adds a one-line program to the PATH. */
	const fake = (line: string, ...names: string[]) => {
		for (const name of names) writeFileSync(join(path, name), `#!/bin/sh\n${line}\n`, { mode: 0o755 });
	};
	const words = (...options: string[]) => [join(folder, "host/build/setup.mjs"), ...options];
	const start = (...options: string[]) =>
		spawnSync(process.execPath, words(...options), { env: { PATH: path }, encoding: "utf8" });

	it("prints its help and changes nothing", () => {
		const result = start("--help");
		assert.equal(result.status, 0);
		assert.match(result.stdout, /^usage: /);
		assert.equal(existsSync(join(folder, "build")), false);
	});

	it("refuses an unknown argument", () => {
		const result = start("--hlep");
		assert.equal(result.status, 2);
		assert.match(result.stderr, /unknown argument --hlep/);
	});

	it("names the programs to install and ends with 2 when there is no apt", () => {
		fake("exit 0", "qemu-system-arm", "xz");
		const result = start("--boards");
		assert.equal(result.status, 2);
		assert.deepEqual(result.stderr.split("\n"), [
			"setup: these are missing, and there is no apt-get to install them with (names as in Debian): gcc-arm-none-eabi libnewlib-arm-none-eabi gcc libc6-dev",
			"Install them, then start again. On macOS:",
			"  brew install --cask gcc-arm-embedded",
			"  xcode-select --install",
			"`balsa start --processes` runs a cluster without them.",
			"",
		]);
	});

	for (const [program, line] of Object.entries({
		dnf: "install qemu-system-arm arm-none-eabi-gcc-cs arm-none-eabi-newlib gcc glibc-devel xz",
		pacman: "-S --needed qemu-system-arm arm-none-eabi-gcc arm-none-eabi-newlib gcc glibc xz",
	}))
		it(`names the packages of a system with ${program}`, () => {
			fake("exit 0", program);
			const { status, stderr } = start("--boards");
			assert.deepEqual([status, stderr.split("\n")[1]], [2, `  sudo ${program} ${line}`]);
		});

	for (const [offered, expected, specs] of [
		["*", "libnewlib", "nano"],
		["picolibc*", "picolibc", "picolibc"],
	])
		it(`installs ${expected} if apt's new lists offer ${offered}`, () => {
			link("env");
			fake("exit 0", "qemu-system-arm", "gcc", "xz");
			fake("mkdir node_modules", "npm");
			fake('echo "$@" > "$PATH/did-$2"', "apt-get");
			fake(`test -f "$PATH/did-update" && case $2 in ${offered}) echo Package ;; esac`, "apt-cache");
			fake(`case $1 in *=${specs}.specs) test -f "$PATH/did-install" && echo / ;; esac`, "arm-none-eabi-gcc");
			for (const name of ["xs", "lwip", "mbedtls"]) mkdirSync(join(folder, "build/vendor", name), { recursive: true });
			const asRoot = "--import=data:text/javascript,process.getuid=()=>0";
			const { status, stderr } = spawnSync(process.execPath, [asRoot, ...words("--boards")], { env: { PATH: path } });
			assert.equal(status, 0, String(stderr));
			assert.match(
				readFileSync(join(path, "did-install"), "utf8"),
				new RegExp(`recommends ${expected}-arm-none-eabi\n`),
			);
		});

	it("goes on without apt if the programs are there, and skips the tests that lack theirs", () => {
		fake("echo /", "qemu-system-arm", "arm-none-eabi-gcc", "gcc", "xz", "openssl", "curl");
		fake("mkdir node_modules", "npm");
		for (const name of ["xs", "lwip", "mbedtls"]) mkdirSync(join(folder, "build/vendor", name), { recursive: true });
		const result = start();
		assert.equal(result.status, 0, result.stderr);
		assert.match(result.stderr, /tests with etcd are skipped: install etcd and etcdctl/);
		const quick = start("--quick");
		assert.deepEqual([quick.status, quick.stderr], [0, ""]);
	});

	describe("for a user whose sudo needs a password", () => {
		const AS_USER = "--import=data:text/javascript,process.getuid=()=>1000";
		const LINE = /type this line, then start again:\s+sudo apt-get update && sudo apt-get install .* xz-utils/;
		const isInstalled = () => existsSync(join(path, "xz"));
		beforeEach(() => {
			link("env", "cp");
			fake("echo /", "qemu-system-arm", "arm-none-eabi-gcc", "gcc");
			fake("mkdir node_modules", "npm");
			fake('test "$2" != install || cp "$PATH/gcc" "$PATH/xz"', "apt-get");
			const password = 'read -r word </dev/tty; test "$word" = right';
			fake(`case $1 in --version) ;; -n) exit 1 ;; true) ${password} ;; *) shift; exec "$@" ;; esac`, "sudo");
			for (const name of ["xs", "lwip", "mbedtls"]) mkdirSync(join(folder, "build/vendor", name), { recursive: true });
		});

		function type(input: string) {
			const command = ["-c", TERMINAL, process.execPath, AS_USER, ...words("--boards")];
			return spawnSync("/usr/bin/python3", command, { env: { PATH: path }, encoding: "utf8", input, timeout: 60_000 });
		}

		for (const answer of ["", "y", " Yes "])
			it(`offers sudo on a terminal, and installs after the answer "${answer}"`, () => {
				const { status, stdout } = type(`${answer}\nright\n`);
				assert.match(stdout, /missing: xz-utils\s+Install them with sudo/);
				assert.deepEqual([status, isInstalled()], [0, true], stdout);
			});

		it("prints the line to type after a no, Ctrl-D or a wrong password", () => {
			for (const input of ["n\nright\n", "\x04right\n", "y\nwrong\n"]) {
				const { status, stdout } = type(input);
				assert.match(stdout, LINE);
				assert.deepEqual([status, isInstalled()], [2, false]);
			}
		});

		it("asks nothing without a terminal", () => {
			const { status, stderr } = spawnSync(process.execPath, [AS_USER, ...words("--boards")], { env: { PATH: path } });
			assert.match(String(stderr), LINE);
			assert.doesNotMatch(String(stderr), /Y\/n/);
			assert.equal(status, 2);
		});
	});

	itWith("flock")("waits for another set-up in the same folder, and prints that (needs Linux)", async () => {
		link("flock");
		mkdirSync(join(folder, "build/setup"), { recursive: true });
		const holder = [join(folder, "build/setup/lock"), "sh", "-c", "echo has it; cat"];
		const other = spawn("flock", holder, { stdio: ["pipe", "pipe", "inherit"] });
		await once(other.stdout, "data");
		const child = spawn(process.execPath, words(), { env: { PATH: path }, stdio: ["ignore", "ignore", "pipe"] });
		const ended = once(child, "exit");
		const [line] = await once(child.stderr, "data");
		assert.match(String(line), /^setup: another set-up runs here; waiting for it/);
		assert.equal(child.exitCode, null);
		other.stdin.end();
		assert.deepEqual(await ended, [2, null]);
	});

	describe("node modules", () => {
		beforeEach(() => fake("echo /", "qemu-system-arm", "arm-none-eabi-gcc", "gcc", "xz", "openssl", "curl"));

		/**
		 * A program in place of npm. Like `npm ci`, it removes node_modules, writes a file, and ends as the test wants.
		 */
		const npmThat = (file: string, ending: string) =>
			fake(
				`test "$1" = ci || exit 9\nrm -rf node_modules\nmkdir node_modules\n: > node_modules/${file}\n${ending}`,
				"npm",
			);
		const installed = () => readdirSync(join(folder, "node_modules")).filter((name) => !name.startsWith("."));

		it("are installed once, and again when the lock file has changed", () => {
			for (const [file, lock, expected] of [
				["first", "{}", "first"],
				["second", "{}", "first"],
				["third", "{ }", "third"],
			]) {
				npmThat(file, "exit 0");
				writeFileSync(join(folder, "package-lock.json"), lock);
				start();
				assert.deepEqual(installed(), [expected]);
			}
		});

		it("lack those for tests after `npm start`, which keeps them once they are there", () => {
			npmThat("npm$2", "exit 0");
			for (const [options, expected] of [
				[["--boards"], "npm--omit=dev"],
				[["--modules"], "npm--include=dev"],
				[["--boards"], "npm--include=dev"],
			] as const) {
				start(...options);
				assert.deepEqual(installed(), [expected]);
			}
		});

		it("are installed again after an interrupted installation", () => {
			npmThat("half", "exit 1");
			const result = start();
			assert.equal(result.status, 1);
			assert.match(result.stderr, /setup: installing the node modules failed: see the lines above/);
			npmThat("whole", "exit 0");
			start();
			assert.deepEqual(installed(), ["whole"]);
		});

		it("need a lock file; the set-up says how to restore it", () => {
			rmSync(join(folder, "package-lock.json"));
			assert.match(start().stderr, /package-lock\.json is missing\. Restore it/);
		});

		itWith("setpriv")("leave no npm process behind when the set-up is killed (needs Linux)", async () => {
			link("setpriv");
			npmThat("half", "trap '' TERM\necho $$ > begun.new\nmv begun.new begun\nwhile :; do sleep 0.05; done");
			const child = spawn(process.execPath, words(), { env: { PATH: path }, stdio: "ignore" });
			const ended = once(child, "exit");
			while (!existsSync(join(folder, "begun"))) await new Promise((resolve) => setTimeout(resolve, 20));
			child.kill("SIGTERM");
			assert.deepEqual(await ended, [null, "SIGTERM"]);
			const npm = join("/proc", readFileSync(join(folder, "begun"), "utf8").trim(), "exe");
			while (existsSync(npm)) await new Promise((resolve) => setTimeout(resolve, 20));
		});
	});

	describe("foreign sources", () => {
		const { error } = console;
		beforeEach(() => {
			console.error = () => {};
		});
		afterEach(() => {
			console.error = error;
		});
		const build = () => join(folder, "build");
		const unpacked = () => readdirSync(join(build(), "vendor/part")).filter((name) => !name.startsWith("."));

		/** An archive with one file in one folder. */
		function part(file: string) {
			mkdirSync(join(folder, file, "top"), { recursive: true });
			writeFileSync(join(folder, file, "top", file), "content");
			const tar = spawnSync("tar", ["-cf", "-", "-C", join(folder, file), "top"]).stdout;
			return {
				name: "part",
				title: "the part",
				file: "part.tar",
				sha256: createHash("sha256").update(tar).digest("hex"),
				tarArguments: ["--strip-components=1"],
				fetch: (target: string) => writeFileSync(join(target, "part.tar"), tar),
			};
		}

		it("are fetched once, and again when the pinned archive changes", () => {
			const one = part("one");
			vendor(build(), one);
			vendor(build(), { ...one, fetch: () => assert.fail("fetched again") });
			assert.deepEqual(unpacked(), ["one"]);
			vendor(build(), part("two"));
			assert.deepEqual(unpacked(), ["two"]);
		});

		it("are refused by name when their hash is wrong, and the old ones stay", () => {
			vendor(build(), part("one"));
			const other = part("two");
			const wrong = { ...other, sha256: "0".repeat(64) };
			assert.throws(() => vendor(build(), wrong), new RegExp(`the part: another file came .*${other.sha256}`));
			assert.deepEqual(unpacked(), ["one"]);
		});

		it("come from the pinned commit of their repository if no archive has them (needs git)", () => {
			const address = join(folder, "origin");
			const author = ["-c", "user.name=test", "-c", "user.email=test@localhost", "-c", "commit.gpgsign=false"];
			const git = (...words: string[]) =>
				spawnSync("git", [...author, ...words], { cwd: address, encoding: "utf8" }).stdout;
			mkdirSync(address);
			git("init");
			for (const version of ["pinned", "later"]) {
				for (const name of ["source", "test"]) writeFileSync(join(address, name), version);
				git("add", ".");
				git("commit", "-m", version);
			}
			const origin = { address, commit: git("rev-parse", "HEAD~").trim(), paths: ["source"] };
			vendor(build(), { ...part("one"), fetch: () => {}, origin });
			assert.deepEqual(unpacked(), ["source"]);
			assert.equal(readFileSync(join(build(), "vendor/part/source"), "utf8"), "pinned");
		});

		it("may be copied there by hand if the archive cannot be reached", () => {
			mkdirSync(join(build(), "vendor/part/src"), { recursive: true });
			vendor(build(), { ...part("one"), fetch: () => assert.fail("fetched") });
			assert.deepEqual(unpacked(), ["src"]);
		});
	});
});
