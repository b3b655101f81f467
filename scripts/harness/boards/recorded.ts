/** Datagrams of a running cluster, recorded by the switch, for tests that send them again. */
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { CLIENT_ID, RECEIVER_AT, SENDER_AT } from "../../../core/wire/frame.ts";
import { pause } from "../../../host/emulator/expect.ts";
import { datagramsOf } from "../dissect.ts";
import type { Boards } from "./boards.ts";

export interface Recorded {
	/** Id of the member that the datagram is for. */
	readonly receiver: number;
	readonly isFromMember: boolean;
	readonly bytes: Uint8Array;
}

/** Records the datagrams of members and clients to members, for this time. */
export async function recordDatagrams(boards: Boards, milliseconds: number): Promise<Recorded[]> {
	const path = join(boards.folder, "recorded.pcap");
	await boards.cluster.request({ command: "net", action: "record", path });
	await pause(milliseconds);
	await boards.cluster.request({ command: "net", action: "stop-recording" });
	const found: Recorded[] = [];
	for (const { payload } of datagramsOf(readFileSync(path))) {
		if (payload[RECEIVER_AT] === CLIENT_ID) continue;
		found.push({ receiver: payload[RECEIVER_AT], isFromMember: payload[SENDER_AT] !== CLIENT_ID, bytes: payload });
	}
	rmSync(path);
	return found;
}
