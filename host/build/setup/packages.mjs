/** Programs that the firmware's build, the emulated boards and the tests need, by the names of Debian's packages. */
import { adviceWithoutApt } from "./other-systems.mjs";
import { agrees, ask, EXIT_ACTION_NEEDED, run, SetupFailure, say } from "./run.mjs";

const NEWLIB = "libnewlib-arm-none-eabi";
const PICOLIBC = "picolibc-arm-none-eabi";

/** For each package, a check whether its tools are there. A tool from another source is as good. */
const PACKAGES = {
	"qemu-system-arm": () => runs("qemu-system-arm", "--version"),
	"gcc-arm-none-eabi": () => runs("arm-none-eabi-gcc", "-dumpversion"),
	[NEWLIB]: () => ["nano.specs", "picolibc.specs"].some((file) => findsFile("arm-none-eabi-gcc", file)),
	gcc: () => runs("gcc", "-dumpversion"),
	"libc6-dev": () => findsHeader("stdio.h"),
	// The tar of macOS needs no other program.
	"xz-utils": () => runs("xz", "--version") || ask("tar", "--version")?.includes("liblzma"),
};

const FOR_TESTS = {
	"libmbedtls-dev": () => findsHeader("psa/crypto.h"),
	openssl: () => runs("openssl", "version"),
	curl: () => runs("curl", "--version"),
	// Debian's modules are for Debian's Python, which need not be the first on the PATH.
	python3: () => runs("/usr/bin/python3", "-c", "import http.client"),
};

/** By option of the set-up: what only some tests need. */
export const EXTRAS = {
	"--browser": { chromium: () => runs("chromium", "--version") },
	"--riscv": {
		"qemu-system-misc": () => runs("qemu-system-riscv32", "--version"),
		"gcc-riscv64-unknown-elf": () => runs("riscv64-unknown-elf-gcc", "-dumpversion"),
		"picolibc-riscv64-unknown-elf": () => findsFile("riscv64-unknown-elf-gcc", "picolibc.specs"),
	},
	"--xtensa": {
		"qemu-system-misc": () => runs("qemu-system-xtensa", "--version"),
		"gcc-xtensa-lx106": () => runs("xtensa-lx106-elf-gcc", "-dumpversion"),
		"picolibc-xtensa-lx106-elf": () => findsFile("xtensa-lx106-elf-gcc", "libc.a"),
	},
};

function runs(...command) {
	return ask(...command) !== undefined;
}

/** A compiler answers with a path if it finds the file, and otherwise with the bare name. */
function findsFile(compiler, file) {
	return ask(compiler, `-print-file-name=${file}`)?.includes("/");
}

function findsHeader(name) {
	return runs("gcc", "-fsyntax-only", "-include", name, "-x", "c", "/dev/null");
}

function missingPackages(wanted) {
	return Object.keys(wanted).filter((name) => !wanted[name]());
}

/**
 * Installs missing packages.
 * @throws {SetupFailure} with the command to type, if it cannot become root
 */
export function setUpPackages(isForTests, extra = {}) {
	const wanted = { ...PACKAGES, ...(isForTests && FOR_TESTS), ...extra };
	const missing = missingPackages(wanted);
	if (missing.length === 0) return;
	if (!runs("apt-get", "--version")) throw new SetupFailure(adviceWithoutApt(missing), EXIT_ACTION_NEEDED);
	const names = namesInApt(missing).join(" ");
	const prefix = privilege(names);
	if (prefix === undefined)
		throw new SetupFailure(
			`some Debian packages are missing; type this line, then start again:\n${lineToType(names)}`,
			EXIT_ACTION_NEEDED,
		);
	say(`Debian packages ${names}: installing (some minutes; up to 2 GB on the disk)`);
	// A signal lets apt end properly: no one else repairs an interrupted installation.
	const apt = (...words) =>
		run(`apt-get ${words[0]}`, [...prefix, "env", "DEBIAN_FRONTEND=noninteractive", "apt-get", "-q", ...words], {
			signal: "TERM",
		});
	try {
		apt("update");
	} catch {
		// The old package lists may be good enough. If not, the installation fails.
	}
	// The new lists may offer another C library.
	apt("install", "--yes", "--no-install-recommends", ...namesInApt(missing));
	const still = missingPackages(wanted);
	if (still.length > 0)
		throw new SetupFailure(`apt installed ${namesInApt(still).join(" ")}, but the tools do not run`);
}

/** Debian after 13 has no newlib. Elsewhere it stays the choice, because Balsa's figures are measured with it. */
function namesInApt(missing) {
	const isOffered = (name) => Boolean(ask("apt-cache", "show", name));
	return missing.map((name) => (name === NEWLIB && !isOffered(NEWLIB) && isOffered(PICOLIBC) ? PICOLIBC : name));
}

/**
 * @param {string} names of the missing packages
 * @returns {string[] | undefined} words before a command that run it as root; undefined if there are none
 */
function privilege(names) {
	if (process.getuid() === 0) return [];
	const proxies = "--preserve-env=http_proxy,https_proxy,no_proxy";
	if (runs("sudo", "-n", "true")) return ["sudo", "-n", proxies];
	const offer = `these Debian packages are missing: ${names}\nInstall them with sudo, which asks for your password?`;
	// sudo talks to the terminal itself, so the set-up never sees the password.
	if (runs("sudo", "--version") && agrees(offer) && runs("sudo", "true")) return ["sudo", proxies];
	return undefined;
}

function lineToType(names) {
	const install = `apt-get install --yes --no-install-recommends ${names}`;
	if (runs("sudo", "--version")) return `sudo apt-get update && sudo ${install}`;
	return `su -c "apt-get update && ${install}"`;
}
