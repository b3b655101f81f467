/** The real commands, on simulated boards of which two have the same id. */
import assert from "node:assert/strict";
import { Computer, serialPortOf } from "../../site/computer.ts";
import { Dice } from "../../site/dice.ts";
import { start } from "../testing/alert-site.ts";

describe("a client that knows a replaced board", () => {
	it("finds the successor, which leads from a new address", async function () {
		this.timeout(120_000);
		const { boards } = await start();
		const { network } = boards;
		const { cluster, members } = boards.all[0].chip.config;
		const computer = new Computer(network, new Dice(1, "computer"));
		Object.assign(computer.environment, {
			BALSA_CLUSTER: members.replace(/,|$/g, ":7000$&"),
			BALSA_CLUSTER_ID: cluster,
			BALSA_WIFI_PASSWORD: network.password,
		});
		async function balsa(...words: string[]) {
			const call = computer.start(words);
			await boards.until(() => call.exitCode !== undefined, 120_000);
			assert.equal(call.exitCode, 0, call.errors);
		}
		const successor = boards.addBlank(40);
		successor.powerOn();
		await balsa("adopt", serialPortOf(successor), "--ssid", network.name, "--replace", "3");
		successor.disconnect(41);
		await boards.advance(20_000);
		const current = [...boards.all.slice(0, 2), successor].map(({ chip }, at) => `${at + 1}=${chip.address}:7000`);
		await balsa("transfer", "3", "--cluster", current.join());
		await balsa("put", "mode", "auto");
		await boards.until(() => successor.cluster.get("mode") === "auto");
	});
});
