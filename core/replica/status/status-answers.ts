/**
 * Answers requests about the node itself: its status, its metrics and records, and what it knows of its peers. A node
 * that is not running as a member answers only these. They do not wake a quiesced cluster.
 */

import { NO_ROOM, writeIntegers } from "../../bytes.ts";
import type { Network } from "../../ports.ts";
import {
	isAboutNode,
	OPERATION_METRICS,
	OPERATION_RECORDS,
	OPERATION_STATUS,
	PEERS_ADDRESSES,
	REQUEST,
	REQUEST_LIMIT,
	REQUEST_OPERATION,
	STATUS_RESPONSE,
} from "../../wire/client-messages.ts";
import { PAGE_BYTES, type Responder } from "../calls/responder.ts";
import type { Recorder } from "../recorder.ts";
import { PeerRow } from "./peer-row.ts";
import { writeMetrics, writeRecords } from "./record-pages.ts";
import type { StatusRow } from "./status-row.ts";

export class StatusAnswers {
	private readonly status: StatusRow;
	private readonly responder: Responder;
	private readonly network: Network;
	private readonly recorder: Recorder | null;
	private readonly peers: PeerRow;

	constructor(status: StatusRow, responder: Responder, network: Network, recorder: Recorder | null) {
		this.recorder = recorder;
		this.status = status;
		this.responder = responder;
		this.network = network;
		// Use the request's row as scratch space. It is free once the request is echoed.
		this.peers = new PeerRow(responder.request);
	}

	/**
	 * Answers the decoded request if it asks about the node.
	 * @returns false for any other request
	 */
	answer(): boolean {
		const { fields } = this.responder.request;
		const operation = fields[REQUEST_OPERATION];
		if (!isAboutNode(operation)) return false;
		if (fields[0] === REQUEST) this.send(operation);
		return true;
	}

	private send(operation: number): void {
		const { network, peers, responder, status } = this;
		const { page } = responder;
		responder.echo(responder.request);
		responder.response.fields[0] = STATUS_RESPONSE;
		let end = 0;
		if (operation === OPERATION_STATUS) {
			status.fill();
			end = writeIntegers(page, 0, PAGE_BYTES, status.row, 0, status.count);
		} else if (operation === OPERATION_METRICS) {
			end = writeMetrics(status, this.recorder, responder);
		} else if (operation === OPERATION_RECORDS) {
			end = writeRecords(status, this.recorder, responder, responder.request.fields[REQUEST_LIMIT]);
		} else if (status.source !== null && responder.request.fields[REQUEST_LIMIT] === PEERS_ADDRESSES) {
			end = status.source.requests.members.writeAddresses(page, PAGE_BYTES);
		} else if (status.source !== null) {
			end = peers.write(status.source.raft, status.sealed, page, PAGE_BYTES);
		}
		if (end !== NO_ROOM) responder.reply(network.sourceAddress, network.sourcePort, page, 0, end);
	}
}
