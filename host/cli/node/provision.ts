/** The command provision: writes the cluster's key into the flash images of stopped members. */
import { existsSync } from "node:fs";
import type { Command } from "commander";
import { Medium } from "../../../core/journal/medium/medium.ts";
import { changeSecrets, type Secret } from "../../../core/journal/secret.ts";
import { isFromAnotherVersion, READY, statusName } from "../../../core/journal/status.ts";
import { Superblock } from "../../../core/journal/superblock.ts";
import { openSurvivor } from "../../../core/replica/recover.ts";
import { NodeFlash } from "../../../platform/node/drivers/flash.ts";
import { ensureSecretFile } from "../../../platform/node/files/secret-file.ts";
import { ImageFlash } from "../../../platform/node/member/image.ts";
import { adviceAbout } from "../../../platform/node/member/later-format.ts";
import { profileOfFile } from "../../../platform/node/member/profile.ts";
import { refused } from "../../terminal/exit.ts";
import { example } from "../../terminal/help.ts";
import type { Output } from "../../terminal/output.ts";

/** Locks a flash. @throws CommandFailure if it is missing, or of another version */
function open(path: string): NodeFlash {
	if (!existsSync(path)) throw refused(`NO_FLASH: ${path} does not exist; \`balsa format\` makes a flash`);
	const { limits, partitionBytes } = profileOfFile(path);
	const flash = new NodeFlash(path, { size: partitionBytes });
	// To open a journal writes to it.
	const copy = new ImageFlash(undefined, partitionBytes);
	flash.read(0, copy.bytes, 0, partitionBytes);
	const status = openSurvivor(copy, limits);
	if (typeof status !== "number" || !isFromAnotherVersion(status)) return flash;
	flash.close();
	throw refused(`${statusName(status)}: ${path}: ${adviceAbout(copy, status)}`);
}

/** Writes the key into one flash, which keeps its data and its promises. @returns the member */
function writeKey(path: string, flash: NodeFlash, secret: Secret): string {
	const medium = new Medium(flash, flash.sectorSize);
	const superblock = new Superblock();
	// A power cut during a renewal of the key records may have left only copy 1.
	if (!superblock.loadOld(medium) && superblock.load(medium) !== READY)
		throw refused(
			`BAD_FLASH: ${path} does not say whose it is. Check the name. Formatting erases all that the file holds, so copy it before you format it`,
		);
	if (!changeSecrets(medium, [secret]))
		throw refused(`NO_SPACE: ${path} does not read back the key; check the disk, and repeat the command`);
	return `member ${superblock.id}.${superblock.incarnation}`;
}

/** Opens all flashes before it writes to a file. */
function provision(paths: readonly string[], secretFile: string, output: Output): void {
	const flashes = new Map<string, NodeFlash>();
	try {
		for (const path of new Set(paths)) flashes.set(path, open(path));
		const secret = ensureSecretFile(secretFile, 1);
		for (const [path, flash] of flashes) output.out(`${path}: ${writeKey(path, flash, secret)} has key ${secret.id}\n`);
	} finally {
		for (const flash of flashes.values()) flash.close();
	}
}

export function addProvisionCommand(balsa: Command, output: Output): void {
	balsa
		.command("provision")
		.argument("<flash...>", "flash images of stopped members")
		.requiredOption("--secret-file <file>", "the cluster's key; made if the file does not exist")
		.description(
			"Write the cluster key to the flash of stopped members. Use it for a cluster that had no key, or for a member that missed a key rotation.",
		)
		.addHelpText("after", example("provision /var/lib/balsa/3.flash --secret-file cluster.key"))
		.action((paths: readonly string[], { secretFile }: { secretFile: string }) => provision(paths, secretFile, output));
}
