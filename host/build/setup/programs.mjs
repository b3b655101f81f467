/**
 * Programs of Debian for tests, in folders of build/: a real etcd to compare Balsa with (also for `npm run check -- oracle`), a
 * client of it, an MQTT broker, and what checks and runs the files of ops/. They are unpacked and not installed, because the installed
 * packages start services.
 */
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { ask, run, SetupFailure, say } from "./run.mjs";

/**
 * For each folder of build/: its packages, and each program that is needed of them with its question for the version.
 * `others` are further paths to keep. A release of Debian need not have all the packages. With `hasNeeds`, they come
 * with all that they depend on and this machine lacks.
 */
const FOLDERS = {
	etcd: { packages: ["etcd-client", "etcd-server"], programs: { etcd: "--version", etcdctl: "version" } },
	etcd3gw: { packages: ["python3-etcd3gw"], hasNeeds: true, programs: {}, others: /^usr\/lib$/ },
	// Debian has moved its program from bin to usr/bin.
	iproute2: {
		packages: ["iproute2"],
		hasNeeds: true,
		programs: {},
		others: /^(usr\/)?(bin\/ip|lib\/[^/]+-linux-[^/]+)$/,
	},
	jinja: { packages: ["python3-jinja2"], hasNeeds: true, programs: {}, others: /^usr\/lib$/ },
	// Its program is in sbin, and needs libraries that few machines have.
	mosquitto: {
		packages: ["mosquitto"],
		hasNeeds: true,
		programs: {},
		others: /^(usr\/)?(s?bin|lib)\/(mosquitto\w*|[^/]+-linux-[^/]+)$/,
	},
	"mosquitto-clients": { packages: ["mosquitto-clients"], hasNeeds: true, programs: {}, others: /^usr\/(bin|lib)$/ },
	prometheus: { packages: ["prometheus", "promtool"], programs: { prometheus: "--version", promtool: "--version" } },
	systemd: {
		packages: ["systemd", "libsystemd-shared", "libapparmor1", "libip4tc2", "libkmod2"],
		programs: { "systemd-analyze": "--version" },
		others: /^usr\/lib\/[^/]+\/(systemd\/)?lib[^/]+\.so[.\d]*$/,
	},
};

function isThere(folder, programs) {
	if (Object.keys(programs).length === 0) return existsSync(folder);
	return Object.entries(programs).every(
		([name, question]) => existsSync(join(folder, "usr", "bin", name)) || ask(name, question) !== undefined,
	);
}

/** @returns the packages, and what else apt would install for them. It installs nothing */
function withNeeds(packages) {
	const plan = ask("apt-get", "install", "--simulate", "--no-install-recommends", ...packages) ?? "";
	return [...new Set([...packages, ...Array.from(plan.matchAll(/^Inst (\S+)/gm), ([, name]) => name)])];
}

/** Unpacks packages, and keeps only the programs. */
function unpack(folder, draft, { hasNeeds, others, packages, programs }) {
	const bin = join("usr", "bin");
	const packed = join(draft, "packed");
	mkdirSync(packed, { recursive: true });
	mkdirSync(join(draft, "kept", bin), { recursive: true });
	const known = packages.filter((name) => ask("apt-cache", "show", name));
	if (known.length === 0) throw new SetupFailure(`apt has none of ${packages.join(" ")}`);
	// As root, apt would warn that its own user cannot write here.
	const words = ["apt-get", "download", "-q", "-o", "APT::Sandbox::User=root"];
	run(`fetching ${known.join(" ")}`, [...words, ...(hasNeeds ? withNeeds(known) : known)], { cwd: packed });
	for (const file of readdirSync(packed))
		run(`unpacking ${file}`, ["dpkg", "--extract", join("packed", file), "."], { cwd: draft });
	for (const name of Object.keys(programs)) {
		if (!existsSync(join(draft, bin, name))) throw new SetupFailure(`these packages have no ${name}`);
		renameSync(join(draft, bin, name), join(draft, "kept", bin, name));
	}
	for (const path of readdirSync(draft, { recursive: true }).filter((name) => others?.test(name))) {
		mkdirSync(dirname(join(draft, "kept", path)), { recursive: true });
		renameSync(join(draft, path), join(draft, "kept", path));
	}
	rmSync(folder, { recursive: true, force: true });
	renameSync(join(draft, "kept"), folder);
}

/**
 * Without them, the tests that need them are skipped.
 * @param {string} build folder that gets a folder for each
 */
export function setUpPrograms(build) {
	for (const [name, wanted] of Object.entries(FOLDERS)) {
		const folder = join(build, name);
		if (isThere(folder, wanted.programs)) continue;
		if (ask("apt-get", "--version") === undefined) {
			say(`tests with ${name} are skipped: install ${Object.keys(wanted.programs).join(" and ") || name} to run them`);
			continue;
		}
		say(`Debian packages for ${name}: unpacking in build/${name}`);
		const draft = join(build, "setup", name);
		rmSync(draft, { recursive: true, force: true });
		try {
			unpack(folder, draft, wanted);
		} catch (error) {
			if (!(error instanceof SetupFailure)) throw error;
			say(
				`${error.message}. Tests with ${name} are skipped. If apt does not find the packages, run \`apt-get update\` as root`,
			);
		}
		rmSync(draft, { recursive: true, force: true });
	}
}

/** The server of ntfy comes from conda-forge, and only where micromamba is installed. */
export function setUpNtfy(build) {
	const folder = join(build, "ntfy");
	if (existsSync(join(folder, "bin", "ntfy"))) return;
	if (ask("micromamba", "--version") === undefined) return say("the test with ntfy is skipped: it needs micromamba");
	try {
		run("fetching ntfy", [
			"micromamba",
			"create",
			"-y",
			"-q",
			"-p",
			folder,
			"--override-channels",
			"-c",
			"conda-forge",
			"ntfy",
		]);
	} catch (error) {
		if (!(error instanceof SetupFailure)) throw error;
		say(`${error.message}. The test with ntfy is skipped`);
	}
}

if (import.meta.main) setUpPrograms(fileURLToPath(new URL("../../../build", import.meta.url)));
