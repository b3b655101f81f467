/** Finds boards by multicast DNS (firmware/board/discovery.ts), with one-shot queries (RFC 6762 §5.1). */
import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { networkInterfaces } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { decode, encode } from "dns-packet";
import { type ClusterId, clusterIdText } from "../../platform/node/drivers/cluster-id.ts";
import type { Endpoint } from "../../platform/node/drivers/network.ts";
import { EXIT_REFUSED, refused } from "../terminal/exit.ts";
import { clusterId } from "../terminal/parse.ts";
import { Absent } from "./absent.ts";

const SERVICE = "_balsa._udp.local";
const INSTANCE = /^(\d{1,3})-([0-9a-f]{16})\._balsa\._udp\.local$/;
const GROUP = "224.0.0.251:5353";
/** ADDRESS:PORT in place of the group. Tests stay on this machine with it. */
const GROUP_VARIABLE = "BALSA_MDNS";
/** Wi-Fi does not repeat a lost multicast, and delays it until a beacon. So the search goes on after the first response. */
const QUERIES_MIN = 3;
/** So many quick queries are sent before the search may give up. A longer search goes on more slowly. */
const QUICK_QUERIES = 12;
const QUERY_MS = 250;
const SLOW_QUERY_MS = 1000;
const MEMBERS_MAX = 15;

interface Found extends Endpoint {
	readonly cluster: string;
}

/** @returns the members in a datagram from `address`; none if it is something else */
function membersIn(datagram: Buffer, address: string): Found[] {
	try {
		return (decode(datagram).answers ?? []).flatMap((record) => {
			const [, digits, cluster] = INSTANCE.exec(record.name) ?? [];
			const id = Number(digits);
			const isMember = record.type === "SRV" && id >= 1 && id <= 255 && record.data.port > 0;
			return isMember ? [{ cluster, id, address, port: record.data.port }] : [];
		});
	} catch {
		return [];
	}
}

/** Asks in each network of this machine: the default route may lead into a tunnel. A network that refuses is skipped. */
async function query(socket: Socket): Promise<void> {
	const [group, port] = (process.env[GROUP_VARIABLE] ?? GROUP).split(":");
	const question = encode({ type: "query", questions: [{ name: SERVICE, type: "PTR" }] });
	for (const own of Object.values(networkInterfaces()).flat()) {
		if (own?.family !== "IPv4") continue;
		try {
			socket.setMulticastInterface(own.address);
		} catch {
			continue;
		}
		await new Promise((resolve) => socket.send(question, Number(port), group, resolve));
	}
}

/** Sends queries for as long as `goesOn` says, and passes on each member of the wanted cluster that answers. */
async function browse(
	wanted: ClusterId | undefined,
	found: (member: Found) => void,
	goesOn: (queries: number) => boolean,
): Promise<void> {
	const socket = createSocket("udp4", (datagram, { address }) => {
		for (const member of membersIn(datagram, address))
			if (wanted === undefined || member.cluster === clusterIdText(wanted)) found(member);
	});
	try {
		await once(socket.bind(), "listening");
		for (let queries = 0; goesOn(queries); queries++) {
			await query(socket);
			await sleep(queries < QUICK_QUERIES ? QUERY_MS : SLOW_QUERY_MS);
		}
	} finally {
		socket.close();
	}
}

/** Searches briefly for the members of a known cluster. */
export function rediscover(cluster: ClusterId, found: (member: Endpoint) => void, signal: AbortSignal): Promise<void> {
	return browse(cluster, found, (queries) => queries < QUERIES_MIN && !signal.aborted);
}

/**
 * @param wanted the cluster; undefined for the only one in the network
 * @param goesOn says whether to search on if no board has answered the quick queries
 * @throws CommandFailure NO_BOARDS or SEVERAL_CLUSTERS
 */
export async function discover(
	wanted: ClusterId | undefined,
	goesOn: () => boolean,
): Promise<ClusterId & { members: Endpoint[] }> {
	const found = new Map<string, Found>();
	await browse(
		wanted,
		(member) => found.size < MEMBERS_MAX && found.set(`${member.cluster} ${member.id}`, member),
		(queries) => (found.size > 0 ? queries < QUERIES_MIN : queries < QUICK_QUERIES || goesOn()),
	);
	const members = [...found.values()].sort((one, other) => one.id - other.id);
	const clusters = [...new Set(members.map(({ cluster }) => cluster))].sort();
	if (clusters.length === 0)
		throw new Absent(
			EXIT_REFUSED,
			"NO_BOARDS: no board of the cluster answered by mDNS. Join their network, and let datagrams from port 5353 through the firewall; or give --cluster their addresses",
		);
	if (clusters.length > 1)
		throw refused(`SEVERAL_CLUSTERS: ${clusters.join(", ")} answered. Choose one with --cluster-id`);
	return { ...clusterId(clusters[0]), members: members.map(({ address, id, port }) => ({ id, address, port })) };
}
