/** Starts three members, a gateway and a real etcd, and gives the gateway and etcd the same random calls. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Configuration, ROLE_VOTER } from "../../../../core/configuration.ts";
import { Gateway } from "../../../../host/gateway/gateway.ts";
import { addressNumber, type Endpoint } from "../../../../platform/node/drivers/network.ts";
import { bytesWriter, writeWhole } from "../../../../platform/node/files/durable-file.ts";
import { formattedImage } from "../../../../platform/node/member/image.ts";
import { BalsaMember, flashPath } from "../../../../platform/node/member/member.ts";
import { profileNamed } from "../../../../platform/node/member/profile.ts";
import { freePorts } from "../../../harness/ports.ts";
import { Stopwatch } from "../../../harness/stopwatch.ts";
import { DIFFERENCES } from "./differences.ts";
import { type Counts, Pair } from "./pair.ts";
import { KEYS, RandomRequests } from "./requests.ts";
import { Round } from "./round.ts";
import { Server } from "./server.ts";

const HOST = "127.0.0.1";
const CLUSTER = { clusterHigh: 0x0ba15a00, clusterLow: 0x0e7cd000 };
const ROUND_CALLS = 200;
/** Both stores are brought to this revision first. An empty one has another at each. */
const FIRST_REVISION = 40;

export interface GatewayOutcome {
	readonly calls: number;
	readonly endings: Counts;
	readonly differences: Counts;
}

/** The history of profile L reaches back as far as the calls do. */
function startMember(id: number, peers: readonly Endpoint[], data: string): Promise<BalsaMember> {
	const { limits, partitionBytes } = profileNamed("L");
	const configuration = new Configuration(limits.members);
	for (const peer of peers) configuration.add(peer.id, 1, ROLE_VOTER, addressNumber(HOST), peer.port);
	const identity = { ...CLUSTER, id, incarnation: 1 };
	writeWhole(flashPath(data, id), bytesWriter(formattedImage(identity, configuration, limits, partitionBytes)));
	return BalsaMember.open({ id, peers, data });
}

async function align(pair: Pair): Promise<void> {
	for (const { steady } of [pair.gateway, pair.etcd])
		for (let revision = 0; revision < FIRST_REVISION;) {
			const { error, header } = await steady.call({ name: "KV.Put", request: { key: KEYS[0] } });
			if (error !== undefined) throw new Error(`the first writes fail: ${error.details}`);
			revision = Number(header.revision);
		}
	await pair.ask({ name: "KV.DeleteRange", request: { key: KEYS[0] } });
	await pair.ask({ name: "KV.Compact", request: { revision: `${pair.known.revision}`, physical: true } });
}

async function runRounds(pair: Pair, calls: number, seed: number, say: (text: string) => void): Promise<void> {
	const requests = new RandomRequests(seed, pair.known);
	const watch = new Stopwatch();
	await align(pair);
	while (pair.calls < calls) {
		await new Round(pair, requests).run(Math.min(calls, pair.calls + ROUND_CALLS)).catch((error) => {
			throw new Error(`call ${pair.calls} of seed ${seed}\n${pair.last}\n${error.message}`);
		});
		if (watch.isDue()) say(`  ${pair.calls} of ${calls} calls, ${watch.rate(pair.calls)} calls/s`);
	}
}

/**
 * @param etcdAddress of an etcd that was never written
 * @throws Error with the call to which the gateway and etcd give different answers
 */
export async function compareGateway(
	etcdAddress: string,
	calls: number,
	seed: number,
	say: (text: string) => void,
): Promise<GatewayOutcome> {
	const data = mkdtempSync(join(tmpdir(), "balsa-oracle-"));
	const remove = () => rmSync(data, { recursive: true, force: true });
	process.once("exit", remove);
	const opened: { close(): unknown }[] = [];
	const keep = <Part extends (typeof opened)[number]>(part: Part) => {
		opened.unshift(part);
		return part;
	};
	try {
		const members = (await freePorts(3)).map((port, at) => ({ id: at + 1, address: HOST, port }));
		for (const { id } of members) keep(await startMember(id, members, data));
		const { port } = keep(await Gateway.open({ cluster: { ...CLUSTER, members }, listen: `${HOST}:0` }));
		const pair = new Pair(keep(await Server.open(`${HOST}:${port}`)), keep(await Server.open(etcdAddress)));
		for (const { about } of DIFFERENCES) pair.differences[about] = 0;
		await runRounds(pair, calls, seed, say);
		return { calls: pair.calls, endings: pair.endings, differences: pair.differences };
	} finally {
		for (const part of opened) await part.close();
		process.off("exit", remove);
		remove();
	}
}
