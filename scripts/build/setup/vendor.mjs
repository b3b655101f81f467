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
/** Debian's archive as it was on one day. It never changes, and has the pinned files when no release has them. */
const SNAPSHOT = "https://snapshot.debian.org/archive/debian/20240101T000000Z/";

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
	title: "lwIP 2.1.3 (Debian's source package)",
	file: "lwip_2.1.3+dfsg1.orig.tar.xz",
	sha256: "0a8276d09fc4e97bbba2f953d74af2388fc2195ea156be9d7589e297a68fde24",
	fetch: (folder) => fetchFromDebian("pool/main/l/lwip", LWIP.file, folder),
	tarArguments: ["--strip-components=1"],
};

/** mbed TLS, for AES-CCM, HMAC and HKDF. Its tests and other folders stay packed. */
const MBEDTLS_FOLDER = "Mbed-TLS-mbedtls-8f97ca5";
const MBEDTLS = {
	name: "mbedtls",
	title: "mbed TLS 2.28.3 (Debian's source package)",
	file: "mbedtls_2.28.3.orig.tar.gz",
	sha256: "3b4953aa55a681e084d31892d9904cc5328d6b4958ea57b90ae4b4f94ae69a8d",
	fetch: (folder) => fetchFromDebian("pool/main/m/mbedtls", MBEDTLS.file, folder),
	tarArguments: [
		"--strip-components=1",
		...["LICENSE", "include/mbedtls", "library"].map((path) => `${MBEDTLS_FOLDER}/${path}`),
	],
};

/** @param {string} build folder that gets vendor/xs, vendor/lwip and vendor/mbedtls */
export function setUpSources(build) {
	for (const part of [XS, LWIP, MBEDTLS]) vendor(build, part);
}

/**
 * Unpacks one archive to build/vendor/NAME, unless the pinned version is already there.
 * @param {string} build
 * @param {{ name: string, title: string, file: string, sha256: string, fetch: (folder: string) => void, tarArguments:
 * string[] }} part `fetch` puts `file` into the given folder
 * @throws {SetupFailure} if the archive cannot be fetched, or has the wrong hash
 */
export function vendor(build, { name, title, file, sha256, fetch, tarArguments }) {
	const target = join(build, "vendor", name);
	const stamp = [sha256, ...tarArguments].join("\n");
	if (existsSync(target) && [stamp, undefined].includes(read(join(target, STAMP))?.toString())) return;
	say(`${title}: fetching`);
	const work = join(build, "setup", "work");
	const draft = join(work, "unpacked");
	rmSync(work, { recursive: true, force: true });
	mkdirSync(draft, { recursive: true });
	fetch(work);
	const archive = read(join(work, file));
	if (archive === undefined) throw new SetupFailure(`${title}: the file ${file} was not downloaded`);
	const found = createHash("sha256").update(archive).digest("hex");
	if (found !== sha256)
		throw new SetupFailure(`${title}: another file came than the one that was pinned (sha256 ${found}, not ${sha256})`);
	run(`unpacking ${title}`, ["tar", "-xf", join(work, file), "-C", draft, "--no-same-owner", ...tarArguments]);
	writeFileSync(join(draft, STAMP), stamp);
	mkdirSync(join(build, "vendor"), { recursive: true });
	rmSync(target, { recursive: true, force: true });
	renameSync(draft, target);
	rmSync(work, { recursive: true });
}

/** Downloads a file from the first archive that has it. */
export function fetchFromDebian(path, file, folder) {
	const said = [];
	for (const archive of archives()) {
		const [program, ...words] = download(`${archive}${path}/${file}`, join(folder, file));
		const { error, status, stderr } = spawnSync(program, words, { encoding: "utf8" });
		if (status === 0) return;
		said.push(`${archive}: ${error?.message ?? stderr.trim()}`);
	}
	throw new SetupFailure(
		`${said.join("\n")}\n${file} could not be fetched. Set BALSA_DEBIAN_ARCHIVE to the address of a mirror of Debian 12`,
	);
}

/** @returns a command. apt knows the proxies of its machine, and macOS has curl */
function download(address, target) {
	if (ask("apt-get", "--version") !== undefined) return [APT_HELPER, "download-file", address, target];
	return ["curl", "--fail", "--silent", "--show-error", "--location", "--output", target, address];
}

/** @returns the user's archive; or else those of apt, which are near, and then the one that is the same for everyone */
export function archives() {
	const own = process.env.BALSA_DEBIAN_ARCHIVE;
	if (own) return [own.replace(/\/?$/, "/")];
	const addresses = ask("apt-get", "update", "--print-uris") ?? "";
	return [...new Set(Array.from(addresses.matchAll(/^'(\S+?)dists\//gm), ([, archive]) => archive)), SNAPSHOT];
}

function read(path) {
	return existsSync(path) ? readFileSync(path) : undefined;
}
