/**
 * Installs everything that Balsa needs on a fresh machine; a second run changes nothing.
 * Needs only Node.js, because it runs before the node modules exist.
 */
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { takeLock } from "./setup/lock.mjs";
import { setUpModules } from "./setup/modules.mjs";
import { EXTRAS, setUpPackages } from "./setup/packages.mjs";
import { setUpNtfy, setUpPrograms } from "./setup/programs.mjs";
import { EXIT_ACTION_NEEDED, SetupFailure, say } from "./setup/run.mjs";
import { setUpSources } from "./setup/vendor.mjs";

const HELP = `usage: node host/build/setup.mjs [--help | --boards | --quick | --modules | --browser | --riscv | --xtensa | --cache DIR]

Installs what Balsa needs and is not there yet:
  Debian packages   qemu-system-arm gcc-arm-none-eabi libnewlib-arm-none-eabi gcc libc6-dev xz-utils
                    (picolibc-arm-none-eabi where Debian has no newlib)
                    for tests: libmbedtls-dev openssl curl python3
                    (as root or with sudo, which asks for a password only on a terminal; else the lines to type are printed)
  node modules      as package-lock.json names them (node_modules/); for tests: its devDependencies
  XS, lwIP, mbedTLS C sources, pinned by hash (build/vendor/)
  other programs    for tests: Debian's etcd, Mosquitto, Prometheus, iproute2, and the checkers of ops/ (unpacked in build/)
--boards leaves out all that is for tests. --quick leaves out the other programs, which \`npm test\` needs only with --all.
--modules installs only the node modules.
--browser also installs chromium, for the tests of the page.
--riscv also installs a compiler, picolibc and QEMU for the instruction set of the ESP32-C3 and C6 (1.5 GB).
--xtensa also installs the same for an Xtensa lx106 (0.4 GB).
--cache is --boards for an installed package: it leaves out the node modules, and writes to DIR in place of build/.
Nothing else of the system is touched. To remove all but the Debian packages, delete node_modules/ and build/.
Behind a proxy, set http_proxy and https_proxy.

exit code: 0 done, 1 failed, 2 you have to do something first (the message says what)`;

const ROOT = fileURLToPath(new URL("../..", import.meta.url));

function checkNodeVersion() {
	if (Number.parseInt(process.versions.node, 10) >= 26) return;
	throw new SetupFailure(`Node.js 26 or newer is needed; this is ${process.versions.node}`, EXIT_ACTION_NEEDED);
}

function setUpCache(folder) {
	checkNodeVersion();
	takeLock(join(folder, "setup"));
	setUpPackages(false);
	setUpSources(folder);
}

function setUp(mode) {
	const isForTests = mode !== "--boards";
	checkNodeVersion();
	takeLock(join(ROOT, "build", "setup"));
	if (mode !== "--modules") setUpPackages(isForTests, EXTRAS[mode]);
	setUpModules(ROOT, isForTests);
	if (mode === "--modules") return;
	setUpSources(join(ROOT, "build"));
	if (isForTests && mode !== "--quick") for (const setUp of [setUpPrograms, setUpNtfy]) setUp(join(ROOT, "build"));
}

const [argument, folder] = process.argv.slice(2);
try {
	if (argument === "--help") console.log(HELP);
	else if (argument === "--cache" && folder !== undefined) setUpCache(resolve(folder));
	else if ([undefined, "--boards", "--quick", "--modules", ...Object.keys(EXTRAS)].includes(argument)) setUp(argument);
	else throw new SetupFailure(`unknown argument ${argument}; see --help`, EXIT_ACTION_NEEDED);
} catch (error) {
	if (!(error instanceof SetupFailure)) throw error;
	say(error.message);
	process.exitCode = error.exitCode;
}
