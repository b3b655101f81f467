/**
 * Orders that change the cluster's keys on this node (OPERATION_KEYS). An operator rotates the key in three steps, and
 * gives each step to all members before the next one:
 *
 *   add 2       all members accept frames of key 1 and 2, and send with 1
 *   use 2       the same, and they send with 2
 *   remove 1    frames of key 1 are refused
 *
 * So members that are at neighbouring steps understand each other, and no step needs the log. Each step can be repeated.
 */

import type { Medium } from "../../journal/medium/medium.ts";
import { changeSecrets, readSecrets, SECRET_BYTES, type Secrets } from "../../journal/secret.ts";
import { BAD_REQUEST, CONFLICT, DONE, NO_SPACE } from "../../reasons.ts";
import type { SealedNetwork } from "../../secure/network.ts";
import { KEYS_ADD, KEYS_REMOVE, KEYS_USE } from "../../wire/client-messages.ts";

/**
 * Computes the cluster keys after one step of a rotation.
 * @returns the same object if nothing changes; null if the step is not possible now
 */
export function secretsAfter(secrets: Secrets, step: number, id: number, bytes: Uint8Array): Secrets | null {
	const index = secrets.findIndex((secret) => secret.id === id);
	if (step === KEYS_ADD) {
		if (index < 0) return secrets.length === 2 ? null : [...secrets, { id, bytes }];
		return secrets[index].bytes.every((byte, at) => byte === bytes[at]) ? secrets : null;
	}
	if (step === KEYS_USE) return index < 0 ? null : index === 0 ? secrets : [secrets[1], secrets[0]];
	// The key in use stays.
	return index === 0 ? null : index < 0 ? secrets : [secrets[0]];
}

export class KeyOrders {
	private readonly medium: Medium;
	private readonly network: SealedNetwork;

	constructor(medium: Medium, network: SealedNetwork) {
		this.medium = medium;
		this.network = network;
	}

	/**
	 * Carries out one step of a rotation.
	 * @param step KEYS_ADD, KEYS_USE or KEYS_REMOVE
	 * @param bytes the key's id at `offset`, and for KEYS_ADD the key
	 * @returns DONE, when the flash has the new keys; NO_SPACE if it is worn out; else why nothing has changed
	 */
	follow(step: number, bytes: Uint8Array, offset: number, length: number): number {
		const isKnown = step === KEYS_ADD || step === KEYS_USE || step === KEYS_REMOVE;
		if (!isKnown || length !== (step === KEYS_ADD ? 1 + SECRET_BYTES : 1) || bytes[offset] === 0) return BAD_REQUEST;
		const { medium, network } = this;
		const secrets = readSecrets(medium.flash);
		const next = secretsAfter(secrets, step, bytes[offset], bytes.slice(offset + 1, offset + length));
		if (next === null) return CONFLICT;
		// Write even if the flash seems to have these keys: an interrupted order may have left them in only one sector.
		if (!changeSecrets(medium, next)) return NO_SPACE;
		network.setKeys(next);
		return DONE;
	}
}
