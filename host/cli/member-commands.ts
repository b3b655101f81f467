/** The command member: changes the members, and the values that all members share. */

import { type Command, InvalidArgumentError, Option } from "commander";
import { type Configuration, isVoting, PRIORITY_MAX } from "../../core/configuration.ts";
import { UNREACHABLE } from "../../core/reasons.ts";
import { mixedLoopback, unusableAddress } from "../../core/text/address-check.ts";
import type { BalsaClient, Status } from "../../platform/node/client/client.ts";
import {
	type Incarnation,
	incarnationName,
	type Membership,
	type Newcomer,
	type Place,
} from "../../platform/node/client/membership.ts";
import { hasAddress } from "../../platform/node/drivers/names.ts";
import { addressName, addressNumber, type Endpoint } from "../../platform/node/drivers/network.ts";
import { Administration, type Priority } from "../admin/administration.ts";
import { SWITCH_OFF } from "../admin/cautions.ts";
import { GIVE_NEW_KEY, lacksKey } from "../admin/key-problems.ts";
import { membersJson, memberTable } from "../admin/member-table.ts";
import { oldRelease, rowOf } from "../admin/obstacle.ts";
import { TIMEOUTS, type TimeoutsName, timeoutsOption } from "../admin/timeouts.ts";
import { addConnectionOptions, type JsonOptions, withClient } from "../connect/connection.ts";
import { askAt, statusAt } from "../connect/identify.ts";
import { resolveMember, type Target } from "../connect/target.ts";
import { MEMBER_PORT } from "../emulator/switch/addresses.ts";
import { failureOf, refused, usage } from "../terminal/exit.ts";
import { example } from "../terminal/help.ts";
import type { Output } from "../terminal/output.ts";
import {
	integer,
	type MemberAddress,
	type MemberName,
	memberAddress,
	memberId,
	memberName,
} from "../terminal/parse.ts";

interface NewcomerOptions extends JsonOptions {
	/** Where the new node listens. The `id` in it is ignored. */
	address?: MemberAddress;
	witness?: boolean;
}

interface AddOptions extends NewcomerOptions {
	learner?: boolean;
}

interface SetOptions extends JsonOptions {
	lease?: number;
	quietAfter?: number;
	level?: number;
	priority?: Priority[];
	timeouts?: TimeoutsName;
}

/** Time limit of a change: a board may have much to copy. */
const TIMEOUT_MS = 60_000;
const LIST_TIMEOUT_MS = 10_000;
const STATUS_MS = 3000;
/** The leader's limit for leases: shorter than the shortest election timeout, with the largest allowed clock error. */
const leaseMs = integer(0, 60_000);
/** An hour. */
const quietMs = integer(0, 3_600_000);
const level = integer(1, 0xffff);
const priorityNumber = integer(0, PRIORITY_MAX);

/** Collects repeated values ID=N. */
function priority(text: string, before: readonly Priority[] = []): Priority[] {
	const [id, number, ...rest] = text.split("=");
	if (number === undefined || rest.length > 0) throw new InvalidArgumentError("It must be ID=N.");
	return [...before, { id: memberId(id), priority: priorityNumber(number) }];
}

/** The tools of a command. */
interface Hands {
	readonly administration: Administration;
	readonly client: BalsaClient;
	readonly target: Target;
	readonly output: Output;
}

/** Runs a command: prints its stages on stderr as they happen, and the members at the end. */
async function run(
	options: JsonOptions,
	output: Output,
	work: (hands: Hands) => Promise<{ membership: Membership; done: string }>,
): Promise<void> {
	const stages: string[] = [];
	const stage = (text: string) => {
		stages.push(text);
		output.error(text);
	};
	await withClient(options, async (client, target) => {
		const administration = new Administration(client, { timeoutMs: options.timeout, stage });
		const { done, membership } = await work({ administration, client, target, output });
		const warning = mixedLoopback(membership.configuration);
		if (warning !== "") output.error(`balsa: warning: ${warning}`);
		if (options.json) output.out(`${JSON.stringify({ done, stages, ...membersJson(membership) })}\n`);
		else output.out(`done: ${done}\n`);
	});
}

