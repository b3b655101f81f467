/** The commands flash inspect and flash verify: they show and check the image of a flash, and never write to it. */
import type { Command } from "commander";
import { Medium } from "../../../core/journal/medium/medium.ts";
import { READY } from "../../../core/journal/status.ts";
import { SUPERBLOCK_BYTES, Superblock } from "../../../core/journal/superblock.ts";
import { type ClusterId, clusterIdText } from "../../../platform/node/drivers/cluster-id.ts";
import { ImageFlash } from "../../../platform/node/member/image.ts";
import { profileOf } from "../../../platform/node/member/profile.ts";
import { refused } from "../../terminal/exit.ts";
import { example } from "../../terminal/help.ts";
import type { Output } from "../../terminal/output.ts";
import { existingClusterId } from "../../terminal/parse.ts";
import { readFlash } from "./flash/open.ts";
import { type FlashReport, reportOf } from "./flash/report.ts";
import { reportText } from "./flash/text.ts";

interface FlashOptions {
	readonly clusterId?: ClusterId;
	readonly records?: boolean;
	readonly json?: boolean;
}

/** @throws CommandFailure if the file is too short for a flash, or belongs to another cluster */
function inspect(path: string, { clusterId }: FlashOptions): FlashReport {
	const bytes = readFlash(path);
	const profile = profileOf(bytes);
	const superblock = new Superblock();
	const isKnown = superblock.load(new Medium(new ImageFlash(bytes, bytes.length), SUPERBLOCK_BYTES)) === READY;
	// A board may have another partition than a host. A flash that does not say its size has that of its profile.
	const size = isKnown ? superblock.size : profile.partitionBytes;
	if (bytes.length < size)
		throw refused(
			isKnown
				? `BAD_FLASH: ${path} has ${bytes.length} bytes, but its flash had ${size}: the file was cut short; copy it again`
				: `BAD_FLASH: ${path} has ${bytes.length} bytes, and a flash has ${size} or more: it is another kind of file, or it was cut short`,
		);
	if (isKnown && clusterId !== undefined && clusterIdText(superblock) !== clusterIdText(clusterId))
		throw refused(
			`OTHER_CLUSTER: ${path} is of cluster ${clusterIdText(superblock)}, not ${clusterIdText(clusterId)}; check the file and --cluster-id`,
		);
	return reportOf(new ImageFlash(bytes.subarray(0, size), size), profile.limits);
}

export function addFlashCommands(balsa: Command, output: Output): void {
	const flash = balsa
		.command("flash")
		.description("Look at the flash of a member that does not run: a file of `balsa serve`, or a copy of a board's.")
		.addHelpText("after", example("flash inspect /var/lib/balsa/1.flash", "flash verify board.bin"));
	const command = (name: string) =>
		flash
			.command(name)
			.argument("<file>", "the flash, or - for the standard input; it is not written to")
			.option("--cluster-id <hex>", "refuse the flash of another cluster", existingClusterId);
	command("inspect")
		.description("Show what a flash holds, and what the next boot would decide.")
		.option("--records", "list each record of the log")
		.option("--json", "print one line of JSON, with each record")
		.addHelpText("after", example("flash inspect /var/lib/balsa/1.flash --records"))
		.action((path: string, options: FlashOptions) => {
			const report = inspect(path, options);
			if (options.json) output.out(`${JSON.stringify({ path, ...report })}\n`);
			else output.out(`${path}: ${reportText(report, options.records === true)}`);
		});
	command("verify")
		.description("Check a flash: exit code 1 if something is damaged, or if the node could not start from it.")
		.option("--json", "print one line of JSON")
		.addHelpText("after", example("flash verify /var/lib/balsa/1.flash && echo whole"))
		.action((path: string, options: FlashOptions) => {
			const { damage, recovery } = inspect(path, options);
			if (options.json) output.out(`${JSON.stringify({ path, status: recovery.status, damage })}\n`);
			if (damage.length > 0) throw refused(options.json ? "" : `${path}: ${damage.join("\nbalsa: ")}`);
			if (!options.json) output.out(`${path}: whole\n`);
		});
}
