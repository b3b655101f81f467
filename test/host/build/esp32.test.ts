/**
 * `npm run build:esp32` and `balsa esp32`, over stand-ins for mcconfig and esptool. Like the real mcconfig, the stand-in
 * reports success whatever ESP-IDF did.
 */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { layoutOf } from "../../../host/build/esp32/prepare.ts";
import { fingerprintOf } from "../../../host/build/moddable/fingerprint.mjs";
import { readManifest } from "../../../host/build/moddable/manifest.ts";
import { BUILD, ROOT } from "../../../host/paths.ts";
import { pathWithoutLinux } from "../../../scripts/verify/test/other-system.ts";
import { builtFiles } from "./moddable/esp-idf-files.ts";
import { SMALL_SDK } from "./moddable/small-sdk.ts";

const BOARD = `stand-in-${process.pid}`;
const FOLDER = join(BUILD, "esp32", BOARD);
const PLAIN_FOLDER = `${FOLDER}-interpreter`;
/** It copies $IDF_PATH/built into the project, and notes its variables. A project's modules are in $MODDABLE/rules. */
const MCCONFIG = `#!/bin/sh
name=empty
while [ $# -gt 0 ]; do case $1 in -o) output=$2 ;; -m) name=balsa ;; *.json) manifest=$1 ;; esac; shift; done
work=$output/tmp/esp32/${BOARD}/release/$name
mkdir -p "$work/xsProj-esp32c6"
printf 'ESP32_SUBCLASS = esp32c6\\nSDKCONFIGPATH = xsProj-esp32c6\\nCREATION = -c 98304,0,3712,0,%s,%s\\n' "\${STACK:-512}" "\${FIRST:-main}" > "$work/makefile"
[ ! -f "$MODDABLE/rules" ] || cat "$MODDABLE/rules" >> "$work/makefile"
[ $name = balsa ] || exit 0
cp "$BALSA_SDKCONFIG/sdkconfig.defaults" "$work/xsProj-esp32c6/sdkconfig"
cp -R "$IDF_PATH/built" "$work/xsProj-esp32c6/build"
echo "table $BALSA_PARTITIONS, manifest $manifest"
echo "# Built files"
[ -z "$PRINTS" ] || echo "$PRINTS"
exit \${ENDS_WITH:-0}
`;

/** It has no board at a port that is named "dead". */
const PYTHON = `#!/bin/sh
case "$*" in *version) echo "esptool v5.2.0" ;; *dead*) echo "no answer"; exit 2 ;; *) ls xs_esp32.bin && echo "$*" >> "$IDF_PATH/flashed" ;; esac
`;

/** Like the real script, it refuses the Python environment of another version, and still returns 0. */
const EXPORT = `if [ -n "$IDF_PYTHON_ENV_PATH" ]; then echo "ERROR: it was generated for ESP-IDF 6.1" >&2
else export PATH="$IDF_PATH/exported:$PATH"; fi`;
const OF_OTHER = "#!/bin/sh\nexit 1\n";

/** @returns the lines of a makefile for these modules, by name */
function rulesOf(modules: Iterable<readonly [string, string]>): string {
	const input = (name: string, file: string) =>
		file.endsWith(".ts") ? `$(TMP_DIR)/tsc/${name}${file.slice(0, -3)}.js` : file;
	return Array.from(modules, ([name, file]) => `$(MODULES_DIR)/${name}.xsb: ${input(name, file)}\n`).join("");
}