/** Warns of a node that cannot hear the leader: during a rotation, the old key still reaches both. */
async function checkKey(id: number, node: Status, hands: Hands): Promise<void> {
	if (node.keyId === 0) return;
	const { status } = await hands.client.status((await hands.administration.page()).leader, STATUS_MS);
	if (status === undefined || !lacksKey(node, status)) return;
	hands.output.error(
		`balsa: warning: OTHER_KEY: node ${id} has key ${node.keyId} and the cluster uses key ${status.keyId}, so the node cannot catch up. Once it is a learner, ${GIVE_NEW_KEY}`,
	);
}

/** Refuses a node of too old a release before it is added, because it would stop at the leader's first snapshot. */
async function checkRelease(node: Incarnation, where: Endpoint, { administration, target }: Hands): Promise<void> {
	const { peers } = await askAt(target, where, (client) => client.peers(node.id, STATUS_MS));
	const failure = oldRelease(node, rowOf(peers, node), await administration.page());
	if (failure !== undefined) throw failure;
}

/** Finds out a new node's incarnation, whether it is a witness, and the address at which the others reach it. */
async function newcomer(name: MemberName, options: NewcomerOptions, hands: Hands): Promise<Newcomer> {
	const { client, target } = hands;
	const { id } = name;
	const board = options.address === undefined ? target.boards?.find((candidate) => candidate.id === id) : undefined;
	if (options.address === undefined && target.boards !== undefined && board === undefined)
		throw refused(`NO_SUCH_BOARD: no board ${id} runs here: \`balsa node add ${id}\` starts one`);
	const named = target.members.find((member) => member.id === id);
	const where = options.address === undefined ? named : await resolveMember({ ...options.address, id });
	if (where === undefined || !hasAddress(where))
		throw usage(`--address HOST:PORT must give the address of member ${id}`);
	// The client has one address for each id, and the node that has this id so far may be the leader.
	if (named === undefined) client.learn(where);
	const isAsked = name.incarnation === undefined;
	const status = isAsked ? (await statusAt(target, where, Math.min(STATUS_MS, options.timeout))).status : undefined;
	const incarnation = name.incarnation ?? status?.incarnation;
	if (incarnation === undefined)
		throw failureOf(
			UNREACHABLE,
			`${where.address}:${where.port} does not answer as member ${id} of this cluster: \`balsa format --join\` prepares a new one, with the same --secret-file if the cluster has a key; ${id}.INCARNATION adds it without asking it`,
		);
	if (status !== undefined && options.witness && status.witness !== 1)
		throw refused(
			`NOT_A_WITNESS: ${incarnationName({ id, incarnation })} was formatted to keep the state; leave out --witness, or name a node that was formatted as a witness (docs/operate.md)`,
		);
	// Emulated boards reach each other at other addresses than the host reaches them.
	const reached = board === undefined ? where : { address: board.virtualAddress, port: MEMBER_PORT };
	const problem = unusableAddress(addressNumber(reached.address), reached.port);
	if (problem !== "") throw usage(`BAD_ADDRESS: ${problem}`);
	if (status !== undefined) {
		await checkRelease({ id, incarnation }, where, hands);
		await checkKey(id, status, hands);
	}
	const isWitness = options.witness === true || status?.witness === 1;
	return { id, incarnation, isWitness, address: addressNumber(reached.address), port: reached.port };
}

/** Adds a node as a learner, unless an earlier command came that far. */
async function addLearner({ administration }: Hands, place: Newcomer): Promise<Membership> {
	const there = (await administration.page()).find(place);
	if (there === undefined || isVoting(there.role)) return administration.add(place);
	// The earlier change may not be committed yet. To set nothing waits for that.
	if (there.address === place.address && there.port === place.port) return administration.set({});
	const name = incarnationName(place);
	throw refused(
		`ALREADY_A_MEMBER: ${name} is a learner at ${addressName(there.address)}:${there.port} already. If that address is wrong, \`balsa member remove ${name}\` comes first`,
	);
}

