/**
 * Stands in for the member while the node is not running: it is still starting, or its journal did not open. The
 * bystander answers status requests. If the node may have forgotten a vote or an acknowledged entry, the bystander also
 * tries to rejoin the cluster (boot/amnesia.ts).
 */
import { slotsFor } from "../configuration.ts";
import { Medium } from "../journal/medium/medium.ts";
import { READY, STARTING } from "../journal/status.ts";
import { SUPERBLOCK_BYTES, Superblock } from "../journal/superblock.ts";
import { DATAGRAM_BYTES, type Limits } from "../limits.ts";
import type { Flash } from "../ports.ts";
import { Codec } from "../wire/codec.ts";
import { ACCEPTED, DROP_RECEIVER } from "../wire/drops.ts";
import { CLIENT_ID, Frame, RECEIVER_AT, SENDER_AT } from "../wire/frame.ts";
import { type Amnesia, findAmnesia } from "./boot/amnesia.ts";
import { waitingPorts } from "./boot/sealed-ports.ts";
import { Responder } from "./calls/responder.ts";
import type { NodePorts } from "./node-ports.ts";
import type { Recorder } from "./recorder.ts";
import { StatusAnswers } from "./status/status-answers.ts";
import { StatusRow } from "./status/status-row.ts";

const DATAGRAMS_PER_TURN = 16;

/** @returns the superblock, which names the member that the flash belongs to; null if it cannot be read */
function ownerOf(flash: Flash): Superblock | null {
	const superblock = new Superblock();
	return superblock.load(new Medium(flash, SUPERBLOCK_BYTES)) === READY ? superblock : null;
}

export class Bystander {
	/** Set if the node may have forgotten a vote or an acknowledged entry. */
	readonly amnesia: Amnesia | null;
	readonly frame: Frame;
	readonly status: StatusRow;
	private readonly responder: Responder;
	private readonly answers: StatusAnswers;

	/** @param journalStatus STARTING, or why the journal did not open */
	constructor(drivers: NodePorts, limits: Limits, journalStatus: number, recorder: Recorder | null) {
		const amnesia = findAmnesia(drivers, limits, journalStatus);
		const owner = journalStatus === STARTING ? ownerOf(drivers.flash) : (amnesia?.remains.superblock ?? null);
		const ports = amnesia?.ports ?? (owner === null ? drivers : waitingPorts(drivers, owner));
		this.amnesia = amnesia;
		this.frame =
			owner === null
				? new Frame(0, 0, CLIENT_ID, 0, limits.members)
				: new Frame(owner.clusterHigh, owner.clusterLow, owner.id, owner.incarnation, slotsFor(limits.members));
		this.status = new StatusRow(ports, journalStatus, this.frame);
		this.status.amnesia = amnesia;
		const buffer = new Uint8Array(DATAGRAM_BYTES);
		this.responder = new Responder({ network: ports.network, frame: this.frame, codec: new Codec(), buffer });
		this.answers = new StatusAnswers(this.status, this.responder, ports.network, recorder);
	}

	/**
	 * Handles received datagrams.
	 * @returns true if none is left
	 */
	drain(inbox: Uint8Array): boolean {
		for (let i = 0; i < DATAGRAMS_PER_TURN; i++) {
			const length = this.status.ports.network.receive(inbox);
			if (length === 0) return true;
			if (length > 0) this.receive(inbox, length);
		}
		return false;
	}

	private receive(inbox: Uint8Array, length: number): void {
		const { amnesia, frame } = this;
		this.status.datagramsReceived++;
		const reason = frame.check(inbox, length);
		if (reason === DROP_RECEIVER && this.isForNextIncarnation(inbox, length)) amnesia?.heard(inbox[SENDER_AT]);
		else if (reason !== ACCEPTED) amnesia?.receive(inbox, length);
		else if (frame.sender !== CLIENT_ID) amnesia?.heard(frame.sender);
		else if (this.responder.receive(inbox, frame.bodyEnd)) this.answers.answer();
	}

	/**
	 * Recognizes a member's datagram to another incarnation of this node. Once the leader has added the next incarnation,
	 * it may address only that incarnation.
	 */
	private isForNextIncarnation(inbox: Uint8Array, length: number): boolean {
		const { frame } = this;
		return inbox[RECEIVER_AT] === frame.id && inbox[SENDER_AT] !== CLIENT_ID && frame.isTagged(inbox, length);
	}
}
