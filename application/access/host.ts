/**
 * What a platform gives to an application that runs beside a node. firmware/application/board.ts is the host on an
 * ESP32, and platform/node/member/application.ts on Node.js.
 */
import type { Client } from "../../core/client/client.ts";
import type { Limits } from "../../core/limits.ts";
import type { Clock, Entropy, Firmware } from "../../core/ports.ts";
import type { Replica } from "../../core/replica/replica.ts";
import type { View } from "./view.ts";

/**
 * How a program's calls reach the leader: through this board's node (member/link.ts), or from a client board
 * (remote/link.ts).
 */
export interface Route {
	/** The client that sends the program's calls; null until the board knows its cluster. */
	readonly client: Client | null;
	/** True if a leader may be reachable, so that it is worth sending a call. */
	readonly hasLeader: boolean;
	/** Only on a member: since when its node has known no leader, by the host's clock; Infinity while it knows one. */
	readonly leaderlessSinceMs?: number;
	/** Only on a member: when its node last lost its leader, or learned of another. */
	readonly changedMs?: number;
	/** Points the client at the current leader. It is called before each tick of the client. */
	follow?(): void;
}

/** What the host provides on a client, which runs no Raft node and reaches the cluster over the network. */
export interface Remote {
	readonly link: Route;
	/** The board's credential (its client key) gives access only to store keys that begin with this prefix. */
	readonly prefix: string;
	/** The name under which this client appears as a job's holder, unless the job has the option `label`. */
	readonly label?: string;
	/**
	 * Opens a local copy of a range of keys that follows the store's changes, like `Side.view`. Only a client that runs
	 * on a computer has this method, not one on a microcontroller.
	 */
	view?(from: Uint8Array, to?: Uint8Array): View;
	/** Puts the board into deep sleep, soon after the caller has returned. */
	sleep(milliseconds: number): void;
}

/**
 * The platform's services to the application runtime. The host must give its Raft node the network that `Runtime.share`
 * returns, so that node and program share one driver. The host must call `Runtime.turn` each time it has run the
 * node, and within the delay that `Runtime.turn` last returned, even while there is no node.
 */
export interface Host {
	/** The id of the node, also before the node runs; 0 on a board that has not been set up yet. */
	readonly id: number;
	/** This board's Raft node; null before the node is created, and after it has stopped. */
	readonly node: Replica | null;
	/**
	 * The connection to the cluster on a client, which runs no Raft node; missing on a member. On a client, the host's
	 * `id` is the id of its credential (its client key).
	 */
	readonly remote?: Remote;
	readonly limits: Limits;
	readonly clock: Clock;
	readonly entropy: Entropy;
	/** Access to the board's firmware images. Missing on a platform without updates over the air. */
	readonly firmware?: Firmware;
	/** The driver for the GPIO pins that jobs switch. It is missing on a platform without pins. */
	readonly outputs?: OutputDriver;
	/**
	 * A persistent string, at first "", in which member/lease-notes.ts saves the ids of this board's leases. Neither
	 * method throws. On a host without `note`, the leases of an earlier boot are left to expire.
	 */
	readonly note?: { read(): string; write(text: string): void };
	/** Only on a board: strings that survive a reboot, each under a key of up to 15 characters. */
	readonly memos?: { read(key: string): string; write(key: string, text: string): void };
	/**
	 * Only on a board: the socket for SNTP. `timeOfDay` reads this property once, so it may be a getter that creates the
	 * socket.
	 */
	readonly timeSocket?: TimeSocket;
	/** Only on a computer: the time of its system clock, in milliseconds since 1970. */
	systemTimeMs?(): number;
	/**
	 * Checks this board for faults to report. Only a cluster member has this method. The runtime calls it about once a
	 * second, and the host passes the call on to `lookForProblems` of problems/reporter.ts.
	 */
	lookForProblems?(): void;
	/**
	 * Takes the error of a callback that has no rule of its own. A host that cannot crash, as the client of `connect`, lacks
	 * this method, and the error is only printed.
	 * @returns false if the program crashes, soon after the caller has returned
	 */
	onUncaught?(thrown: unknown): boolean;
	/** Only on a board: is called before a restart that has waited for a leader, so that the next boot finds it as soon. */
	keepNetwork?(): void;
	/** Prints one line for the operator. */
	print(line: string): void;
	/** Asks for one turn of the Raft node and the runtime, soon after the caller has returned. */
	wake(): void;
}

/** Drives the output pins of jobs. On a board it is native code with a timer of its own (platform/native/outputs.h). */
export interface OutputDriver {
	/**
	 * Configures a pin as an output, and switches it off.
	 * @param offLevel 0, or 1 for a load that is active low
	 * @returns true if an interrupt keeps the pin's deadline, which neither a task nor an erase of the flash can delay
	 * @throws RangeError if the board cannot drive this pin
	 */
	open(pin: number, offLevel: number): boolean;
	/**
	 * Keeps the pin on until `untilMs` by the host's clock. An `untilMs` of 0 switches the pin off.
	 * @returns false if the pin's previous deadline has passed. The pin then stays off until it has been driven with 0
	 */
	drive(pin: number, untilMs: number): boolean;
	/** Releases all pins and restarts the board at this time, even if the program hangs. 0 cancels that. Only a board can. */
	restartAt?(atMs: number): void;
}

/** Carries the packets of SNTP. */
export interface TimeSocket {
	/**
	 * Resolves the server's name, and sends the packet to the server. Either step may fail without a report.
	 * @returns false if the board is not connected to a network
	 */
	send(server: string, packet: DataView): boolean;
	/** Polls for the time server's SNTP reply. @returns true if one has arrived, which is then in `packet` */
	receive(packet: DataView): boolean;
}
