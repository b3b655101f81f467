/** The bridge's connection, at a Mosquitto that keeps its retained messages through a power cut. */
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { waitFor } from "../../../host/emulator/expect.ts";
import { Broker } from "../../../host/mqtt/broker.ts";
import { Retained } from "../../../host/mqtt/retained.ts";
import { Topics } from "../../../host/mqtt/topics.ts";
import { CLUSTER_ID } from "../cli/host-cluster.ts";
import { HAS_MOSQUITTO, Mosquitto } from "./mosquitto.ts";

const WAIT_MS = 60_000;
const EXPIRY_SECONDS = 2;

(HAS_MOSQUITTO ? describe : describe.skip)("the topics that say that all is well", () => {
	const stop = new AbortController();
	let folder: string;
	let mosquitto: Mosquitto;
	before(async () => {
		folder = mkdtempSync(join(tmpdir(), "balsa-mqtt-"));
		const saving = ["persistence true", `persistence_location ${folder}/`, "autosave_interval 1"];
		mosquitto = await Mosquitto.start(folder, ["allow_anonymous true", ...saving, "autosave_on_changes true"]);
	});
	after(async () => {
		stop.abort();
		await mosquitto.kill();
		rmSync(folder, { recursive: true });
	});

	it("are renewed while the bridge runs, and expire if only the broker returns after a power cut", async () => {
		const [topics, retained] = [new Topics("balsa"), new Retained()];
		const expiring = [topics.status, topics.cluster, topics.problems, topics.board(1)];
		for (const topic of expiring) retained.set(topic, "well");
		retained.set("balsa/state/mode", "lasting");
		const heard: string[] = [];
		await (await mosquitto.client()).on("message", (topic) => heard.push(topic)).subscribeAsync("balsa/#");
		const count = (topic: string) => heard.filter((each) => each === topic).length;
		const ignore = () => {};
		const running = new Broker(
			{
				...{ url: new URL(mosquitto.url), login: {}, cluster: CLUSTER_ID, replacedCluster: undefined },
				...{ topics, retained, filters: topics.retained },
				...{ onState: ignore, onCommand: undefined, say: ignore, warn: ignore },
			},
			EXPIRY_SECONDS,
		).run(stop.signal);

		const counts = async () => expiring.map(count);
		await waitFor("renewals", WAIT_MS, counts, (all) => Math.min(...all) > 2);
		assert.equal(count("balsa/state/mode"), 1);
		const file = join(folder, "mosquitto.db");
		await waitFor(
			"a saved state",
			WAIT_MS,
			async () => existsSync(file) && readFileSync(file).includes("lasting"),
			Boolean,
		);

		await mosquitto.kill();
		stop.abort();
		await running;
		await mosquitto.boot();
		const left = async () => Object.keys(await mosquitto.retained("balsa/#")).join();
		await waitFor("only the key", WAIT_MS, left, (found) => found === "balsa/state/mode");
	});
});
