/** The commands backup and restore. */
import type { Command } from "commander";
import { clusterIdText } from "../../../platform/node/drivers/cluster-id.ts";
import { bytesWriter, writeWhole } from "../../../platform/node/files/durable-file.ts";
import { earlierBackup, keepUnlessSuperseded } from "../../admin/backup/destination.ts";
import { type Backup, backupText, contentOf, readBackupFile } from "../../admin/backup/file.ts";
import { Progress } from "../../admin/backup/progress.ts";
import { takeBackup } from "../../admin/backup/state.ts";
import { addConnectionOptions, type ConnectionOptions, withClient } from "../../connect/connection.ts";
import { targetOf } from "../../connect/target.ts";
import { example } from "../../terminal/help.ts";
import type { Output } from "../../terminal/output.ts";
import { addRestoreCommand } from "./restore-command.ts";

const TIMEOUT_MS = 10_000;

async function backUp(path: string, options: ConnectionOptions, output: Output): Promise<void> {
	const target = await targetOf(options);
	// Refuses any other file before anything is made beside it.
	earlierBackup(path);
	await Progress.inFile(`${path}.partial`, clusterIdText(target), async (progress) => {
		const say = (text: string) => output.error(`${path}.partial: ${text}`);
		const backup = await withClient(options, (client) => takeBackup(client, progress, options.timeout, say));
		const kept = keepUnlessSuperseded(path, backup);
		if (kept) output.error(`${path} was damaged, or no earlier backup of this cluster, so it is kept as ${kept}`);
		writeWhole(path, bytesWriter(backupText(backup)));
		output.out(`${path}: ${contentOf(backup)}\n`);
	});
}

async function print(options: ConnectionOptions, output: Output): Promise<void> {
	const progress = new Progress(clusterIdText(await targetOf(options)));
	const backup = await withClient(options, (client) => takeBackup(client, progress, options.timeout, output.error));
	output.out(backupText(backup));
	output.error(contentOf(backup));
}

/** @returns the settings that the backup knows, each after a comma */
function settingsOf({ hasKey, profile }: Backup): string {
	const key = hasKey === undefined ? "" : `, ${hasKey ? "with" : "without"} a key`;
	return `${profile === undefined ? "" : `, profile ${profile}`}${key}`;
}

function verify(path: string, output: Output): void {
	const backup = readBackupFile(path);
	output.out(
		`${path}: whole; cluster ${backup.cluster} at ${backup.taken}${settingsOf(backup)}, ${contentOf(backup)}\n`,
	);
}

export function addBackupCommands(balsa: Command, output: Output): void {
	const backup = addConnectionOptions(balsa.command("backup <file>"), TIMEOUT_MS)
		.description(
			"Save all keys, leases and settings, as they are at one revision, to a file. The cluster goes on meanwhile.",
		)
		.addHelpText(
			"after",
			`
The file appears, or replaces an older one, only when it is complete. Until then, FILE.partial has what was read, and
the same command continues from there after an interruption. It replaces no other kind of file, and keeps a copy of
a backup that is damaged or of another cluster. The file - is the standard output.
${example("backup cluster.balsa", "backup verify cluster.balsa")}`,
		)
		.action((path: string, options: ConnectionOptions) =>
			path === "-" ? print(options, output) : backUp(path, options, output),
		);
	backup
		.command("verify <file>")
		.description("Check that a backup is complete and undamaged, and say what it holds.")
		.addHelpText("after", example("backup verify cluster.balsa"))
		.action((path: string) => verify(path, output));
	addRestoreCommand(balsa, output);
}