/** @param isLast true if the last of several incarnations is meant; otherwise the user must name one */
async function memberOf({ administration }: Hands, name: MemberName, isLast: boolean): Promise<Incarnation> {
	if (name.incarnation !== undefined) return { id: name.id, incarnation: name.incarnation };
	const found = (await administration.page()).incarnationsOf(name.id);
	if (found.length === 0)
		throw refused(`NO_SUCH_MEMBER: ${name.id} is not a member; \`balsa member list\` shows the members`);
	if (found.length > 1 && !isLast)
		throw refused(`TWO_INCARNATIONS: name one of the incarnations ${found.map(incarnationName).join(" or ")}`);
	return found[found.length - 1];
}

/** @returns the incarnation that `place` replaces: the other one of the same node */
async function replacedOf({ administration }: Hands, name: MemberName, place: Place): Promise<Incarnation> {
	if (name.incarnation !== undefined) return { id: name.id, incarnation: name.incarnation };
	const found = (await administration.page()).incarnationsOf(name.id);
	const old = found.find((each) => incarnationName(each) !== incarnationName(place));
	if (old !== undefined) return old;
	if (found.length === 0)
		throw refused(`NO_SUCH_MEMBER: ${name.id} is not a member; \`balsa member list\` shows the members`);
	throw refused(
		`SAME_INCARNATION: ${incarnationName(place)} cannot replace itself. Its next incarnation begins with a blank flash, so first make a backup of the cluster (\`balsa backup\`). Then \`balsa node renew ${name.id}\` creates it`,
	);
}

const addressOption = () =>
	new Option(
		"--address <host:port>",
		"address at which the other members reach it; not needed for boards of this machine",
	).argParser(memberAddress);

const witnessOption = () =>
	new Option(
		"--witness",
		"the node is a witness, which votes but stores no keys; needed only with ID.INCARNATION, because otherwise the node is asked",
	);

const STAGES = `
Progress is printed on stderr: "learner", "catching up 812/1024" (log entries copied so far), "joint" (the old and the new
voters both decide), and "done". A new member votes only after it has caught up. If the command is interrupted, run it again.`;

