/**
 * What a client's requests cost: from the datagram that reaches the leader to the answer, over all five nodes. The
 * client's own work is not measured.
 */
import { copy } from "../../core/bytes.ts";
import { Call } from "../../core/client/call.ts";
import { Datagrams } from "../../core/client/datagrams.ts";
import { Session } from "../../core/client/session.ts";
import { PUT, REGISTER } from "../../core/command.ts";
import { SECRET_BYTES } from "../../core/journal/secret.ts";
import { DATAGRAM_BYTES, PROFILE_M } from "../../core/limits.ts";
import type { Cipher, Network } from "../../core/ports.ts";
import { DONE } from "../../core/reasons.ts";
import { ClientNetwork } from "../../core/secure/client-network.ts";
import { ClientSeal } from "../../core/secure/client-seal.ts";
import { clientKey } from "../../core/secure/keys.ts";
import {
	OPERATION_GET,
	OPERATION_REGISTER,
	OPERATION_WATCH,
	OPERATION_WRITE,
	READ_RESPONSE_COUNT,
	RESPONSE_REASON,
	RESPONSE_REVISION,
	RESPONSE_SESSION,
} from "../../core/wire/client-messages.ts";
import { BenchCluster, type Sealing } from "./cluster.ts";

const FLASH_BYTES = 192 * 1024;
const PAYLOAD_BYTES = 16;
const REQUEST_BYTES = 128;
/** Requests that are encoded at once, at most as many as the client's inbox has room for answers. */
const BATCH = 32;
const WARM_UP_BATCHES = 2;
/** All keys from the first one on, as the end of a range. */
const NO_END = 1;

/** The cluster's key is all zeros. */
function sealOf(cipher: Cipher): ClientSeal {
	const bytes = clientKey(cipher, { clusterHigh: 1, clusterLow: 2 }, { id: 1, bytes: new Uint8Array(SECRET_BYTES) });
	return new ClientSeal(cipher, { random32: () => 1 }, { id: 1, user: 0, bytes });
}

/** A watch must come after a put, which is its event. */
type Request = "put" | "get" | "watch event";

export class BenchClient {
	private readonly cluster: BenchCluster;
	private readonly network: Network;
	private readonly seal: ClientSeal | undefined;
	/** The network for answers, which opens them if they are sealed. */
	private readonly answers: Network;
	private readonly datagrams = new Datagrams(1, 2, 3, 4, REQUEST_BYTES);
	private readonly session = new Session(4);
	private readonly call = new Call(REQUEST_BYTES);
	private readonly batch = new Uint8Array(BATCH * DATAGRAM_BYTES);
	private readonly lengths = new Uint16Array(BATCH);
	private readonly datagram = new Uint8Array(DATAGRAM_BYTES);
	private revision = 0;

	constructor(sealing?: Sealing) {
		this.cluster = new BenchCluster(PROFILE_M, FLASH_BYTES, PAYLOAD_BYTES, sealing);
		this.network = this.cluster.addClient();
		this.seal = sealing?.cipher && sealOf(sealing.cipher);
		this.answers = this.seal ? new ClientNetwork(this.network, this.seal) : this.network;
		// All keys of the cluster: "k" and a number.
		this.cluster.run(256, 16);
		const { call } = this;
		call.operation = OPERATION_REGISTER;
		call.command = REGISTER;
		call.session = this.ask(RESPONSE_SESSION);
	}

	/** Makes one request. @returns a column of its answer */
	private ask(column: number): number {
		this.encode(0);
		this.send(1);
		if (this.seal && this.call.request === 1) {
			// The answer is a ticket, and the request leaves again.
			this.answers.receive(this.datagram);
			this.cluster.serve();
		}
		this.drain(1, 0);
		return this.datagrams.response.fields[column];
	}

	private encode(place: number): void {
		const { call, datagram, datagrams, seal } = this;
		call.request++;
		if (call.operation === OPERATION_WRITE) call.sequence++;
		const plain = datagrams.write(call, this.session, 0, this.cluster.leaderId, 0);
		const length = seal ? seal.seal(datagram, datagrams.datagram, plain) : plain;
		copy(this.batch, place * DATAGRAM_BYTES, seal ? datagram : datagrams.datagram, 0, length);
		this.lengths[place] = length;
	}

	/** Sends the first requests of the batch, one after the other. */
	private send(count: number): void {
		const { batch, cluster, datagram, lengths, network } = this;
		for (let place = 0; place < count; place++) {
			copy(datagram, 0, batch, place * DATAGRAM_BYTES, lengths[place]);
			network.send(cluster.leaderId, 1, datagram, lengths[place]);
			cluster.serve();
		}
	}

	/** Takes the answers, which must be as many as the requests. @param pairs how many pairs or events each has */
	private drain(count: number, pairs: number): void {
		const { answers, datagram, datagrams } = this;
		const { fields } = datagrams.response;
		for (let place = 0; place < count; place++) {
			const kind = datagrams.read(datagram, answers.receive(datagram));
			if (kind < 0 || fields[RESPONSE_REASON] !== DONE) throw new Error(`no answer, or ${fields[RESPONSE_REASON]}`);
			if (pairs > 0 && fields[READ_RESPONSE_COUNT] !== pairs) throw new Error("an answer has another length");
		}
		this.revision = Math.max(this.revision, fields[RESPONSE_REVISION]);
	}

	/** Describes a request in `call`. @returns the number of pairs or events in its answer, 0 for any */
	private describe(request: Request): number {
		const { call } = this;
		call.bytes[0] = 107;
		call.bytes[1] = 0;
		call.bytes[2] = 0;
		call.firstLength = 2;
		call.secondLength = 0;
		call.atRevision = 0;
		call.operation = OPERATION_WRITE;
		call.command = 0;
		if (request === "put") {
			call.command = PUT;
			call.secondLength = 4;
		} else if (request === "get") call.operation = OPERATION_GET;
		else {
			call.operation = OPERATION_WATCH;
			call.secondLength = NO_END;
			call.atRevision = this.revision;
			return 1;
		}
		return 0;
	}

	/** Warms up with one kind of request. @param measure gets a further batch to send, and its number of requests */
	run(request: Request, measure?: (count: number, send: () => void) => void): void {
		const pairs = this.describe(request);
		const send = () => this.send(BATCH);
		for (let batch = 0; batch < WARM_UP_BATCHES + (measure ? 1 : 0); batch++) {
			for (let place = 0; place < BATCH; place++) this.encode(place);
			if (measure && batch === WARM_UP_BATCHES) measure(BATCH, send);
			else send();
			this.drain(BATCH, pairs);
		}
	}
}
