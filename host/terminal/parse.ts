/** Parses values of the command line. A wrong value gets a one-line message before the command does anything. */
import { isIPv4 } from "node:net";
import { InvalidArgumentError } from "commander";
import { type ClusterId, parseClusterId } from "../../platform/node/drivers/cluster-id.ts";

/** A member as the command line names it. */
export interface MemberAddress {
	readonly id: number;
	/** A host name or an IPv4 address. */
	readonly host: string;
	readonly port: number;
	/** True if the command line gave no id, so that `id` is only the position in the list. */
	readonly isGuessed?: boolean;
}

/** @returns a parser for the option or argument `what`, which accepts whole numbers from `least` to `most` */
export function integer(least: number, most: number): (text: string) => number {
	return (text) => {
		const value = /^\d{1,16}$/.test(text) ? Number(text) : Number.NaN;
		if (!(value >= least && value <= most))
			throw new InvalidArgumentError(`It must be a whole number from ${least} to ${most}.`);
		return value;
	};
}

export const memberId = integer(1, 255);
export const milliseconds = integer(1, 3_600_000);

/** A node's id, and its incarnation if that matters. */
export interface MemberName {
	readonly id: number;
	readonly incarnation?: number;
}

const incarnation = integer(1, 65535);

/** @returns the node that `ID` or `ID.INCARNATION` names */
export function memberName(text: string): MemberName {
	const [id, number, ...rest] = text.split(".");
	if (rest.length > 0) throw new InvalidArgumentError("It must be ID or ID.INCARNATION.");
	return { id: memberId(id), ...(number === undefined ? {} : { incarnation: incarnation(number) }) };
}

export function clusterId(text: string): ClusterId {
	const id = parseClusterId(text.trim());
	if (id === undefined) throw new InvalidArgumentError("It must be 16 hexadecimal digits.");
	return id;
}

/** Like `clusterId`, for an existing cluster: 0 is the cluster id of nodes that were never formatted. */
export function existingClusterId(text: string): ClusterId {
	const id = clusterId(text);
	if (id.clusterHigh === 0 && id.clusterLow === 0) throw new InvalidArgumentError("A cluster's id is never zero.");
	return id;
}

function address(text: string, id: number): MemberAddress {
	// Docker Compose creates host names with underscores.
	const match = /^([A-Za-z0-9._-]+):(\d{1,5})$/.exec(text);
	const port = Number(match?.[2]);
	if (match === null || port < 1 || port > 65535)
		throw new InvalidArgumentError(
			`"${text}" is not HOST:PORT: a host name or IPv4 address, a colon, and a port from 1 to 65535.`,
		);
	if (/^[\d.]+$/.test(match[1]) && !isIPv4(match[1]))
		throw new InvalidArgumentError(`"${match[1]}" is not an IPv4 address.`);
	return { id, host: match[1], port };
}

/** Parses `HOST:PORT`; the caller adds the id. */
export function memberAddress(text: string): MemberAddress {
	return address(text.trim(), 0);
}

/**
 * Parses `ID=HOST:PORT,…`, also with spaces or line ends between the members, and with a comma at the end.
 * @param idsOptional members without an id are numbered 1, 2, 3 … by their position
 */
function addresses(text: string, idsOptional: boolean): MemberAddress[] {
	const members: MemberAddress[] = [];
	const list = text.replace(/\s+/g, " ").replace(/ ?([=,]) ?/g, "$1");
	for (const part of list.trim().replace(/,$/, "").split(/[, ]/)) {
		const match = /^(\d+)=(.*)$/.exec(part);
		if (match === null && !idsOptional) throw new InvalidArgumentError(`"${part}" is not ID=HOST:PORT.`);
		const id = match === null ? members.length + 1 : memberId(match[1]);
		if (members.some((member) => member.id === id)) throw new InvalidArgumentError(`Member ${id} is there twice.`);
		const member = address(match === null ? part : match[2], id);
		if (members.some(({ host, port }) => host === member.host && port === member.port))
			throw new InvalidArgumentError(`${member.host}:${member.port} is there twice.`);
		members.push(match === null ? { ...member, isGuessed: true } : member);
	}
	if (members.length > 15) throw new InvalidArgumentError("A list can have at most 15 addresses.");
	return members;
}

export function clusterAddresses(text: string): MemberAddress[] {
	return addresses(text, true);
}

export function peerAddresses(text: string): MemberAddress[] {
	return addresses(text, false);
}

/** Node.js replaces each invalid UTF-8 byte of an argument by this character. */
const REPLACEMENT = "\ufffd";

/** @returns the bytes of a key or value, given as UTF-8 or as hexadecimal digits in pairs */
export function bytesOf(text: string, isHex: boolean, what: string): Uint8Array {
	if (!isHex) {
		// Otherwise different bytes would become the same key.
		if (text.includes(REPLACEMENT))
			throw new InvalidArgumentError(`The ${what} is not UTF-8 text; --hex takes any bytes.`);
		return new TextEncoder().encode(text);
	}
	if (!/^([0-9a-fA-F]{2})*$/.test(text))
		throw new InvalidArgumentError(`The ${what} "${text}" is not pairs of hexadecimal digits.`);
	return Uint8Array.from(Buffer.from(text, "hex"));
}

export function hexOf(bytes: Uint8Array): string {
	return Buffer.from(bytes).toString("hex");
}

/** @returns the text, or undefined if the bytes are not UTF-8 */
export function textOf(bytes: Uint8Array): string | undefined {
	try {
		return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
	} catch {
		return undefined;
	}
}

/** Collects the ids of an option that may be repeated. */
export function addId(text: string, before: readonly number[] = []): number[] {
	return [...before, memberId(text)];
}