describe("the builds for an ESP32", () => {
	let sdks = "";
	let ofSdks: NodeJS.ProcessEnv;
	function write(path: string, data: string | Buffer): void {
		mkdirSync(dirname(join(sdks, path)), { recursive: true });
		writeFileSync(join(sdks, path), data, { mode: 0o755 });
	}
	function build(variables: NodeJS.ProcessEnv = {}, ...options: string[]) {
		const env = { ...process.env, ...ofSdks, ...variables };
		const words = ["scripts/build/esp32.ts", `esp32/${BOARD}`, "ledPin=2", ...options];
		return spawnSync(process.execPath, words, { cwd: ROOT, env, encoding: "utf8", timeout: 120_000 });
	}
	const changeEngine = () => write("xs/sources/xsAll.h", SMALL_SDK["xs/sources/xsAll.h"].replace("+ 3", "+ 4"));
	beforeEach(() => {
		sdks = mkdtempSync(join(tmpdir(), "balsa-sdks-"));
		for (const [path, text] of Object.entries({ ...SMALL_SDK, "tools/idf.py": "" })) write(path, text);
		ofSdks = { HOME: sdks, MODDABLE: sdks, IDF_PATH: sdks, BALSA_XS_FINGERPRINT: fingerprintOf(sdks) };
		for (const host of ["lin", "mac"])
			for (const tool of ["mcconfig", "xsl"]) write(`build/bin/${host}/release/${tool}`, MCCONFIG);
		const { elf, image, partitionTable } = builtFiles();
		write("built/xs_esp32.elf", elf);
		write("built/xs_esp32.bin", image);
		write("built/partition_table/partition-table.bin", partitionTable);
		write("built/bootloader/bootloader.bin", "");
		const files = { "0x0": "bootloader/bootloader.bin", "0x10000": "xs_esp32.bin" };
		write("built/flasher_args.json", JSON.stringify({ flash_files: files }));
	});
	afterEach(() => {
		for (const folder of [sdks, `${sdks}-6.1`, FOLDER, PLAIN_FOLDER]) rmSync(folder, { recursive: true, force: true });
	});

	it("ends with 3 and names the SDK that is missing", () => {
		for (const name of ["MODDABLE", "IDF_PATH"]) {
			const { status, stderr, stdout } = build({ [name]: "" });
			assert.deepEqual([status, stdout], [3, ""]);
			assert.ok(stderr.startsWith(`NO_SDK: $${name} `), stderr);
		}
	});

	it("translates for a later release with the same engine, prints the sizes, and leaves the files to flash", () => {
		write("tools/VERSION", "11.0.0\n");
		write("rules", rulesOf(readManifest(join(ROOT, "manifest.json")).modules));
		const { status, stderr, stdout } = build({ FIRST: "firmware/main" });
		assert.equal(status, 0, stderr);
		assert.match(
			stdout,
			/links for.*\nimage +1000 of.*\nstatic RAM +90000 .*460800\} write-flash 0x0 bootloader.bin 0x10000/s,
		);
		assert.match(readFileSync(join(FOLDER, "build.log"), "utf8"), /manifest \S+translated\/manifest.json/);
		assert.deepEqual(readFileSync(join(FOLDER, "xs_esp32.bin")), builtFiles().image);
	});

	it("builds the portable image with an SDK that is not checked", () => {
		changeEngine();
		const { status, stderr } = build();
		assert.equal(status, 0, stderr);
		assert.match(stderr, /UNCHECKED_SDK: .*portable image/);
		const log = readFileSync(join(FOLDER, "build.log"), "utf8");
		assert.ok(log.includes(`manifest ${join(ROOT, "manifest.json")}`), log);
	});

	it("refuses an SDK that is too old, and says nothing else", () => {
		write("tools/VERSION", "8.2.3\n");
		changeEngine();
		const { status, stderr } = build();
		assert.match(`${status} ${stderr}`, /^1 .*OLD_SDK: .*is release 8.2.3.*xs-dev setup/s);
		assert.doesNotMatch(stderr, /UNCHECKED/);
	});

	it("keeps the log of a build that fails, and shows its first errors, whatever mcconfig reports", () => {
		rmSync(join(sdks, "built/xs_esp32.bin"));
		const noise = (line: string) => `${line}\n`.repeat(70);
		const warnings = noise("### warning: main: RangeError: not frozen");
		const error = "spi.c:7:1: error: unknown type name 'bus'\n    7 | bus b;\n";
		const PRINTS = `${noise("cc -Werror=all error.c")}${error}${warnings}${noise("[9/900] Building")}`;
		const log = join(PLAIN_FOLDER, "build.log");
		for (const ENDS_WITH of ["0", "2"]) {
			const { status, stderr } = build({ PRINTS, ENDS_WITH }, "--interpreter");
			assert.equal(status, 1);
			assert.ok(stderr.includes(error) && stderr.includes(log), stderr);
			assert.doesNotMatch(stderr, /not frozen|Werror/);
			assert.ok(readFileSync(log, "utf8").includes(PRINTS));
		}
	});

	describe("of a project", () => {
		function balsa(line: string, variables: NodeJS.ProcessEnv = {}) {
			const env = { ...process.env, ...ofSdks, ...variables };
			const words = [join(ROOT, "host/cli/balsa.mjs"), "esp32", ...line.split(" ")];
			return spawnSync(process.execPath, words, { cwd: join(sdks, "project"), env, encoding: "utf8" });
		}
		const include = (path: string) => write("project/manifest.json", JSON.stringify({ include: [path] }));
		const BUILD_IT = `build esp32/${BOARD}`;

		it("name all that is missing, before they begin", () => {
			include("./node_modules/balsa/manifest-application.json");
			assert.match(balsa(BUILD_IT).stderr, /NO_MANIFEST: .*npm install/);
			include(join(ROOT, "firmware/manifests/manifest-application.json"));
			const { status, stderr } = balsa(BUILD_IT, { MODDABLE: "", PATH: "/nowhere" });
			assert.match(stderr, /^balsa: NO_TOOLS: .*\$MODDABLE.*xs-dev setup.*\n {2}tsc: .*\n {2}ninja: .*\n {2}idf.py: /s);
			assert.deepEqual([status, existsSync(join(sdks, "project/build"))], [1, false]);
			assert.match(balsa("flash /dev/null").stderr, /NO_IMAGE/);
		});

		describe("without variables", () => {
			const share = (name: string) => join(sdks, ".local/share", name);
			let shell: NodeJS.ProcessEnv;
			function install(...names: string[]): void {
				mkdirSync(share("esp32"), { recursive: true });
				for (const name of names) symlinkSync(sdks, share(name));
			}
			beforeEach(() => {
				const PATH = pathWithoutLinux(join(sdks, "path"), ["bash", "cp", "git", "ls", "mkdir"]);
				shell = { PATH, MODDABLE: undefined, IDF_PATH: undefined };
				for (const name of ["cmake", "idf.py", "make", "ninja", "python"]) write(`exported/${name}`, PYTHON);
				write("export.sh", 'export PATH="$IDF_PATH/exported:$PATH"');
				write("project/one", "");
				include(join(ROOT, "firmware/manifests/manifest-application.json"));
			});

			it("build and flash with what xs-dev has installed, and print a command that runs in the same shell", () => {
				install("moddable", "esp32/esp-idf");
				const built = balsa(`${BUILD_IT} --interpreter`, shell);
				assert.equal(built.status, 0, built.stderr);
				assert.equal(balsa("flash one", shell).stdout, "one has the image\n");
				const line = `${balsa(`${BUILD_IT} --print`, shell).stdout.trim()} -o "${sdks}/output"`;
				const typed = spawnSync("bash", ["--norc", "-c", line], { env: shell, encoding: "utf8" });
				assert.deepEqual([typed.status, typed.stderr], [0, ""]);
				assert.match(build(shell, "--interpreter").stdout, /export.sh" && python -m esptool/);
			});

			it("follow xs-dev's script, and obey a variable", () => {
				install("esp32/esp-idf", "own");
				for (const [path, text] of Object.entries(SMALL_SDK)) write(`.local/share/moddable/${path}`, text);
				const chosen = () => /MODDABLE="(.*?)"/.exec(balsa(`${BUILD_IT} --print`, shell).stdout)?.[1];
				write(".local/share/xs-dev-export.sh", `export MODDABLE=${share("own")}\nexport MODDABLE=/gone`);
				assert.equal(chosen(), share("own"));
				const { stderr } = balsa(BUILD_IT, { ...shell, MODDABLE: share("moddable"), IDF_PATH: "/typo" });
				assert.match(stderr, /NO_TOOLS: .*were not built.* make -C .*only in \/typo, because \$IDF_PATH/s);
			});

			it("say where they have looked, and why export.sh has failed", () => {
				const { stderr } = balsa(BUILD_IT, shell);
				for (const text of [share("moddable"), share("esp32/esp-idf"), "xs-dev setup`", "--device esp32", "cmake"])
					assert.ok(stderr.includes(text), stderr);
				install("moddable", "esp32/esp-idf");
				write("export.sh", "echo no Python; return 1");
				assert.match(balsa(BUILD_IT, shell).stderr, /esp-idf\/install.sh`\n +no Python/);
			});
		});

		describe("for the first time", () => {
			let shell: NodeJS.ProcessEnv;
			beforeEach(() => {
				shell = { PATH: pathWithoutLinux(join(sdks, "path"), ["bash", "cat", "cp", "git", "ls", "mkdir"]) };
				for (const name of ["cmake", "idf.py", "make", "ninja", "python"]) write(`exported/${name}`, PYTHON);
				write("export.sh", EXPORT);
				write("project/one", "");
				include(join(ROOT, "firmware/manifests/manifest-application.json"));
			});

			it("work whatever the user has told git, and leave the user's repository alone", () => {
				const signs = "[tag]\ngpgSign = true\n[commit]\ngpgsign = true\n";
				for (const path of [".gitconfig", "xdg/git/config"]) write(path, signs);
				const GIT_DIR = join(sdks, "own.git");
				const variables = { GIT_DIR, GIT_CONFIG_SYSTEM: join(sdks, ".gitconfig"), XDG_CONFIG_HOME: join(sdks, "xdg") };
				const { status, stderr } = balsa(`${BUILD_IT} --print`, { ...shell, ...variables });
				assert.deepEqual([status, stderr, existsSync(GIT_DIR)], [0, "", false]);
			});

			for (const folders of [["tools", "python/bin"], ["python/bin"]])
				it(`take the tools of $IDF_PATH, while $PATH has ${folders.join(" and ")} of another ESP-IDF`, () => {
					const other = `${sdks}-6.1`;
					for (const path of ["tools/idf.py", "python/bin/python"]) write(`../${basename(other)}/${path}`, OF_OTHER);
					const PATH = [...folders.map((folder) => join(other, folder)), shell["PATH"]].join(":");
					const active = { PATH, IDF_PYTHON_ENV_PATH: join(other, "python") };
					const built = balsa(`${BUILD_IT} --interpreter`, active);
					assert.equal(built.status, 0, built.stderr);
					assert.equal(balsa("flash one", active).stdout, "one has the image\n");
					const line = balsa(`${BUILD_IT} --print`, active).stdout.replace(/mcconfig .*/s, "python version");
					const env = { ...active, IDF_PATH: sdks };
					assert.equal(`${spawnSync("bash", ["--norc", "-c", line], { env }).stdout}`, "esptool v5.2.0\n");
				});

			it("keep a Python environment that the user has chosen for $IDF_PATH", () => {
				write("export.sh", `[ "$IDF_PYTHON_ENV_PATH" = /chosen ] && export PATH="$IDF_PATH/exported:$PATH"`);
				const { status, stderr } = balsa(`${BUILD_IT} --print`, { ...shell, IDF_PYTHON_ENV_PATH: "/chosen" });
				assert.equal(status, 0, stderr);
			});

			it("say that a component needs the internet", () => {
				const PRINTS = "ERROR: Cannot establish a connection to the component registry.";
				const offline = balsa(`${BUILD_IT} --interpreter`, { ...shell, PRINTS, ENDS_WITH: "2" });
				assert.match(offline.stderr, /Cannot establish.*internet/s);
			});
		});

		it("translate the modules of Balsa that the program imports, unless they must stay as they are", () => {
			const path = pathWithoutLinux(join(sdks, "path"), ["cat", "cp", "git", "mkdir"]);
			for (const name of ["cmake", "idf.py", "make", "ninja"]) write(`path/${name}`, "");
			include(join(ROOT, "firmware/manifests/manifest-application.json"));
			const own = readManifest(join(ROOT, "firmware/manifests/manifest-application.json")).modules;
			const run = (main: string, options = "") => {
				write(`project/${main}`, 'import "balsa"; import "core/bytes"; import "core/reply";');
				write("rules", rulesOf([...own, ["main", join(sdks, "project", main)]]));
				const { status, stderr } = balsa(BUILD_IT + options, { PATH: path });
				assert.equal(status, 0, stderr);
				return stderr + readFileSync(join(sdks, "project/build/image/build.log"), "utf8");
			};
			assert.match(run("main.js"), /manifest \S+\/translated\/manifest.json/);
			const { modules } = JSON.parse(
				readFileSync(join(sdks, "project/build/image/work/translated/manifest.json"), "utf8"),
			);
			assert.deepEqual(Object.keys(modules), ["balsa", "core/reply", "*", "~"]);
			assert.match(run("main.ts"), /is slower: .*main.ts needs the types of core\/reply.*completed\/manifest.json/s);
			assert.match(run("main.js", " --interpreter"), /manifest \S+\/completed\/manifest.json/);
			changeEngine();
			assert.match(run("main.js"), /UNCHECKED_SDK: .*manifest \S+\/completed\/manifest.json/s);
		});

		it("refuse profile F with a stack of 512 slots, and warn of a stack that is too small for any member", () => {
			const PATH = pathWithoutLinux(join(sdks, "path"), ["cat", "cp", "git", "mkdir"]);
			for (const name of ["cmake", "idf.py", "make", "ninja"]) write(`path/${name}`, "");
			include(join(ROOT, "firmware/manifests/manifest-lsm.json"));
			const warned = balsa(`${BUILD_IT} --print`, { PATH, STACK: "384" });
			assert.match(`${warned.status} ${warned.stderr}`, /^0 SMALL_STACK: .*"stack": 512/);
			write("rules", "\nMODULES =\\\n\t$(MODULES_DIR)/core/lsm/tree.xsb\n\n");
			for (const line of [BUILD_IT, `${BUILD_IT} --print`]) {
				const { status, stderr } = balsa(line, { PATH });
				assert.match(`${status} ${stderr}`, /^1 .*SMALL_STACK: .*has 512 slots.*"stack": 576/s);
			}
			const enough = balsa(`${BUILD_IT} --print`, { PATH, STACK: "576" });
			assert.deepEqual([enough.status, enough.stderr], [0, ""]);
		});

		it("take the target from the manifest, unless the command names one", () => {
			const PATH = pathWithoutLinux(join(sdks, "path"), ["git", "mkdir"]);
			for (const name of ["cmake", "idf.py", "make", "ninja"]) write(`path/${name}`, "");
			const printed = (line: string, target?: string, chip = "esp32c6") => {
				write("project/manifest.json", JSON.stringify({ balsa: target && { target, chip } }));
				const { status, stderr, stdout } = balsa(`${line} --print`, { PATH });
				return `${status} ${stdout}${stderr}`;
			};
			assert.match(printed("build"), /^2 .*name a target/);
			assert.match(printed("build ledPin=2", `esp32/${BOARD}`), /^0 .* -p esp32\/stand-in.* 'ledPin=2'\n$/);
			assert.match(printed(BUILD_IT, "esp32/esp32c3", "esp32c3"), /^0 .* -p esp32\/stand-in.*simulate an esp32c3/s);
		});

		it("have two slots in 4 MB only for profile A, and advise if the image is too large for them", () => {
			const PATH = pathWithoutLinux(join(sdks, "path"), ["cat", "cp", "git", "mkdir"]);
			for (const name of ["cmake", "idf.py", "make", "ninja"]) write(`path/${name}`, "");
			const manifest = join(sdks, "project/manifest.json");
			for (const [name, advice] of Object.entries({ "application-m": 8, "application-f": 8, client: 4 })) {
				include(join(ROOT, `firmware/manifests/manifest-${name}.json`));
				const order = { manifest, target: "esp32", flash: "4" };
				assert.throws(() => layoutOf(order), new RegExp(`NO_LAYOUT: .*(give|leave out) --flash ${advice}`));
			}
			// ESP-IDF stops at its own check, with the image and the table written, and perhaps without a boot loader.
			include(join(ROOT, "firmware/manifests/manifest-application.json"));
			write("built/partition_table/partition-table.bin", builtFiles(900).partitionTable);
			rmSync(join(sdks, "built/bootloader"), { recursive: true });
			const PRINTS = "Error: All app partitions are too small for binary xs_esp32.bin";
			const { status, stderr } = balsa(`${BUILD_IT} --flash 4 --interpreter`, { PATH, PRINTS });
			assert.match(`${status} ${stderr}`, /^1 .*BAD_IMAGE: .*Take 100 bytes.*--flash 8/s);
			assert.match(readFileSync(join(sdks, "project/build/image/build.log"), "utf8"), /partitions-ota-4mb.csv/);
			assert.match(readFileSync(join(sdks, "project/build/image/work/sdkconfig.defaults"), "utf8"), /SIZE_4MB=y/);
		});

		it("run export.sh, take the partitions of the manifest's profile, and flash each board", () => {
			const path = pathWithoutLinux(join(sdks, "path"), ["bash", "cp", "git", "ls", "mkdir"]);
			for (const name of ["cmake", "idf.py", "make", "ninja", "python"]) write(`exported/${name}`, PYTHON);
			write("export.sh", 'echo "Done!"; export PATH="$IDF_PATH/exported:$PATH"');
			for (const port of ["one", "two", "dead"]) write(`project/${port}`, "");
			include(join(ROOT, "firmware/manifests/manifest-application-f.json"));
			const run = (line: string) => balsa(line, { PATH: path });
			const printed = run(`${BUILD_IT} ledPin=2 --print`).stdout;
			assert.match(printed, /BALSA_SDKCONFIG=.* mcconfig -m .* 'ledPin=2'\n$/);
			const { status, stderr } = run(BUILD_IT);
			assert.equal(status, 0, stderr);
			assert.match(readFileSync(join(sdks, "project/build/image/build.log"), "utf8"), /partitions-f.csv/);
			assert.match(run("flash one three").stderr, /NO_PORT: three.*ttyACM.*macOS/);
			const both = balsa("flash one two", { PATH: path, ESPTOOL_BAUD: "" });
			assert.equal(both.stdout, "one has the image\ntwo has the image\n");
			assert.match(both.stderr, /to one\nxs_esp32.bin\n.* to two\n/, "what esptool prints is shown");
			const failed = balsa("flash one dead two --erase", { PATH: path, ESPTOOL_BAUD: "9600" });
			assert.match(failed.stderr, /no answer\n.*NOT_FLASHED: dead: /);
			const flashed = readFileSync(join(sdks, "flashed"), "utf8").replace(/\S*\/project\//g, "");
			const call = (port: string, baud = 460800, more = "") =>
				`-m esptool --chip esp32c6 --port ${port} --baud ${baud} write-flash ${more}0x0 bootloader.bin 0x10000 xs_esp32.bin\n`;
			assert.equal(flashed, call("one") + call("two") + call("one", 9600, "--erase-all "));
		});
	});

	for (const file of ["xs_esp32.bin", "bootloader/bootloader.bin"])
		it(`fails if ESP-IDF has not built ${file}, though an earlier build has`, () => {
			// The translation takes most of a build's time, and decides nothing here.
			assert.equal(build({}, "--interpreter").status, 0);
			assert.ok(existsSync(join(PLAIN_FOLDER, "xs_esp32.bin")));
			rmSync(join(sdks, "built", file));
			const { status, stderr, stdout } = build({}, "--interpreter");
			assert.deepEqual([status, stdout, existsSync(join(PLAIN_FOLDER, "xs_esp32.bin"))], [1, "", false]);
			assert.match(stderr, /NO_IMAGE/);
		});
});
