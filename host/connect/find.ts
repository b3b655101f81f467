/**
 * Finds the cluster for `connect` in the same way as the `balsa` command. It needs the command's libraries, so `connect`
 * loads it on demand, and the package has it as a bundle of its own.
 */
import type { ClientOptions } from "../../platform/node/client/client-options.ts";
import type { Warn } from "../../platform/node/drivers/names.ts";
import { Refusal } from "../../platform/node/refusal.ts";
import { CommandFailure } from "../terminal/exit.ts";
import { clusterAddresses, clusterId, type MemberAddress } from "../terminal/parse.ts";
import { targetOf } from "./target.ts";

/** The port on which a board listens. */
const BOARD_PORT = 7000;

/** Each option that is missing is taken from its environment variable. */
export interface FindOptions {
	/**
	 * Some or all members, as "[ID=]HOST[:PORT],…", or "mdns" to search for boards. The default port is 7000. Without this
	 * option and without BALSA_CLUSTER, `connect` uses the cluster of `balsa start`.
	 */
	readonly members?: string | undefined;
	/** The cluster's id, 16 hexadecimal digits. By default BALSA_CLUSTER_ID. */
	readonly clusterId?: string | undefined;
	/** The file with the cluster key or with a client key, if the cluster has a key. By default BALSA_SECRET_FILE. */
	readonly keyFile?: string | undefined;
}

/** As for the command, an empty variable counts as not set, and the CR of a file with CRLF is ignored. */
function variable(name: string): string | undefined {
	return process.env[name]?.replace(/\r+$/, "") || undefined;
}

/** Parses an option, or else its variable. @throws TypeError that names the one which is wrong */
function setting<Value>(options: FindOptions, option: keyof FindOptions, name: string, parse: (text: string) => Value) {
	const text = options[option] ?? variable(name);
	try {
		return text === undefined ? undefined : parse(text);
	} catch (error) {
		const source = options[option] === undefined ? `the variable ${name}` : `the option ${option}`;
		throw new TypeError(`${source} is wrong. ${(error as Error).message}`);
	}
}

function membersOf(text: string): MemberAddress[] | "mdns" {
	if (text === "mdns") return text;
	return clusterAddresses(text.replace(/(?<=^|[\s,=])[\w.-]+(?=$|[\s,])(?!\s*=)/g, `$&:${BOARD_PORT}`));
}

/** Words a failure of the command for a program, which has options in place of flags. */
function refusalOf({ message }: CommandFailure): Refusal {
	const [, code = "NO_CLUSTER", text] = /^(?:([A-Z_]+): )?(.*)$/s.exec(message) ?? [];
	const worded = text.replaceAll("--cluster-id", "the option clusterId").replaceAll("--cluster", "the option members");
	return new Refusal(code, `${worded}. For adopted boards, run \`source cluster.env\` before the program`);
}

/** @throws TypeError for a wrong option or variable; Refusal if there is no cluster, or if the key file cannot be read */
export async function find(options: FindOptions, warn: Warn, searchMs?: number): Promise<ClientOptions> {
	const cluster = setting(options, "members", "BALSA_CLUSTER", membersOf);
	const id = setting(options, "clusterId", "BALSA_CLUSTER_ID", clusterId);
	const secretFile = setting(options, "keyFile", "BALSA_SECRET_FILE", String);
	return targetOf({
		warn,
		searchMs,
		...(cluster && { cluster }),
		...(id && { clusterId: id }),
		...(secretFile !== undefined && { secretFile }),
	}).catch((error) => {
		throw error instanceof CommandFailure ? refusalOf(error) : error;
	});
}
