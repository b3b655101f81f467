/** Watches at one member with a key: when its places are taken, and with the rights of a client. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { OPERATION_WATCH } from "../../../core/wire/client-messages.ts";
import { main } from "../../../host/cli/main.ts";
import { Gateway } from "../../../host/gateway/gateway.ts";
import { BalsaClient, type ClientOptions } from "../../../platform/node/client/client.ts";
import { Connection } from "../../../platform/node/client/connection.ts";
import { readClientFile } from "../../../platform/node/files/secret-file.ts";
import { useQuickTime } from "../../quick-time.ts";
import { HostCluster, SECRET } from "../cli/host-cluster.ts";
import { placesAt } from "./many-watches.ts";
import { keysNamed, WatchClient } from "./watch-client.ts";

const PLACES = 16;
const MINUTE_MS = 60_000;

describe("watches at a member with a key", () => {
	useQuickTime();
	const cluster = HostCluster.ofSuite(1, 0, undefined, [SECRET]);
	let target: ClientOptions;
	let native: BalsaClient;
	const file = (name: string) => join(cluster.folder, name);
	const ends: (() => unknown)[] = [];

	before(async () => {
		target = { ...cluster.target, key: SECRET };
		native = await cluster.client(SECRET);
	});
	afterEach(async () => {
		for (const end of ends.splice(0).reverse()) await end();
	});

	const put = async (name: string) => `${name}@${(await native.put(name, "x")).revision}`;
	async function throughGateway(options: ClientOptions): Promise<WatchClient> {
		const gateway = await Gateway.open({ cluster: options, listen: "127.0.0.1:0" });
		const client = new WatchClient(gateway.port);
		ends.push(
			() => gateway.close(),
			() => client.close(),
		);
		return client;
	}

	/** Takes all places with requests that wait until a key changes. */
	async function takePlaces(name: string): Promise<void> {
		const { revision } = await native.put(name, "");
		const [connection, bytes] = [await Connection.open(target), Buffer.from(name)];
		ends.push(() => connection.destroy());
		// The member must know the client first. A lost request would be repeated only after its wait.
		await connection.call(MINUTE_MS, (client, call) => client.status(call, 1));
		for (let count = 0; count < PLACES; count++)
			void connection.call(MINUTE_MS, (client, call) =>
				client.read(call, OPERATION_WATCH, 0, 0, bytes, 0, bytes.length, bytes, 0, 0, MINUTE_MS, revision + 1),
			);
		while ((await placesAt(native, [1])) < PLACES) await sleep(20);
	}

	it("say that they have no place: the library and the command wait for one, and the gateway gives up", async () => {
		await takePlaces("full");
		const warnings: string[] = [];
		const client = await BalsaClient.open({ ...target, warn: (text) => warnings.push(text) });
		ends.push(() => client.destroy());
		const next = client.watch("full", undefined, { revision: (await native.get("full")).revision + 1 }).next();
		let printed = "";
		const print = (text: string) => void (printed += text);
		const words = [...cluster.flags(), "--secret-file", cluster.keyFile];
		const command = main(["watch", "full", ...words], { out: print, error: print });
		const watches = await throughGateway(target);
		const id = await watches.watch("full");
		await watches.until(() => watches.told(id).length > 0);
		assert.deepEqual(watches.told(id), ["WATCH_LIMIT"]);
		while (warnings.length === 0 || !printed.includes("warning: WATCH_LIMIT")) await sleep(20);
		const { revision } = await native.put("full", "free");
		assert.equal((await next).value?.revision, revision);
		assert.match(warnings.join("\n"), /^WATCH_LIMIT: .*$/);
		while (!printed.includes("free\n")) await sleep(20);
		assert.match(printed, /the watch has a place again/);
		process.emit("SIGTERM");
		assert.equal(await command, 0);
	});

	it("reach all keys of a gateway's prefix, and no others", async () => {
		const rights = ["--rights", "read", "--prefix", "door/", "--secret-file", cluster.keyFile];
		await cluster.balsa("user", "add", "door", file("door.key"), ...rights);
		const client = await throughGateway({ ...target, key: readClientFile(file("door.key")) });
		const refusal = async (name: string) => (await client.ask({ create_request: keysNamed(name) })).cancel_reason;
		assert.match(await refusal("vault/pin"), /permission denied/);
		const names = Array.from({ length: 8 }, (_, at) => `door/${at}/open`);
		const ids = [];
		for (const name of [...names, "door/"]) ids.push(await client.watch(name));
		assert.match(await refusal("door"), /permission denied/);
		const told = [];
		for (const name of names) told.push(await put(name));
		await put("vault/pin");
		assert.deepEqual(await client.allTold(...ids), [...told.map((event) => [event]), told]);
	});
});
