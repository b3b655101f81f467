/** The command migrate: writes today's flash files from those of a cluster of commit de8e51d (docs/internals/migration.md). */
import { type Command, Option } from "commander";
import { RECOVERY_STEP } from "../../../core/replica/recover.ts";
import { incarnationName } from "../../../platform/node/client/membership.ts";
import { clusterIdText } from "../../../platform/node/drivers/cluster-id.ts";
import { readSecretFile } from "../../../platform/node/files/secret-file.ts";
import { PROFILES, type Profile, profileNamed } from "../../../platform/node/member/profile.ts";
import { type StoreState, storeOf } from "../../../platform/node/member/restored-image.ts";
import { candidatesOf, missingVotes, winnerOf } from "../../migration/election.ts";
import { Unreadable } from "../../migration/items.ts";
import { boardFiles, hostFiles, settled } from "../../migration/new-cluster.ts";
import { boardsFolderOf, type OldFile, type OldFiles, readOldFiles } from "../../migration/old-files.ts";
import { stateOf } from "../../migration/old-store.ts";
import { writeFolder } from "../../migration/whole-folder.ts";
import { refused } from "../../terminal/exit.ts";
import { example } from "../../terminal/help.ts";
import type { Output } from "../../terminal/output.ts";
import { secretOption } from "./format.ts";

interface MigrateOptions {
	readonly data: string;
	/** Name of a profile. */
	readonly profile?: string;
	readonly secretFile?: string;
	readonly acceptLoss?: boolean;
}

/** No board has the memory for it. */
const HOSTS_ONLY = "L";

function survey({ members, unreadable }: OldFiles, output: Output): void {
	for (const member of members) {
		const { damage, isWitness, lastIndex, lastTerm, path } = member;
		const who = `${isWitness ? "witness" : "member"} ${incarnationName(member)}`;
		output.out(`${path}: ${who}, log to index ${lastIndex} of term ${lastTerm}\n`);
		if (damage !== undefined) output.error(`balsa: warning: ${path}: ${damage}, so it does not count`);
	}
	for (const line of unreadable) output.error(`balsa: warning: ${line}, so it does not count`);
}

/** For files of which none wins an election. @returns the one that holds the most, if the user accepts the loss */
function bestOf({ members }: OldFiles, { acceptLoss }: MigrateOptions, output: Output): OldFile {
	const [best] = candidatesOf(members);
	if (best === undefined)
		throw refused("NO_STATE: none of these files has the keys: give those of members that are not witnesses");
	const missing = missingVotes(best, members).map(incarnationName).join(", ");
	const wanted = missing === "" ? "the other members" : `more of the members ${missing}`;
	if (!acceptLoss)
		throw refused(
			`TOO_FEW_FILES: an acknowledged write may be in none of these files; nothing was written. Add the whole flash files of ${wanted}. If they are gone for good, --accept-loss takes what ${best.path} has`,
		);
	output.error(`balsa: warning: whatever the old cluster acknowledged after index ${best.lastIndex} is lost`);
	return best;
}

/** @param step is added to the revision of the store */
function readState(source: OldFile, step: number): StoreState {
	try {
		const state = stateOf(source);
		return { ...state, revision: state.revision + step };
	} catch (error) {
		if (!(error instanceof Unreadable)) throw error;
		throw refused(`UNKNOWN_FORMAT: ${source.path}: ${error.message}; read its keys with the version that wrote it`);
	}
}

function limitsText({ limits, name }: Profile): string {
	return `profile ${name} (${limits.keys} keys of up to ${limits.keyBytes} bytes, values of up to ${limits.valueBytes})`;
}

