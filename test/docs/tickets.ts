import * as machine from "../../core/define-machine.ts";
import { blocksOf } from "./references.ts";

/** @returns the state machine that a page shows */
export function ticketsOf(page: string): machine.MachineDescription {
	const code = blocksOf(page, /defineMachine/)[0].replace(/^import .*|^export /gm, "");
	return new Function(...Object.keys(machine), `${code} return tickets;`)(...Object.values(machine));
}
