/**
 * Checks the address of a member, for `balsa format`, `balsa member add` and a board's console. If other nodes cannot
 * send to it, the member never hears them.
 */
import type { Configuration } from "../configuration.ts";

const LOOPBACK = 127;
const MULTICAST = 224;
const RESERVED = 240;
const BROADCAST = 0xffffffff;

/** @returns an IPv4 address in dotted form */
export function dottedAddress(address: number): string {
	const low = address % 0x10000;
	const high = Math.floor(address / 0x10000);
	return `${Math.floor(high / 256)}.${high % 256}.${Math.floor(low / 256)}.${low % 256}`;
}

function networkOf(address: number): number {
	return Math.floor(address / 0x1000000);
}

/**
 * Checks that an address and port can reach one machine.
 * @param address IPv4 as an unsigned number
 * @returns why no datagram can be sent there, or "" if one can
 */
export function unusableAddress(address: number, port: number): string {
	const network = networkOf(address);
	if (port < 1 || port > 65535) return `${port} is no port: it must be from 1 to 65535`;
	if (network === 0) return `${dottedAddress(address)} names no machine: give the address that other members send to`;
	if (address === BROADCAST) return "255.255.255.255 is the broadcast address: give the address of one machine";
	if (network >= RESERVED) return `${dottedAddress(address)} is reserved: give the address of one machine`;
	if (network >= MULTICAST) return `${dottedAddress(address)} is a multicast address: give the address of one machine`;
	return "";
}

/**
 * Checks the first members of a cluster.
 * @param membersMax `Limits.members` of the build that they run
 * @returns a message with the error's name and what to do; or "" if the members are usable
 */
export function unusableMembers(configuration: Configuration, membersMax: number): string {
	const { addresses, count, ids, ports } = configuration;
	if (count > membersMax)
		return `MEMBER_LIMIT: ${count} members are more than the ${membersMax} that a node of this build holds; name fewer`;
	for (let slot = 0; slot < count; slot++) {
		const problem = unusableAddress(addresses[slot], ports[slot]);
		if (problem !== "") return `BAD_ADDRESS: member ${ids[slot]}: ${problem}`;
		for (let other = 0; other < slot; other++) {
			if (ids[other] === ids[slot] || addresses[other] !== addresses[slot] || ports[other] !== ports[slot]) continue;
			const where = `${dottedAddress(addresses[slot])}:${ports[slot]}`;
			return `ADDRESS_TAKEN: members ${ids[other]} and ${ids[slot]} are both at ${where}; give each its own`;
		}
	}
	return "";
}

export function isLoopback(address: number): boolean {
	return networkOf(address) === LOOPBACK;
}

/**
 * Detects a configuration that mixes loopback addresses with other addresses. That happens easily: Debian resolves its
 * own host name to 127.0.1.1, and other machines resolve it to another address.
 * @returns a warning, or ""
 */
export function mixedLoopback(configuration: Configuration): string {
	const { addresses, count, ids } = configuration;
	let local = "";
	let hasOthers = false;
	for (let slot = 0; slot < count; slot++) {
		if (ids[slot] === 0 || addresses[slot] === 0) continue;
		if (!isLoopback(addresses[slot])) hasOthers = true;
		else if (local === "") local = `member ${ids[slot]} is at ${dottedAddress(addresses[slot])}`;
	}
	if (local === "" || !hasOthers) return "";
	return `${local}, which each machine takes for itself, and other members are not on this machine: they will never reach it. Give the address that the others see (Debian lists its own host name as 127.0.1.1 in /etc/hosts)`;
}
