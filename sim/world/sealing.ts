/** The key of a simulated cluster whose frames are sealed, and the networks of its clients. */
import type { Identity } from "../../core/journal/identity.ts";
import { SECRET_BYTES, type Secret } from "../../core/journal/secret.ts";
import type { Cipher, Entropy, Network } from "../../core/ports.ts";
import { ClientNetwork } from "../../core/secure/client-network.ts";
import { ClientSeal } from "../../core/secure/client-seal.ts";
import { clientKey } from "../../core/secure/keys.ts";

/** The cluster's key, if its frames are sealed. */
export const SECRET: Secret = Object.freeze({ id: 7, bytes: new Uint8Array(SECRET_BYTES).fill(0x5e) });

/**
 * @param cipher undefined if the cluster has no key
 * @returns the network of a client, which has the cluster's key
 */
export function clientNetwork(
	network: Network,
	cipher: Cipher | undefined,
	entropy: Entropy,
	cluster: Pick<Identity, "clusterHigh" | "clusterLow">,
): Network {
	if (cipher === undefined) return network;
	const bytes = clientKey(cipher, cluster, SECRET);
	return new ClientNetwork(network, new ClientSeal(cipher, entropy, { id: SECRET.id, user: 0, bytes }));
}
