/**
 * A node whose journal is damaged may have forgotten a vote, or an entry that it acknowledged. We call such a node
 * forgetful. It must never vote or acknowledge again in its incarnation. Instead it acts as a client of its own
 * cluster, and asks to rejoin in the next incarnation (2.1 is id 2, incarnation 1):
 *
 *   node 2.1, forgetful                       leader
 *                                  ◀─────────  HELLO: is 2.1 there?
 *     notes on its flash that it asks
 *     MEMBERS, then CHANGE          ─────────▶  adds learner 2.2, if the members are those that the node has seen
 *                                  ◀─────────  committed
 *     formats its flash, and waits as 2.2      copies the log, then gives 2.2 the vote of 2.1 (members.ts)
 *
 * Until then the damaged flash stays as it is: if the cluster has no majority, it may be the last copy of something. Each
 * step can be repeated, so a power cut at any moment does no harm.
 *
 * The node sends only to a member that has just sent to it, about once a second. The leader sends HELLOs to silent
 * members (peers/hello.ts), so the node needs to know no address.
 */
import { MembersPage } from "../../client/administration.ts";
import { Configuration, NOBODY, ROLE_LEARNER, ROLE_NONE, ROLE_WITNESS_LEARNER } from "../../configuration.ts";
import { EVENT_AMNESIA } from "../../events.ts";
import { findRemains, type Remains } from "../../journal/boot/remains.ts";
import { readSecrets } from "../../journal/secret.ts";
import { RETURNED } from "../../journal/superblock.ts";
import { DATAGRAM_BYTES, type Limits } from "../../limits.ts";
import { DONE, NOT_LEADER } from "../../reasons.ts";
import type { Slices } from "../../slices.ts";
import {
	ClientMessage,
	NONCE_HIGH,
	NONCE_LOW,
	OPERATION_CHANGE,
	OPERATION_MEMBERS,
	REQUEST,
	REQUEST_BYTES,
	REQUEST_LIMIT,
	REQUEST_NUMBER,
	REQUEST_OPERATION,
	RESPONSE,
	RESPONSE_LEADER,
	RESPONSE_REASON,
} from "../../wire/client-messages.ts";
import { Codec } from "../../wire/codec.ts";
import { ACCEPTED } from "../../wire/drops.ts";
import { CLIENT_ID, Frame } from "../../wire/frame.ts";
import { formattingNode, joiningConfiguration } from "../format.ts";
import type { NodePorts } from "../node-ports.ts";
import { CONFIGURATION_BYTES_MAX } from "../snapshot/head.ts";
import { waitingPorts } from "./sealed-ports.ts";

/** The shortest time between two questions. */
const ASK_MS = 1000;

export class Amnesia {
	/** True once a leader has committed the next incarnation: only then may the node format its flash. */
	isReplaced = false;
	/** Why a leader refused the change, or DONE (core/reasons.ts). */
	refusal = DONE;
	readonly remains: Remains;
	/** The drivers' ports, with the network wrapped in a sealed network if the flash has a cluster key. */
	readonly ports: NodePorts;
	private readonly limits: Limits;
	private readonly frame: Frame;
	private readonly codec = new Codec();
	private readonly message = new ClientMessage();
	private readonly page: MembersPage;
	private readonly datagram = new Uint8Array(DATAGRAM_BYTES);
	private readonly nonceHigh: number;
	private readonly nonceLow: number;
	private request = 0;
	private askedMs = -Infinity;
	/** The leader that a follower has named, until the node has asked it; else 0. */
	private leader = 0;

	constructor(ports: NodePorts, limits: Limits, remains: Remains, cause: number) {
		const { clusterHigh, clusterLow } = remains.superblock;
		this.ports = ports;
		this.limits = limits;
		this.remains = remains;
		this.frame = new Frame(clusterHigh, clusterLow, CLIENT_ID, 0, 0);
		this.page = new MembersPage(limits.members);
		this.nonceHigh = ports.entropy.random32();
		this.nonceLow = ports.entropy.random32();
		ports.trace.event(EVENT_AMNESIA, cause, remains.nextIncarnation, remains.mayReturn ? 1 : 0);
	}

	/**
	 * Requests the members page from the member that has just sent to this node. Only the leader answers with the page.
	 */
	heard(id: number): void {
		const nowMs = this.ports.clock.milliseconds();
		if (!this.remains.mayReturn || this.isReplaced) return;
		// Ask a known leader at once. All members send HELLOs with the same period, so the leader's HELLO could otherwise
		// fall into the pause every time.
		if (id === this.leader) this.leader = 0;
		else if (nowMs - this.askedMs < ASK_MS) return;
		this.askedMs = nowMs;
		this.ask(id, OPERATION_MEMBERS, this.datagram, 0);
	}

