/** The options of `npm start` and `balsa start`. */
import { type Command, Option } from "commander";
import { PROFILE_M } from "../../core/limits.ts";
import { WRONG_DATE_HELP } from "../../platform/node/member/first-revision.ts";
import { type TimeoutsName, timeoutsOption } from "../admin/timeouts.ts";
import { INTERPRETER_HELP, LOCAL_PROFILES, type LocalProfile } from "../build/board-options.ts";
import { CLUSTER_FOLDER } from "../emulator/state.ts";
import { integer } from "../terminal/parse.ts";

export interface StartOptions {
	readonly app?: string;
	readonly blank?: number;
	readonly client?: string;
	readonly folder?: string;
	readonly interpreter?: boolean;
	readonly key: boolean;
	readonly processes?: boolean;
	readonly profile?: LocalProfile;
	readonly restore?: string;
	readonly timeouts?: TimeoutsName;
	readonly wrongDate?: boolean;
}

export function addStartOptions(command: Command): Command {
	return command
		.option("--app <file>", "run this program on each board, beside its node (docs/application.md)")
		.option(
			"--client <file>",
			"also boot board 99, which is only a client, and run this program on it (docs/sensors.md)",
		)
		.option(
			"--folder <dir>",
			`folder that keeps the boards' data for the next start; another folder starts a new cluster. Commands in the same project find that cluster, and others need BALSA_STATE=DIR/state.json (default: build/cluster in a project, else ${CLUSTER_FOLDER})`,
		)
		.option("--no-key", "a new cluster gets no secret key: anyone in its network can change everything")
		.option("--restore <file>", "a new cluster begins with the keys and the settings of this backup (docs/recovery.md)")
		.option("--wrong-date", WRONG_DATE_HELP)
		.addOption(
			new Option(
				"--blank <count>",
				"a new cluster begins as so many blank boards, to rehearse `balsa adopt` (docs/esp32.md)",
			)
				.argParser(integer(1, PROFILE_M.members))
				.conflicts(["key", "processes", "restore", "timeouts"]),
		)
		.option("--interpreter", INTERPRETER_HELP)
		.addOption(
			new Option(
				"--profile <name>",
				"M has 256 keys in RAM, F 10,000 on flash, and A 136 beside a program; a new cluster has that of the project's manifest, else M, or A with --app, and keeps its profile",
			).choices(LOCAL_PROFILES),
		)
		.addOption(
			new Option("--processes", "run the members as processes, which need only Node.js").conflicts("interpreter"),
		)
		.addOption(
			timeoutsOption(
				"a new cluster of --processes has those of hosts by default, and a cluster keeps its own",
			).conflicts("restore"),
		)
		.hook("preAction", checkStartOptions);
}

/** Ends the command as for any other mistake on its line. */
function checkStartOptions(command: Command): void {
	const { app, client, processes } = command.opts<StartOptions>();
	if (app !== undefined && processes) command.error("error: --app needs emulated boards; leave out --processes");
	if (client !== undefined && processes) command.error("error: --client needs emulated boards; leave out --processes");
}