/** Without a wish it is M if that has room; else F for boards, and L for hosts, whose keys and values may be as long as before. */
function profileFor(state: StoreState, wanted: string | undefined, isForBoards: boolean): Profile {
	const roomy = PROFILES.filter((profile) => storeOf(state, profile) !== undefined);
	const tried = wanted === undefined ? ["M", isForBoards ? "F" : HOSTS_ONLY] : [wanted];
	const profile = tried.map(profileNamed).find((one) => roomy.includes(one));
	if (profile !== undefined) return profile;
	const choices = roomy.map(({ name }) => `--profile ${name}${name === HOSTS_ONLY ? " (for `balsa serve` only)" : ""}`);
	const bytes = state.pairs.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
	throw refused(
		`NO_SPACE: ${state.pairs.length} keys with ${bytes} bytes do not fit ${tried.map(profileNamed).map(limitsText).join(" or ")}; nothing was written. Give ${choices.join(" or ")}, or copy the flash files and then delete keys with the old release`,
	);
}

function forBoards(state: StoreState): string {
	const fits = storeOf(state, profileNamed("F")) !== undefined;
	return fits
		? "For boards, give --profile F"
		: "For boards, copy the flash files and then delete keys with the old release";
}

function migrate(paths: readonly string[], options: MigrateOptions, output: Output): void {
	const secret = options.secretFile === undefined ? undefined : readSecretFile(options.secretFile);
	const old = readOldFiles(paths);
	survey(old, output);
	const winner = winnerOf(old.members);
	const source = winner ?? bestOf(old, options, output);
	// Clients may have seen the revisions of lost writes, so those are not used again.
	const step = winner === undefined ? RECOVERY_STEP : 0;
	const state = readState(source, step);
	const boards = options.profile === HOSTS_ONLY ? undefined : boardsFolderOf(source.path);
	const profile = profileFor(state, options.profile, boards !== undefined);
	const cluster = {
		source,
		state,
		profile,
		secret,
		configuration: settled(source.configuration, source.lastIndex + step),
	};
	const files = boards === undefined ? hostFiles(cluster) : boardFiles(cluster, boards);
	const isNew = writeFolder(options.data, files);
	if (options.profile === undefined && profile.name === HOSTS_ONLY)
		output.error(`balsa: note: profile M has no room, and no board runs profile L. ${forBoards(state)}`);
	const { count, ids } = cluster.configuration;
	const content = `revision ${state.revision}, ${state.pairs.length} key${state.pairs.length === 1 ? "" : "s"}, from ${source.path}`;
	const next =
		boards === undefined
			? "give each member its file, and start it with `balsa serve`; docs/internals/migration.md has the steps for an ESP32"
			: `\`npm start -- --folder ${options.data}\` starts the boards`;
	output.out(
		`${options.data}: ${isNew ? "" : "migrated already: "}members ${ids.subarray(0, count).join(" ")} of cluster ${clusterIdText(source)}, ${content}\n` +
			`The cluster has ${limitsText(profile)}, and ${secret === undefined ? "no key" : `key ${secret.id}`}.\n` +
			`Next: ${next}. After the first new write, never start the old cluster again.\n`,
	);
}

export function addMigrateCommand(balsa: Command, output: Output): void {
	const profileHelp =
		"limits of the new cluster; by default M if it has room, else L, or F for the boards of `npm start`";
	balsa
		.command("migrate")
		.argument("<old...>", "flash files of the stopped members, or folders with them; they are only read")
		.description(
			"Convert the flash files of a cluster from before release 0.1.0 (commit de8e51d) to the current format. Keys, values and revisions are kept.",
		)
		.requiredOption(
			"--data <dir>",
			"a new directory for the converted files; it appears only when all of them are complete",
		)
		.addOption(new Option("--profile <name>", profileHelp).choices(PROFILES.map(({ name }) => name)))
		.addOption(secretOption("the new cluster's key: `openssl rand -hex 32` makes one"))
		.option("--accept-loss", "go on although a majority of the voters' files is gone: the latest writes may be lost")
		.addHelpText(
			"after",
			`
Give the files of all members if you have them, and of a majority at least. Every member gets a new file. The cluster
keeps its id and its members. After an interruption, run the same command again. docs/internals/migration.md has the steps.
${example("migrate a/1.flash b/2.flash c/3.flash --data new", "migrate build/cluster-old --data build/cluster")}`,
		)
		.action((paths: string[], options: MigrateOptions) => migrate(paths, options, output));
}
