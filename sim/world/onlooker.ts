import type { SimulatedNode } from "./node";

/** Looks at a world, to show it. It changes nothing and draws no random number, so a seed's run stays the same. */
export interface Onlooker {
	/** The node may be different at the next `look`. */
	touched(node: SimulatedNode): void;
	/** Called after each event. */
	look(): void;
	/**
	 * A datagram has left.
	 * @param from and to: ids of nodes, 0 for any other end
	 * @param flightMs time until it arrives; null if it is lost
	 */
	carried(from: number, to: number, bytes: Uint8Array, flightMs: number | null): void;
	/** A person has caused a fault. @param text a sentence without its subject, which is the node */
	struck(node: SimulatedNode, text: string): void;
}
