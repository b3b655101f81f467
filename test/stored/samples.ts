/** What the golden files hold. This code runs in the checkout that writes them, and in every later one that checks them. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Cipher } from "../../core/ports.ts";
import { DONE } from "../../core/reasons.ts";
import { Keys, keyOfUser } from "../../core/secure/keys.ts";
import { USERS_BEGIN, USERS_END } from "../../core/user-keys.ts";
import { Crashes } from "../../firmware/board/crashes.ts";
import { PREPARED, PREPARING, Settings } from "../../firmware/board/settings.ts";
import { BalsaClient } from "../../platform/node/client/client.ts";
import { NODE_CIPHER } from "../../platform/node/drivers/cipher.ts";
import { readClientFile } from "../../platform/node/files/secret-file.ts";
import { BalsaMember } from "../../platform/node/member/member.ts";
import { Program } from "../boards/program.ts";
import { End, exchange } from "../core/secure/sealed-ends.ts";
import { type Outcome, runCommand } from "../host/cli/in-process.ts";

const CLUSTER = Object.freeze({ clusterHigh: 0x8f0c9a3b, clusterLow: 0x5d17e642 });
export const CLUSTER_ID = "8f0c9a3b5d17e642";
/** Each cluster has one member. It listens at any free port. */
export const PEERS = "1=127.0.0.1:7070";
export const TASK_WATCHDOG = 6;

export type Texts = { [name: string]: string };

export interface Content {
	readonly revision: number;
	/** Key and value in hexadecimal digits, revisions of creation and of the last change, version, and lease. */
	readonly keys: [string, string, number, number, number, number][];
	/** Id and seconds. */
	readonly leases: [number, number][];
}

function hex(bytes: Uint8Array): string {
	return Buffer.from(bytes).toString("hex");
}

/** A member that runs from the file `1.flash` of a folder, and its clients. */
export class LoneMember {
	readonly member: BalsaMember;

	private constructor(member: BalsaMember) {
		this.member = member;
	}

	static async run(data: string, work: (lone: LoneMember) => Promise<void>): Promise<void> {
		const member = await BalsaMember.open({ id: 1, data, peers: [{ id: 1, address: "127.0.0.1", port: 0 }] });
		await work(new LoneMember(member)).finally(() => member.close());
	}

	balsa(keyFile: string, ...words: string[]): Promise<Outcome> {
		const cluster = ["--cluster", `1=127.0.0.1:${this.member.port}`, "--cluster-id", CLUSTER_ID];
		return runCommand([...words, ...cluster, "--secret-file", keyFile]);
	}

	/** @param revision by default the latest */
	async content(keyFile?: string, revision = 0): Promise<Content> {
		const { clusterHigh, clusterLow } = this.member.running.journal;
		const members = [{ id: 1, address: "127.0.0.1", port: this.member.port }];
		const client = await BalsaClient.open({
			clusterHigh,
			clusterLow,
			members,
			...(keyFile && { key: readClientFile(keyFile) }),
		});
		try {
			const range = await client.range("", "", { revision });
			const users = await client.range(Uint8Array.from(USERS_BEGIN), Uint8Array.from(USERS_END), { revision });
			const { leases, reason } = await client.leases();
			assert.deepEqual([range.reason, users.reason, reason], [DONE, DONE, DONE]);
			return {
				revision: range.revision,
				keys: [...users.pairs, ...range.pairs].map((one) => [
					hex(one.key),
					hex(one.value),
					one.createRevision,
					one.modRevision,
					one.version,
					one.lease,
				]),
				leases: leases.map(({ lease, seconds }) => [lease, seconds]),
			};
		} finally {
			client.destroy();
		}
	}
}

/** Starts `balsa serve --app` for member 1 of a folder, with a job that drives a simulated pin. */
export function servePump(data: string, address: string): Program {
	const file = join(data, "pump.js");
	writeFileSync(file, 'import Cluster from "balsa"; new Cluster().lead("pump").output(4).write(1);');
	const words = ["--id", "1", "--data", data, "--peers", `1=${address}`, "--app", file];
	return new Program(process.execPath, ["host/cli/balsa.mjs", "serve", ...words]);
}

/** Starts `balsa mqtt` for a cluster that is off. @param port of its member */
export function bridge(url: string, clusterId: string, port: number): Program {
	const words = ["--cluster", `1=127.0.0.1:${port}`, "--cluster-id", clusterId, "--prefix", "pump/", "--no-discovery"];
	return new Program(process.execPath, ["host/cli/balsa.mjs", "mqtt", url, ...words]);
}

/** @returns salt, info and result of each derivation, by its purpose */
export function derivations(): { [purpose: string]: Texts } {
	const calls: Texts[] = [];
	const cipher: Cipher = {
		...NODE_CIPHER,
		derive(secret, salt, info, key) {
			const outcome = NODE_CIPHER.derive(secret, salt, info, key);
			calls.push({ secret: hex(secret), salt: hex(salt), info: hex(info), key: hex(key) });
			return outcome;
		},
	};
	const secret = Uint8Array.from({ length: 32 }, (_, at) => at);
	new Keys(cipher, CLUSTER).set([{ id: 3, bytes: secret }]);
	const asker = new End(1, { secret });
	Object.assign(asker.network.keys, { cipher });
	asker.send(2, "question");
	assert.deepEqual(exchange(asker, new End(2, { secret })), ["question"]);
	keyOfUser(cipher, CLUSTER, { id: 3, bytes: secret }, 0x0107, Buffer.from("saltsalt"));
	assert.equal(calls.length, 4);
	const [group, clients, session, user] = calls;
	return { group, clients, session, user };
}

export const MAC = "240ac4000001";
export const BOUND = Object.freeze({ ...CLUSTER, id: 3, incarnation: 2 });
export const RECOVERY = Object.freeze({ identity: { ...CLUSTER, id: 3, incarnation: 3 }, snapshotSectors: 17 });

export function storeOf(texts: Texts) {
	return { read: (key: string) => texts[key] ?? "", write: (key: string, value: string) => void (texts[key] = value) };
}

/** @returns the settings of a board in each of its states */
export function settingsByState(): { [state: string]: Texts } {
	const after = (change: (settings: Settings, texts: Texts) => void) => {
		const texts: Texts = {};
		change(new Settings(storeOf(texts)), texts);
		return texts;
	};
	return {
		member: after((settings) => {
			settings.setNetwork("barn", "correct horse");
			settings.setFixedAddress("192.168.1.11 255.255.255.0 192.168.1.1");
			settings.setPort(7171);
			settings.setSyslog("192.168.1.2:1514");
			settings.bind(BOUND, MAC);
		}),
		preparing: after((settings) => settings.setAdoption(PREPARING)),
		prepared: after((settings) => settings.setAdoption(PREPARED)),
		recovering: after((settings) => settings.setRecovery(RECOVERY)),
		crashed: after((_, texts) => new Crashes(storeOf(texts), TASK_WATCHDOG, false)),
		restarting: after((_, texts) => new Crashes(storeOf(texts), 0, false).plan()),
	};
}
