/**
 * Addresses of the virtual network 10.77.0.0/24. An endpoint's number is the last byte of its IPv4 address, and also of
 * its MAC address 52:54:00:00:00:NN.
 */

/** UDP port of every member. */
export const MEMBER_PORT = 7000;
/** Members are 1 to MEMBERS_MAX: a member's id is the last byte of its address. */
export const MEMBERS_MAX = 99;
/** The address of the client board, if the cluster has one. */
export const CLIENT_BOARD = MEMBERS_MAX;
/** Host processes that are not members get addresses from here on. */
export const OUTSIDE_FIRST = 100;
/** The last address before the broadcast address. */
export const OUTSIDE_LAST = 254;

/** Stands for all outside processes together where faults are set. */
export const OUTSIDE = 0;

export function isOutside(address: number): boolean {
	return address >= OUTSIDE_FIRST && address <= OUTSIDE_LAST;
}

/** @returns the IPv4 address in dotted form, as a board sees it */
export function dotted(address: number): string {
	return `10.77.0.${address}`;
}

/** @returns the MAC address in the form of `-net nic,macaddr=` */
export function macText(address: number): string {
	return `52:54:00:00:00:${address.toString(16).padStart(2, "0")}`;
}
