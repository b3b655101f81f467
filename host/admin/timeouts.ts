/** The heartbeat and the election timeouts of a cluster, by the name that `--timeouts` takes. */
import { Option } from "commander";
import { Configuration, ROLE_VOTER } from "../../core/configuration.ts";
import { refused } from "../terminal/exit.ts";

const { electionMsMax, electionMsMin, heartbeatMs } = new Configuration(1);

/**
 * Those of hosts are the shortest that still bear a stall of the flash and three lost heartbeats. So a board can join
 * any cluster.
 */
export const TIMEOUTS = Object.freeze({
	boards: { heartbeatMs, electionMsMin, electionMsMax },
	hosts: { heartbeatMs: 100, electionMsMin: 750, electionMsMax: 1500 },
});

export type TimeoutsName = keyof typeof TIMEOUTS;

/** @param more the end of its help */
export function timeoutsOption(more: string): Option {
	const { boards, hosts } = TIMEOUTS;
	const help = `heartbeat and election timeout: ${boards.heartbeatMs} and ${boards.electionMsMin} ms (boards), or ${hosts.heartbeatMs} and ${hosts.electionMsMin} ms (hosts)`;
	return new Option("--timeouts <kind>", `${help}; ${more}`).choices(Object.keys(TIMEOUTS));
}

/** @returns true if a lease of this length ends before the shortest election timeout of these numbers */
function bears(numbers: Configuration, leaseMs: number): boolean {
	const trial = new Configuration(1);
	trial.add(1, 1, ROLE_VOTER, 0, 0);
	trial.copyNumbers(numbers);
	trial.leaseMs = leaseMs;
	return trial.isSound();
}

/**
 * Keeps leases within the timeouts while the numbers change. A lease that is too long for hosts brings the timeouts of
 * boards with it, unless the change names the timeouts.
 * @param next has the numbers of `before`, and gets the wished ones
 * @throws Failure if the timeouts would fall below the present lease: a member obeys a change that may yet be undone
 */
export function setNumbers(before: Configuration, next: Configuration, wished: Partial<Configuration>): void {
	Object.assign(next, wished);
	const mayGrow = wished.electionMsMin === undefined && next.electionMsMin < electionMsMin;
	if (mayGrow && !bears(next, next.leaseMs)) Object.assign(next, TIMEOUTS.boards);
	if (next.electionMsMin < before.electionMsMin && !bears(next, before.leaseMs))
		throw refused(
			`BAD_CONFIGURATION: leases of ${before.leaseMs} ms are too long for these timeouts; nothing was changed. Set a shorter --lease first`,
		);
}
