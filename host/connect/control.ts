/**
 * Sends commands to the launcher of the local cluster, over the unix socket named in its state file: one JSON line as
 * request, one as reply, then both sides close.
 */
import { createConnection } from "node:net";
import type { ControlReply } from "../emulator/control-server.ts";
import type { ControlRequest } from "../emulator/requests.ts";
import { START } from "../emulator/state.ts";
import { refused } from "../terminal/exit.ts";
import { localTarget } from "./target.ts";

/** A board may take some time to boot or to end; the launcher itself answers quickly. */
const TIMEOUT_MS = 20000;
const REPLY_BYTES_MAX = 65536;

function exchange(path: string, request: ControlRequest): Promise<string> {
	return new Promise((resolve, reject) => {
		const socket = createConnection(path);
		let reply = "";
		const fail = (message: string) => {
			socket.destroy();
			reject(refused(message));
		};
		socket.setTimeout(TIMEOUT_MS, () =>
			fail(
				"TIMEOUT: the launcher of the local cluster does not answer; look at the terminal in which you started the cluster",
			),
		);
		socket.on("error", () => fail(`NO_CLUSTER: the local cluster no longer runs; start it with ${START}`));
		socket.on("connect", () => socket.write(`${JSON.stringify(request)}\n`));
		socket.on("data", (data) => {
			reply += data.toString("utf8");
			if (reply.length > REPLY_BYTES_MAX)
				fail("BAD_REPLY: the launcher's answer is too long; restart the local cluster with this version of Balsa");
			const end = reply.indexOf("\n");
			if (end < 0) return;
			socket.end();
			resolve(reply.slice(0, end));
		});
		socket.on("close", () =>
			reject(refused("NO_CLUSTER: the launcher of the local cluster ended without an answer; start the cluster again")),
		);
	});
}

/** @returns the launcher's message about what it did; a refusal ends the command */
export async function control(request: ControlRequest): Promise<string> {
	const { control: path } = localTarget();
	if (path === undefined)
		throw refused("NO_CLUSTER: the state file names no control socket; start the local cluster again");
	const line = await exchange(path, request);
	let reply: ControlReply;
	try {
		reply = JSON.parse(line);
	} catch {
		throw refused("BAD_REPLY: the launcher's answer is not JSON; restart the local cluster with this version of Balsa");
	}
	if (!reply.ok) throw refused(reply.message);
	return reply.message;
}