export function addMemberCommands(balsa: Command, output: Output): void {
	const member = balsa
		.command("member")
		.description("List, add, promote, remove and replace members of the cluster, and set what they share.")
		.addHelpText("after", example("member list", "member add 6", "member replace 2 6"));
	const command = (name: string, timeoutMs = TIMEOUT_MS) =>
		addConnectionOptions(member.command(name), timeoutMs).option("--json", "print one line of JSON at the end");

	command("list", LIST_TIMEOUT_MS)
		.description("Print the members as the leader knows them, and how far each has copied the log.")
		.addHelpText("after", example("member list", "member list --json"))
		.action(async (options: JsonOptions) => {
			const quiet = { timeoutMs: options.timeout, stage: () => {} };
			const page = await withClient(options, (client) => new Administration(client, quiet).page());
			output.out(options.json ? `${JSON.stringify(membersJson(page))}\n` : `${memberTable(page).join("\n")}\n`);
		});

	command("add")
		.argument("<member>", "ID, or ID.INCARNATION, of a node that was formatted to join", memberName)
		.addOption(addressOption())
		.addOption(witnessOption())
		.option("--learner", "keep it a learner: it gets the log but does not vote; `promote` lets it vote later")
		.description("Add a node: it copies the log, and votes once it has caught up.")
		.addHelpText("after", `${STAGES}\n${example("member add 6", "member add 6 --address 192.168.1.16:7000")}`)
		.action((name: MemberName, options: AddOptions) =>
			run(options, output, async (hands) => {
				const place = await newcomer(name, options, hands);
				const added = await addLearner(hands, place);
				if (options.learner) return { membership: added, done: `${incarnationName(place)} is a learner` };
				return {
					membership: await hands.administration.promote(place),
					done: `${incarnationName(place)} votes`,
				};
			}),
		);

	command("promote")
		.argument("<member>", "ID, or ID.INCARNATION, of a learner", memberName)
		.description("Let a learner vote once it has caught up.")
		.addHelpText("after", `${STAGES}\n${example("member promote 6")}`)
		.action((name: MemberName, options: JsonOptions) =>
			run(options, output, async (hands) => {
				const member = await memberOf(hands, name, true);
				return { membership: await hands.administration.promote(member), done: `${incarnationName(member)} votes` };
			}),
		);

	command("remove")
		.argument("<member>", "ID, or ID.INCARNATION, of a member", memberName)
		.description(
			"Remove a member. A leader commits its removal, then hands over. The removed incarnation can never rejoin.",
		)
		.addHelpText("after", example("member remove 6", "member remove 2.1"))
		.action((name: MemberName, options: JsonOptions) =>
			run(options, output, async (hands) => {
				const member = await memberOf(hands, name, false);
				const membership = await hands.administration.remove(member);
				output.error(SWITCH_OFF);
				return { membership, done: `${incarnationName(member)} is no longer a member` };
			}),
		);

	command("replace")
		.argument("<old>", "ID, or ID.INCARNATION, of a member, dead or alive", memberName)
		.argument(
			"<new>",
			"ID, or ID.INCARNATION, of a node that was formatted to join; may be the next incarnation of the same id",
			memberName,
		)
		.addOption(addressOption())
		.addOption(witnessOption())
		.description(
			"Replace a member by another node: the node copies the log, and then replaces the member in one change.",
		)
		.addHelpText("after", `${STAGES}\n${example("member replace 2 6", "member replace 2 2")}`)
		.action((old: MemberName, name: MemberName, options: NewcomerOptions) =>
			run(options, output, async (hands) => {
				const place = await newcomer(name, options, hands);
				const member = await replacedOf(hands, old, place);
				const membership = await hands.administration.replace(member, place);
				output.error(SWITCH_OFF);
				return { membership, done: `${incarnationName(place)} has replaced ${incarnationName(member)}` };
			}),
		);

	command("set")
		.option("--lease <ms>", "how long a leader may serve reads without asking the others, 0 for never", leaseMs)
		.option("--quiet-after <ms>", "stop heartbeats after this long without work, 0 for never", quietMs)
		.option(
			"--level <n>",
			"raise the cluster level, the feature version that all members must support; it can never be lowered",
			level,
		)
		.option(
			"--priority <member=n>",
			"preferred leaders: higher numbers lead when possible (0 to 3); may be given several times",
			priority,
		)
		.addOption(timeoutsOption("a --lease above 733 ms needs the timeouts of boards, and switches to them"))
		.description("Change settings of the whole cluster. They are replicated to all members.")
		.addHelpText("after", example("member set --quiet-after 1000", "member set --lease 0 --quiet-after 0"))
		.action((options: SetOptions) => {
			const numbers: Partial<Configuration> = {
				...(options.lease === undefined ? {} : { leaseMs: options.lease }),
				...(options.quietAfter === undefined ? {} : { quietAfterMs: options.quietAfter }),
				...(options.level === undefined ? {} : { level: options.level }),
				...(options.timeouts === undefined ? {} : TIMEOUTS[options.timeouts]),
			};
			const priorities = options.priority ?? [];
			const names = [
				...Object.entries(numbers).map(([name, value]) => `${name} ${value}`),
				...priorities.map(({ id, priority }) => `priority ${priority} of ${id}`),
			];
			if (names.length === 0) throw usage("nothing to set: --lease, --quiet-after, --level, --priority or --timeouts");
			return run(options, output, async ({ administration }) => {
				return { membership: await administration.set(numbers, priorities), done: names.join(", ") };
			});
		});
}
