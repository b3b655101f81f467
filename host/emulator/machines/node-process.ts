/** `balsa serve` in the place of a board: with the board's flash, and behind its port of the switch. */
import { dirname, join } from "node:path";
import { directSocket } from "../../../platform/node/drivers/network.ts";
import { Refusal } from "../../../platform/node/refusal.ts";
import { ROOT } from "../../paths.ts";
import { spawnTied } from "../../system/tied.ts";
import type { Switch } from "../switch/switch.ts";
import { type Machine, memberOptions } from "./machine.ts";

const LOOPBACK = "127.0.0.1";

/** @param what a process cannot do */
export function needsBoards(what: string): Refusal {
	return new Refusal("NEEDS_BOARDS", `only emulated boards can ${what}: start the cluster without --processes`);
}

/**
 * The process listens on loopback, so nothing that it sends to the boards' addresses in its configuration leaves this
 * machine.
 * @param members gives the ids of the present members
 */
export function nodeProcess(id: number, flash: string, ethernet: Switch, members: () => number[]): Machine {
	return {
		name: "the process",
		boot() {
			const port = freePort();
			const peers = members().map((peer) => `${peer}=${LOOPBACK}:${peer === id ? port : ethernet.loopbackPort(peer)}`);
			const words = ["serve", "--id", String(id), "--peers", peers.join(), "--data", dirname(flash)];
			const child = spawnTied(process.execPath, [join(ROOT, "host/cli/balsa.mjs"), ...words], memberOptions());
			ethernet.attach(id, port);
			// A client may get the same port next.
			child.once("exit", () => ethernet.detach(id));
			return child;
		},
		setFrozen: () => Promise.reject(needsBoards("stop their clock")),
	};
}

/** If another program takes the port first, the member ends, and is started again with another. */
function freePort(): number {
	// Without a name to look up, the socket binds at once.
	const socket = directSocket().bind({ address: LOOPBACK, port: 0, exclusive: true });
	const { port } = socket.address();
	socket.close();
	return port;
}
