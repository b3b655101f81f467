/** Wraps a node's network in one that authenticates and encrypts ("seals") frames, if the flash has a cluster key. */
import { assert } from "../../assert.ts";
import type { Identity } from "../../journal/identity.ts";
import type { Journal } from "../../journal/journal.ts";
import { readSecrets, settleSecrets } from "../../journal/secret.ts";
import { DATAGRAM_BYTES, type Limits } from "../../limits.ts";
import { HmacSeal } from "../../secure/hmac-seal.ts";
import { Keys } from "../../secure/keys.ts";
import { SealedNetwork } from "../../secure/network.ts";
import { WaitingNetwork } from "../../secure/waiting-network.ts";
import type { NodePorts } from "../node-ports.ts";

/** @returns the keys of the flash; null if it has none */
function keysOf({ cipher, flash }: NodePorts, identity: Identity): Keys | null {
	const secrets = readSecrets(flash);
	if (secrets.length === 0) return null;
	assert(cipher !== undefined, "the flash has a key, and this build has no cryptography");
	const keys = new Keys(cipher, identity);
	keys.set(secrets);
	return keys;
}

/** @returns a network that accepts and sends only sealed frames; null if the flash has no cluster key */
export function sealedNetwork(ports: NodePorts, journal: Journal, limits: Limits): SealedNetwork | null {
	const keys = keysOf(ports, journal);
	if (keys === null) return null;
	const { entropy, network } = ports;
	const { medium } = journal;
	settleSecrets(medium);
	const room = medium.scratch.length < DATAGRAM_BYTES ? { scratch: new Uint8Array(DATAGRAM_BYTES), cached: 0 } : medium;
	const sealed = new SealedNetwork(network, entropy, keys, journal, limits, room);
	if (ports.integrityOnly) sealed.cipher = new HmacSeal(keys.cipher);
	return sealed;
}

/**
 * @returns the ports for a node that is not running as a member, with a sealed network if the flash has a cluster key
 */
export function waitingPorts(ports: NodePorts, identity: Identity): NodePorts {
	const keys = keysOf(ports, identity);
	if (keys === null) return ports;
	return { ...ports, network: new WaitingNetwork(ports.network, ports.entropy, keys, identity) };
}
