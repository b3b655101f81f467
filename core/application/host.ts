/**
 * What a platform gives to an application that runs beside a node. firmware/application/board.ts is the host on an ESP32,
 * and platform/node/member/application.ts on Node.js.
 */
import type { Client } from "../client/client";
import type { Limits } from "../limits";
import type { Clock, Entropy, Firmware } from "../ports";
import type { Replica } from "../replica/replica";

/** How the calls of an application reach the leader: through the own node (link.ts), or without one (remote-link.ts). */
export interface Route {
	/** null until the board knows its cluster. */
	readonly client: Client | null;
	/** True if a call has a chance. */
	readonly hasLeader: boolean;
	/** Is called before each tick of the client. */
	follow?(): void;
}

/** What a board that is only a client has in place of a node. */
export interface Remote {
	readonly link: Route;
	/** The board's key may use only keys that begin with it. */
	readonly prefix: string;
	/** Puts the board into deep sleep, soon after the caller has returned. */
	sleep(milliseconds: number): void;
}

/**
 * The host gives its node the network of `Runtime.share`. It calls `Runtime.turn` after each turn of the node, and at the
 * latest when the time that it returned is over, also while there is no node.
 */
export interface Host {
	/** The id of the node, also before the node runs; 0 on a blank board. */
	readonly id: number;
	/** null until the node has been made, and after it has ended. */
	readonly node: Replica | null;
	/** Only on a board that is only a client. Its `id` is that of its key, and it never has a node. */
	readonly remote?: Remote;
	readonly limits: Limits;
	readonly clock: Clock;
	readonly entropy: Entropy;
	/** Missing on a platform without updates over the air. */
	readonly firmware?: Firmware;
	/** A text that outlasts a power cut, at first "". Neither call throws. Without it, the leases of a boot must expire. */
	readonly note?: { read(): string; write(text: string): void };
	/** Prints one line for the operator. */
	print(line: string): void;
	/** Asks for a turn of the node and of the runtime, soon after the caller has returned. */
	wake(): void;
}
