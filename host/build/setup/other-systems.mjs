/** What to type on a system without apt. Each table goes by the names of Debian's packages. */
import { ask } from "./run.mjs";

const ON_MACOS = {
	"qemu-system-arm": "brew install qemu",
	"gcc-arm-none-eabi": "brew install --cask gcc-arm-embedded",
	"libnewlib-arm-none-eabi": "brew install --cask gcc-arm-embedded",
	gcc: "xcode-select --install",
	"libc6-dev": "xcode-select --install",
	"xz-utils": "brew install xz",
	// The plain formula is version 4, with which the tests have never run.
	"libmbedtls-dev":
		'brew install mbedtls@3; export CPATH="$(brew --prefix mbedtls@3)/include" LIBRARY_PATH="$(brew --prefix mbedtls@3)/lib"',
	openssl: "brew install openssl",
	curl: "brew install curl",
	python3: "xcode-select --install",
	chromium: "brew install --cask chromium",
	"qemu-system-misc": "brew install qemu",
};

const ON_FEDORA = {
	"qemu-system-arm": "qemu-system-arm",
	"gcc-arm-none-eabi": "arm-none-eabi-gcc-cs",
	"libnewlib-arm-none-eabi": "arm-none-eabi-newlib",
	gcc: "gcc",
	"libc6-dev": "glibc-devel",
	"xz-utils": "xz",
	// The same tests need the sanitizers, which only Fedora leaves out of its gcc.
	"libmbedtls-dev": "mbedtls-devel libasan libubsan",
	openssl: "openssl",
	curl: "curl",
	python3: "python3",
};

const ON_ARCH = {
	...ON_FEDORA,
	"gcc-arm-none-eabi": "arm-none-eabi-gcc",
	"libc6-dev": "glibc",
	"libmbedtls-dev": "mbedtls",
	python3: "python",
	chromium: "chromium",
};

const INSTALLERS = [
	{ program: "dnf", order: "install", names: ON_FEDORA },
	{ program: "pacman", order: "-S --needed", names: ON_ARCH },
];

const needsDebian = (name) => `(${name} needs Debian or Ubuntu, for example in a container)`;

function onLinux({ names, order, program }, missing) {
	const known = missing.flatMap((name) => names[name] ?? []);
	return [
		"some packages are missing; install them, then start again:",
		...(known.length > 0 ? [`  sudo ${program} ${order} ${known.join(" ")}`] : []),
		...missing.filter((name) => !(name in names)).map((name) => `  ${needsDebian(name)}`),
	];
}

function elsewhere(missing) {
	return [
		`these are missing, and there is no apt-get to install them with (names as in Debian): ${missing.join(" ")}`,
		"Install them, then start again. On macOS:",
		...new Set(missing.map((name) => `  ${ON_MACOS[name] ?? needsDebian(name)}`)),
	];
}

/** @param {string[]} missing */
export function adviceWithoutApt(missing) {
	const installer = INSTALLERS.find(({ program }) => ask(program, "--version") !== undefined);
	const lines = installer === undefined ? elsewhere(missing) : onLinux(installer, missing);
	return [...lines, "`balsa start --processes` runs a cluster without them."].join("\n");
}
