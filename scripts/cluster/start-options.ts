/** The options of `npm start` and `balsa start`. */
import { type Command, Option } from "commander";
import type { BoardProfile } from "../build/board-firmware";
import { boardProfileOption, INTERPRETER_HELP } from "../build/board-options";
import { CLUSTER_FOLDER } from "./state";

export interface StartOptions {
	readonly folder: string;
	readonly interpreter?: boolean;
	readonly key: boolean;
	readonly processes?: boolean;
	readonly profile?: BoardProfile;
}

export function addStartOptions(command: Command): Command {
	return command
		.option(
			"--folder <dir>",
			"folder that keeps the boards' data for the next start; remove it to start a new cluster. `balsa` finds a cluster in another folder by BALSA_STATE=DIR/state.json",
			CLUSTER_FOLDER,
		)
		.option("--no-key", "a new cluster gets no secret key: anyone in its network can change everything")
		.option("--interpreter", INTERPRETER_HELP)
		.addOption(boardProfileOption("a new cluster has M by default, and keeps its profile"))
		.addOption(
			new Option("--processes", "run the members as processes, which need only Node.js").conflicts("interpreter"),
		);
}
