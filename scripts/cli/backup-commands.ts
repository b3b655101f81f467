/** The commands backup and restore. */
import { readFileSync } from "node:fs";
import type { Command } from "commander";
import { Configuration, ROLE_VOTER } from "../../core/configuration";
import { BUILD, speaks } from "../../core/raft/data/levels";
import { mixedLoopback, unusableMembers } from "../../core/replica/usable";
import { clusterIdText, randomClusterId } from "../../platform/node/cluster-id";
import { makeFolder, writeAll, writeWhole } from "../../platform/node/durable-file";
import { flashPath } from "../../platform/node/member";
import { addressNumber } from "../../platform/node/network";
import { PROFILES, profileNamed } from "../../platform/node/profile";
import { restoredImage, storeOf } from "../../platform/node/restored-image";
import { readSecretFile } from "../../platform/node/secret-file";
import { type Backup, backupText, readBackup, SHARED_NUMBERS } from "../backup/file";
import { Progress } from "../backup/progress";
import { takeBackup } from "../backup/state";
import { addConnectionOptions, type ConnectionOptions, withClient } from "./connection";
import { refused, usage } from "./exit";
import { profileOption, writeImage } from "./format";
import { example } from "./help";
import type { Output } from "./output";
import { type MemberAddress, peerAddresses } from "./parse";
import { resolveMember, targetOf } from "./target";

interface RestoreOptions {
	readonly peers: readonly MemberAddress[];
	readonly data: string;
	/** Name of a profile. */
	readonly profile: string;
	readonly secretFile?: string;
	readonly force?: boolean;
}

const TIMEOUT_MS = 10_000;

function contentOf({ leases, pairs, revision }: Backup): string {
	const count = (number: number, what: string) => `${number} ${what}${number === 1 ? "" : "s"}`;
	return `revision ${revision}, ${count(pairs.length, "key")}, ${count(leases.length, "lease")}`;
}

function readFile(path: string): Backup {
	let bytes: Uint8Array;
	try {
		bytes = readFileSync(path);
	} catch (error) {
		throw refused(`NO_FILE: ${path} cannot be read: ${(error as Error).message}`);
	}
	return readBackup(bytes, path);
}

async function backUp(path: string, options: ConnectionOptions, output: Output): Promise<void> {
	const target = await targetOf(options);
	await Progress.inFile(`${path}.partial`, clusterIdText(target), async (progress) => {
		if (progress.revision !== undefined) output.error(`${path}.partial: continuing from revision ${progress.revision}`);
		const backup = await withClient(options, (client) => takeBackup(client, progress, options.timeout));
		const text = backupText(backup);
		writeWhole(path, (file) => writeAll(file, text, 0, text.length, 0));
		output.out(`${path}: ${contentOf(backup)}\n`);
	});
}

/** @returns the new members, with the numbers that the members of the old cluster shared */
async function configurationOf({ peers }: RestoreOptions, backup: Backup, membersMax: number): Promise<Configuration> {
	if (peers.length > membersMax)
		throw usage(`MEMBER_LIMIT: ${peers.length} members are more than the ${membersMax} that a node holds; name fewer`);
	const configuration = new Configuration(membersMax);
	for (const name of SHARED_NUMBERS) configuration[name] = backup.configuration[name];
	for (const peer of [...peers].sort((one, other) => one.id - other.id)) {
		const { address } = await resolveMember(peer);
		configuration.add(peer.id, 1, ROLE_VOTER, addressNumber(address), peer.port);
	}
	const problem = unusableMembers(configuration, membersMax);
	if (problem !== "") throw usage(problem);
	return configuration;
}

async function restore(path: string, options: RestoreOptions, output: Output): Promise<void> {
	const backup = readFile(path);
	const { level } = backup.configuration;
	if (!speaks(BUILD, level))
		throw refused(`LEVEL_NOT_SPOKEN: ${path} is of a cluster at level ${level}; take a newer Balsa`);
	const profile = profileNamed(options.profile);
	const configuration = await configurationOf(options, backup, profile.limits.members);
	if (storeOf(backup, profile) === undefined) {
		const other = PROFILES.find((one) => storeOf(backup, one) !== undefined);
		const advice = other === undefined ? "no other profile holds it either" : `give --profile ${other.name}`;
		throw refused(`NO_SPACE: ${path} holds more than profile ${profile.name} allows; ${advice}`);
	}
	const secrets = options.secretFile === undefined ? [] : [readSecretFile(options.secretFile)];
	const cluster = randomClusterId();
	makeFolder(options.data);
	for (const { id } of options.peers) {
		const image = restoredImage(backup, { ...cluster, id, incarnation: 1 }, configuration, profile, secrets);
		writeImage(flashPath(options.data, id), image, options.force === true);
	}
	const warning = mixedLoopback(configuration);
	if (warning !== "") output.error(`balsa: warning: ${warning}`);
	const files = options.peers.map(({ id }) => flashPath(options.data, id)).join(" ");
	output.out(`${files}: the members of the new cluster ${clusterIdText(cluster)}, with ${contentOf(backup)}\n`);
	output.out("Next: give each machine its file, and start it with `balsa serve`. Clients need the new id.\n");
}

export function addBackupCommands(balsa: Command, output: Output): void {
	const backup = addConnectionOptions(balsa.command("backup <file>"), TIMEOUT_MS)
		.description("Save all keys and leases, as they are at one revision, to a file. The cluster goes on meanwhile.")
		.addHelpText(
			"after",
			`
The file appears, or replaces an older one, only when it is complete. Until then, FILE.partial has what was read, and
the same command continues from there after an interruption.
${example("backup cluster.balsa", "backup verify cluster.balsa")}`,
		)
		.action((path: string, options: ConnectionOptions) => backUp(path, options, output));
	backup
		.command("verify <file>")
		.description("Check that a backup is complete and undamaged, and say what it holds.")
		.addHelpText("after", example("backup verify cluster.balsa"))
		.action((path: string) => {
			const found = readFile(path);
			output.out(`${path}: whole; cluster ${found.cluster} at ${found.taken}, ${contentOf(found)}\n`);
		});
	balsa
		.command("restore <file>")
		.description("Make a new cluster from a backup: a flash image for each member.")
		.requiredOption("--peers <addresses>", "the members of the new cluster as ID=HOST:PORT,…", peerAddresses)
		.requiredOption("--data <dir>", "directory of the flash images; created if it is missing")
		.addOption(profileOption("the new cluster"))
		.option("--secret-file <file>", "the new cluster's key: `openssl rand -hex 32` makes one")
		.option("--force", "replace existing nodes; their data and their promises are deleted")
		.addHelpText(
			"after",
			`
The new cluster has another id, and revisions a billion higher. So nobody takes it for the old one.
${example("restore cluster.balsa --data new --peers 1=10.0.0.1:7070,2=10.0.0.2:7070,3=10.0.0.3:7070")}`,
		)
		.action((path: string, options: RestoreOptions) => restore(path, options, output));
}