	/** Sends a request to the endpoint from which the last datagram came. */
	private ask(id: number, operation: number, bytes: Uint8Array, length: number): void {
		const { datagram, frame, message } = this;
		const { network } = this.ports;
		const { fields } = message;
		fields[0] = REQUEST;
		fields[NONCE_HIGH] = this.nonceHigh;
		fields[NONCE_LOW] = this.nonceLow;
		fields[REQUEST_NUMBER] = ++this.request;
		fields[REQUEST_OPERATION] = operation;
		fields[REQUEST_LIMIT] = 0;
		fields[REQUEST_BYTES] = 0;
		frame.beginTo(datagram, id, 0);
		const end = this.codec.encodeRequest(datagram, message, bytes, 0, length, bytes, 0, 0);
		if (end > 0) network.send(network.sourceAddress, network.sourcePort, datagram, frame.seal(datagram, end));
	}

	/** Handles a datagram that is not addressed to the node as a member. It may answer the node's last request. */
	receive(bytes: Uint8Array, length: number): void {
		const { frame, message } = this;
		if (frame.check(bytes, length) !== ACCEPTED) return;
		if (this.codec.decodeResponse(bytes, frame.bodyEnd, message) !== RESPONSE) return;
		const { fields } = message;
		if (fields[NONCE_HIGH] !== this.nonceHigh || fields[NONCE_LOW] !== this.nonceLow) return;
		if (fields[REQUEST_NUMBER] !== this.request) return;
		const reason = fields[RESPONSE_REASON];
		if (reason === NOT_LEADER) this.leader = fields[RESPONSE_LEADER];
		else this.refusal = reason;
		if (reason === DONE && this.page.read(bytes, message.offset, message.length)) this.judge(frame.sender);
	}

	/** Takes the next step towards rejoining, based on the leader's members page. */
	private judge(leader: number): void {
		const { page, remains } = this;
		const { configuration } = page;
		const { id, incarnation } = remains.superblock;
		const latest = configuration.slotOf(id);
		// An operator removed the member.
		if (latest === NOBODY) return;
		const isSettled = page.commitIndex >= configuration.index && !configuration.isJoint();
		if (configuration.incarnations[latest] !== incarnation) {
			// If the flash has no note that this node asked, the new incarnation is another board that has replaced this one.
			const isOwn = remains.hasAsked && configuration.incarnations[latest] === remains.nextIncarnation;
			if (isOwn && isSettled) this.isReplaced = true;
			return;
		}
		if (!isSettled || !remains.note()) return;
		const bytes = new Uint8Array(CONFIGURATION_BYTES_MAX);
		const length = page.write(bytes, this.withNext(configuration, latest));
		if (length > 0) this.ask(leader, OPERATION_CHANGE, bytes, length);
	}

	/** @returns the same members, and this node's next incarnation as a learner */
	private withNext(configuration: Configuration, old: number): Configuration {
		const { nextIncarnation, superblock } = this.remains;
		const next = new Configuration(configuration.count + 1);
		const { addresses, ids, incarnations, ports, priorities, roles } = configuration;
		for (let slot = 0; slot < configuration.count; slot++) {
			next.add(ids[slot], incarnations[slot], roles[slot], addresses[slot], ports[slot], ROLE_NONE, priorities[slot]);
			if (slot !== old) continue;
			const role = superblock.isWitness ? ROLE_WITNESS_LEARNER : ROLE_LEARNER;
			next.add(ids[slot], nextIncarnation, role, addresses[slot], ports[slot], ROLE_NONE, priorities[slot]);
		}
		next.copyNumbers(configuration);
		next.index = configuration.index;
		return next;
	}

	/** Formats the flash in the next incarnation, which a leader has committed. The node then waits for that leader. */
	format(): Slices<void> {
		const { clusterHigh, clusterLow, flags, id, isWitness } = this.remains.superblock;
		const identity = { clusterHigh, clusterLow, id, incarnation: this.remains.nextIncarnation };
		const { flash } = this.ports;
		const configuration = joiningConfiguration(identity, isWitness);
		return formattingNode(flash, this.limits, identity, configuration, flags | RETURNED, readSecrets(flash));
	}
}

/**
 * Prepares the rejoining of a forgetful node.
 * @returns null if the journal failed to open for another reason
 */
export function findAmnesia(ports: NodePorts, limits: Limits, status: number): Amnesia | null {
	const remains = findRemains(ports.flash, limits, status);
	return remains === null ? null : new Amnesia(waitingPorts(ports, remains.superblock), limits, remains, status);
}
