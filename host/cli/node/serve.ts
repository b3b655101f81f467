/** The command serve: this process becomes a member of a cluster. */
import { existsSync } from "node:fs";
import type { Command } from "commander";
import { EVENT_DIFFERS } from "../../../core/events.ts";
import type { Trace } from "../../../core/ports.ts";
import { unusableAddress } from "../../../core/text/address-check.ts";
import { eventText } from "../../../core/text/event-text.ts";
import type { ClusterId } from "../../../platform/node/drivers/cluster-id.ts";
import { hasAddress } from "../../../platform/node/drivers/names.ts";
import { addressNumber, type Endpoint } from "../../../platform/node/drivers/network.ts";
import { BalsaMember, flashPath } from "../../../platform/node/member/member.ts";
import type { Profile } from "../../../platform/node/member/profile.ts";
import { Refusal } from "../../../platform/node/refusal.ts";
import { resolveMember } from "../../connect/target.ts";
import { refused, usage } from "../../terminal/exit.ts";
import { example } from "../../terminal/help.ts";
import type { Output } from "../../terminal/output.ts";
import { existingClusterId, type MemberAddress, memberId, peerAddresses } from "../../terminal/parse.ts";
import { takeProfile, wantedProfile } from "./joining-profile.ts";
import type { Open } from "./served-application.ts";

/** The checked options of `serve`. */
interface ServeOptions {
	readonly id: number;
	/**
	 * This member, whose address is where it listens, and others whose addresses are not in the cluster's
	 * configuration.
	 */
	readonly peers: readonly MemberAddress[];
	/** Directory with the flash image. */
	readonly data: string;
	/** If given, the flash must belong to this cluster. */
	readonly clusterId?: ClusterId;
	readonly integrityOnly: boolean;
	/** The file of an application. */
	readonly app?: string;
}

/** Checks combinations of options. */
function checkServe(options: ServeOptions): void {
	if (!options.peers.some((peer) => peer.id === options.id))
		throw usage(`--peers does not name member ${options.id} itself, so it has no address to listen at`);
	const path = flashPath(options.data, options.id);
	if (!existsSync(path))
		throw refused(
			`NO_DATA: ${path} does not exist; create it with \`balsa format --id ${options.id} --data ${options.data} …\``,
		);
}

/** @returns two promises: for the first signal to end, and for the second */
function signals(): { asked: Promise<void>; insisted: Promise<void> } {
	const [first, second] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
	const awaited = [first, second];
	for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => awaited.shift()?.resolve());
	return { asked: first.promise, insisted: second.promise };
}

/** Runs the member until the process is told to end. */
async function serve(options: ServeOptions, output: Output): Promise<void> {
	// The member looks up the names of the others, and goes on without those that are gone.
	const peers = await Promise.all(
		options.peers.map(({ host, id, port }) =>
			id === options.id ? resolveMember({ host, id, port }) : { id, address: host, port },
		),
	);
	for (const { address, id, port } of peers.filter(hasAddress)) {
		// The member may listen at all addresses of its machine, but others cannot send to such an address.
		const problem = id === options.id ? "" : unusableAddress(addressNumber(address), port);
		if (problem !== "") throw usage(`BAD_ADDRESS: member ${id}: ${problem}`);
	}
	// The application needs esbuild, which other commands do without.
	const { app } = options;
	const open = app === undefined ? BalsaMember.open : (await import("./served-application.ts")).opener(app, output);
	const ending = signals();
	const path = flashPath(options.data, options.id);
	try {
		const profile = await run(open, options, peers, ending, output);
		if (profile === undefined) return;
		takeProfile(path, profile);
		output.out(`${path} now has profile ${profile.name}, as the cluster has\n`);
		await run(open, options, peers, ending, output);
	} catch (error) {
		if (error instanceof Refusal) throw error;
		throw refused(`STOPPED: ${error instanceof Error ? error.message : String(error)}`);
	}
}

/** Runs the member until a signal, or until it wants another profile. @returns that profile */
async function run(
	open: Open,
	options: ServeOptions,
	peers: readonly Endpoint[],
	{ asked, insisted }: ReturnType<typeof signals>,
	output: Output,
): Promise<Profile | undefined> {
	let isAsked = false;
	void asked.then(() => (isAsked = true));
	const failure = Promise.withResolvers<never>();
	const wanted = Promise.withResolvers<Profile>();
	let served: Pick<BalsaMember, "replica"> | undefined;
	const event: Trace["event"] = (...numbers) => {
		// A program's restart brings another replica.
		const replica = served?.replica;
		// A member that returns in its next incarnation has other slots.
		output.out(`${eventText(...numbers, replica?.member?.raft.slots.ids ?? null)}\n`);
		const profile = numbers[0] === EVENT_DIFFERS && replica?.member && wantedProfile(replica.member);
		if (profile) wanted.resolve(profile);
	};
	const opened = open({
		id: options.id,
		peers,
		data: options.data,
		...(options.clusterId === undefined ? {} : { clusterId: options.clusterId }),
		trace: { event },
		integrityOnly: options.integrityOnly,
		waitsToReturn: () => !isAsked,
		failed: failure.reject,
		warn: (text) => output.error(`balsa: warning: ${text}`),
	});
	const member = await Promise.race([opened, failure.promise]);
	served = member;
	const { bootEpoch, id, incarnation, lastIndex, term } = member.running.journal;
	output.out(
		`member ${id}.${incarnation} listens at port ${member.port}: boot ${bootEpoch}, term ${term}, log to ${lastIndex}\n`,
	);
	const profile = await Promise.race([asked.then(() => undefined), wanted.promise, failure.promise]);
	// A leader hands over first; a second signal ends the process at once.
	if (profile === undefined) await Promise.race([member.resign(), insisted, failure.promise]);
	member.close();
	return profile;
}

export function addServeCommand(balsa: Command, output: Output): void {
	balsa
		.command("serve")
		.description(
			"Run a member of a cluster with the flash image in a directory, until Ctrl-C or SIGTERM. A leader hands over first; a second signal ends it at once.",
		)
		.requiredOption("--id <member>", "id of this member, 1 to 255", memberId)
		.requiredOption(
			"--peers <addresses>",
			"members as ID=HOST:PORT,…; the list must have this member, which listens at that address and learns the others from the cluster",
			peerAddresses,
		)
		.requiredOption("--data <dir>", "directory that `balsa format` prepared")
		.option("--cluster-id <hex>", "refuse to start if the flash belongs to another cluster", existingClusterId)
		.option(
			"--app <file>",
			"run a board's program beside the member; its pins print their levels, and take no job from a real board",
		)
		.option(
			"--integrity-only",
			"in a cluster with a key, authenticate frames between members but do not encrypt them; give this to all members or to none",
			false,
		)
		.addHelpText(
			"after",
			example("serve --id 4 --data /var/lib/balsa --peers 1=10.0.0.1:7070,2=10.0.0.2:7070,4=10.0.0.4:7070"),
		)
		.action(async (options: ServeOptions) => {
			checkServe(options);
			await serve(options, output);
		});
}
