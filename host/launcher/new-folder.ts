/** Keeps a new cluster out of a folder whose files it would destroy. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { Refusal } from "../../platform/node/refusal.ts";
import { hasCluster } from "../emulator/project.ts";
import { readState, statePath } from "../emulator/state.ts";
import { consolesIn } from "../emulator/terminal.ts";

/** @param isBlank the key of `balsa adopt` will replace that of the folder @throws Refusal EXISTS */
export function checkNewFolder(folder: string, isBlank: boolean): void {
	if (hasCluster(folder) || readState(folder)?.control !== undefined) return;
	const replaced = [consolesIn(folder), statePath(folder), ...(isBlank ? [join(folder, "cluster.key")] : [])];
	const taken = replaced.find((path) => existsSync(path));
	if (taken !== undefined)
		throw new Refusal("EXISTS", `a new cluster would replace ${taken}; nothing was written. Give another --folder`);
}
