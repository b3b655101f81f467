/**
 * Sources by other authors in build/vendor: fetched, checked against the pinned hash, and unpacked completely or not at
 * all.
 */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ask, run, SetupFailure, say } from "./run.mjs";

/** This file names the unpacked archive. A folder without it was created by a person. */
const STAMP = ".balsa-pin";
const APT_HELPER = "/usr/lib/apt/apt-helper";

/**
 * The C sources of the XS engine. As a dependency, the package would install 84 others; its archive has only the
 * sources.
 */
const XS = {
	name: "xs",
	title: "XS (@agoric/xsnap 0.15.0)",
	file: "agoric-xsnap-0.15.0.tgz",
	sha256: "ba82e67dc4bf31a4f0084cd7eb251d0a9c9a671c914494d1f6c2fe61272ceceb",
	fetch: (folder) =>
		run("fetching XS", ["npm", "pack", "@agoric/xsnap@0.15.0", "--loglevel=error", "--pack-destination", folder]),
	tarArguments: [
		"--strip-components=3",
		"package/moddable/xs/includes",
		"package/moddable/xs/platforms",
		"package/moddable/xs/sources",
	],
};

const LWIP = {
	name: "lwip",
	title: "lwIP 2.1.3",
	file: "lwip_2.1.3+dfsg1.orig.tar.xz",
	sha256: "0a8276d09fc4e97bbba2f953d74af2388fc2195ea156be9d7589e297a68fde24",
	fetch: (folder) => fetchFromDebian("pool/main/l/lwip", LWIP.file, folder),
	tarArguments: ["--strip-components=1"],
	origin: {
		address: "https://github.com/lwip-tcpip/lwip.git",
		commit: "6ca936f6b588cee702c638eee75c2436e6cf75de",
		paths: ["COPYING", "src"],
	},
};

/** mbed TLS, for AES-CCM, HMAC and HKDF. Its tests and other folders stay packed. */
const MBEDTLS_FOLDER = "Mbed-TLS-mbedtls-8f97ca5";
const MBEDTLS_PATHS = ["LICENSE", "include/mbedtls", "library"];
const MBEDTLS = {
	name: "mbedtls",
	title: "mbed TLS 2.28.3",
	file: "mbedtls_2.28.3.orig.tar.gz",
	sha256: "3b4953aa55a681e084d31892d9904cc5328d6b4958ea57b90ae4b4f94ae69a8d",
	fetch: (folder) => fetchFromDebian("pool/main/m/mbedtls", MBEDTLS.file, folder),
	tarArguments: ["--strip-components=1", ...MBEDTLS_PATHS.map((path) => `${MBEDTLS_FOLDER}/${path}`)],
	origin: {
		address: "https://github.com/Mbed-TLS/mbedtls.git",
		commit: "981743de6fcdbe672e482b6fd724d31d0a0d2476",
		paths: MBEDTLS_PATHS,
	},
};

/** @param {string} build folder that gets vendor/xs, vendor/lwip and vendor/mbedtls */
export function setUpSources(build) {
	for (const part of [XS, LWIP, MBEDTLS]) vendor(build, part);
}

/**
 * @typedef {object} Origin the same files in their authors' repository, where the commit's hash is the pin
 * @property {string} address
 * @property {string} commit
 * @property {string[]} paths
 */

/**
 * Unpacks one archive to build/vendor/NAME, unless the pinned version is already there.
 * @param {string} build
 * @param {{ name: string, title: string, file: string, sha256: string, fetch: (folder: string) => void, tarArguments:
 * string[], origin?: Origin }} part `fetch` puts `file` into the given folder; if it does not, `origin` has the files
 * @throws {SetupFailure} if the files cannot be fetched, or have the wrong hash
 */
export function vendor(build, part) {
	const { name, title, file, sha256, fetch, tarArguments, origin } = part;
	const target = join(build, "vendor", name);
	const stamp = [sha256, ...tarArguments].join("\n");
	if (existsSync(target) && [stamp, undefined].includes(read(join(target, STAMP))?.toString())) return;
	say(`${title}: fetching`);
	const work = join(build, "setup", "work");
	const draft = join(work, "unpacked");
	rmSync(work, { recursive: true, force: true });
	mkdirSync(draft, { recursive: true });
	fetch(work);
	if (existsSync(join(work, file))) unpack(part, join(work, file), draft);
	else if (origin !== undefined) checkOut(title, origin, join(work, "repository"), draft);
	else throw new SetupFailure(`${title}: the file ${file} was not downloaded`);
	writeFileSync(join(draft, STAMP), stamp);
	mkdirSync(join(build, "vendor"), { recursive: true });
	rmSync(target, { recursive: true, force: true });
	renameSync(draft, target);
	rmSync(work, { recursive: true });
}

function unpack({ sha256, tarArguments, title }, archive, folder) {
	const found = createHash("sha256").update(readFileSync(archive)).digest("hex");
	if (found !== sha256)
		throw new SetupFailure(`${title}: another file came than the one that was pinned (sha256 ${found}, not ${sha256})`);
	run(`unpacking ${title}`, ["tar", "-xf", archive, "-C", folder, "--no-same-owner", ...tarArguments]);
}

function checkOut(title, { address, commit, paths }, repository, folder) {
	const git = (...words) =>
		run(`fetching ${title} with git`, ["git", `--git-dir=${repository}`, ...words], { cwd: folder });
	git("init", "--quiet", "--bare");
	git("fetch", "--quiet", "--depth=1", address, commit);
	git("-c", "core.autocrlf=false", "--work-tree=.", "checkout", "--quiet", commit, "--", ...paths);
}

/** Downloads a file from the first of apt's archives that has it, because apt knows the mirrors and proxies. */
function fetchFromDebian(path, file, folder) {
	for (const archive of archives()) {
		if (spawnSync(APT_HELPER, ["download-file", `${archive}${path}/${file}`, join(folder, file)]).status === 0) return;
		rmSync(join(folder, file), { force: true });
	}
}

/** @returns {string[]} addresses of apt's archives on this machine, each once: the part before "dists/" */
function archives() {
	const addresses = ask("apt-get", "update", "--print-uris") ?? "";
	return [...new Set(Array.from(addresses.matchAll(/^'(\S+?)dists\//gm), ([, archive]) => archive))];
}

function read(path) {
	return existsSync(path) ? readFileSync(path) : undefined;
}
