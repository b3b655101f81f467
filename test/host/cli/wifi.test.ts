/** `balsa wifi`, and `balsa adopt` for a new project, on simulated chips. */
import assert from "node:assert/strict";
import type { Socket } from "node:dgram";
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { DEFAULT_PORT } from "../../../firmware/board/identity.ts";
import { adopt } from "../../../host/cli/boards/adopt/adopt.ts";
import { bridge } from "../../../scripts/harness/esp32/bridge.ts";
import { Desk } from "../../../scripts/harness/esp32/desk.ts";
import { blocksOf } from "../../boards/blocks.ts";
import { commandsIn } from "../../docs/commands.ts";
import { describeXs } from "../../xs-tools.ts";
import { withVariables } from "../connect/variables.ts";
import { runCommand } from "./in-process.ts";

const LONGEST = { ssid: "é".repeat(16), password: "€".repeat(21) };

// Only Linux has more than one loopback address.
(process.platform === "linux" ? describeXs : describe.skip)("the Wi-Fi of a new project's boards", () => {
	let desk: Desk;
	let sockets: Socket[];
	let cluster: string[];

	const balsa = (...words: string[]) => runCommand([...words, ...cluster]);
	const settings = (key: string) => desk.cables.map(({ chip }) => chip.nvs.get(key));
	const forAll = (text: string) => [1, 2, 3].map((id) => `member ${id}: ${text}\n`).join("");

	before(async () => {
		desk = await Desk.open(3);
		sockets = await bridge(desk.air);
		desk.air.setRouter("barn", 9);
		for (const { chip } of desk.cables) Object.assign(chip.config, { sparePath: "1" });
		const { ports, secretFile } = desk.adoption;
		const boards = await adopt({ ...desk.adoption, network: desk.air, ports: ports.slice(0, 2) });
		const members = boards.map(({ address, port }) => `${address}:${port}`).join();
		cluster = ["--cluster", members, "--cluster-id", boards[0].cluster, "--secret-file", secretFile];
	});
	after(() => {
		desk.close();
		for (const socket of sockets) socket.close();
	});

	it("meets on the router's first channel, also for a later board, whose other image gets a note", async () => {
		desk.air.channel = 3;
		for (const [at, { chip }] of desk.cables.entries()) {
			chip.image = at < 2 ? 0xaa : 0xbb;
			chip.disconnect();
		}
		const added = await balsa(
			"adopt",
			desk.cables[2].path,
			"--add",
			"3",
			"--ssid",
			"barn",
			"--password",
			desk.air.password,
		);
		assert.deepEqual(settings("spare"), ["9", "9", "9"]);
		for (const { code, error, out } of [added, await balsa("status")]) {
			assert.match(error + out, /different images: 0*aa on member 1 and 2, 0*bb on member 3/);
			assert.equal(code, 0);
		}
	});

	it("gets a second network and loses it again, but never the one in use", async () => {
		for (const wrong of [[], ["--password", "short"], ["--password", "a line end\r"]])
			assert.equal((await balsa("wifi", "add", "farm", ...wrong)).code, 2);
		const [add] = commandsIn("docs/network.md", "wifi add", { "new network": LONGEST.ssid });
		const { out } = await withVariables({ BALSA_WIFI_PASSWORD: LONGEST.password }, () => balsa(...add));
		assert.equal(out, forAll(`uses "barn", and also has "${LONGEST.ssid}"`));
		assert.match((await balsa("wifi", "remove", "barn")).error, /IN_USE/);
		assert.match((await balsa("wifi", "add", "barn", "--password", "mistyped")).out, /another password for it/);
		assert.equal((await balsa("wifi", "remove", "barn")).out, forAll('uses "barn"'));
	});

	it("says which of two passwords is in use, also after a restart, and which one is deleted", async () => {
		const add = () => balsa("wifi", "add", "barn", "--password", "the next one");
		const listed = (age: string) =>
			forAll(`uses "barn", and also has another password for it; the ${age} password is in use`);
		await add();
		assert.equal((await balsa("wifi", "list")).out, listed("old"));
		assert.match((await balsa("wifi", "remove", "barn")).error, /member 3 has deleted the new password.*wifi add/);
		await add();
		Object.assign(desk.air, { password: "the next one" });
		for (const { chip } of desk.cables) chip.boot();
		desk.air.advance(90_000);
		assert.equal((await balsa("wifi", "list")).out, listed("new"));
		assert.match((await balsa("wifi", "remove", "barn")).error, /^member 3 has deleted the old password$/m);
	});

	it("has the spare path after the manual's restore to new boards, and says so while it is off", async () => {
		const { ports, secretFile } = desk.adoption;
		const data = dirname(secretFile);
		const backup = join(data, "cluster.balsa");
		const peers = desk.cables.map(({ chip }, at) => `${at + 1}=${chip.address}:${DEFAULT_PORT}`).join();
		await balsa("backup", backup);
		const { out } = await runCommand([
			"restore",
			backup,
			"--data",
			data,
			"--peers",
			peers,
			"--secret-file",
			secretFile,
		]);
		cluster[3] = /new cluster (\w+)/.exec(out)?.[1] ?? "";
		for (const [at, { chip }] of desk.cables.entries()) {
			chip.cutPower();
			for (const key of ["spare", "identity", "mac"]) chip.nvs.delete(key);
			chip.flash.bytes.set(readFileSync(join(data, `${at + 1}.flash`)));
			chip.boot();
		}
		function type(lines: readonly string[]): void {
			for (const line of lines) {
				desk.air.advance(2000);
				for (const [at, { chip }] of desk.cables.entries())
					chip.type(Buffer.from(`${line.trim().replace("bind 1", `bind ${at + 1}`)}\r`));
			}
			desk.air.advance(20_000);
		}
		type(["bind 1", "restart"]);
		assert.match((await balsa("adopt", ...ports)).error, /asks for the spare path, but it is off/);
		type(blocksOf("docs/recovery.md")("bind 1"));
		assert.match((await balsa("status")).out, /The spare path works between members 1, 2, 3/);
		assert.doesNotMatch((await balsa("adopt", ...ports)).error, /spare path/);
	});

	it("takes a new router through one cable", async () => {
		// The command renews its offer every 0.6 s of our time, and a board drops it after about 5 s of its own.
		desk.speed = 4;
		Object.assign(desk.air, LONGEST, { channel: 12 });
		for (const { chip } of desk.cables) chip.boot();
		const { out } = await balsa(
			"wifi",
			"add",
			LONGEST.ssid,
			"--password",
			LONGEST.password,
			"--cable",
			desk.cables[1].path,
		);
		assert.equal(out, forAll(`has "${LONGEST.ssid}"`));
		desk.air.advance(90_000);
		assert.equal((await balsa("wifi", "list")).out, forAll(`uses "${LONGEST.ssid}", and also has "barn"`));
	});

	it("names a board that has missed a change, and does not blame a guest network for a lone one", async () => {
		desk.cables[2].chip.cutPower();
		desk.air.advance(10_000);
		const { code, out } = await balsa("wifi", "remove", "barn", "--timeout", "1500");
		assert.deepEqual([code, out.split("\n")[2]], [1, "member 3: no answer"]);
		desk.cables[1].chip.cutPower();
		desk.air.advance(10_000);
		const lone = { ...desk.adoption, network: LONGEST, ports: [desk.cables[0].path], timeoutMs: 1500 };
		await assert.rejects(adopt(lone), /NO_LEADER(?!.*guest).*go on with the other boards/);
	});
});
