/** `balsa adopt --add` and `--replace`, with an application's firmware (profile A) and a key, on simulated chips. */
import assert from "node:assert/strict";
import type { Socket } from "node:dgram";
import { existsSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type { Cluster } from "../../../application/cluster.ts";
import { DEFAULT_PORT } from "../../../firmware/board/identity.ts";
import { adopt, keyWord } from "../../../host/cli/boards/adopt/adopt.ts";
import { compileFirmware } from "../../../host/testing/esp32/firmware.ts";
import { readSecretFile } from "../../../platform/node/files/secret-file.ts";
import { bridge } from "../../../scripts/harness/esp32/bridge.ts";
import { Desk } from "../../../scripts/harness/esp32/desk.ts";
import { commandsIn } from "../../docs/commands.ts";
import { describeXs } from "../../xs-tools.ts";
import { runCommand } from "./in-process.ts";

/** The last one is only a client. */
const CHIPS = 6;

/** Writes the board's id and sleeps, also if the write has failed. */
function sense(cluster: Cluster): void {
	const sleep = () => cluster.sleep(1000);
	cluster.put("sensors/cellar", String(cluster.id)).then(sleep, sleep);
}

// Only Linux has more than one loopback address.
(process.platform === "linux" ? describeXs : describe.skip)("balsa adopt for a running cluster", () => {
	let desk: Desk;
	let sockets: Socket[];
	let cluster: string[];

	const addressOf = (chip: number) => `${desk.air.subnet}.${10 + chip}:${DEFAULT_PORT}`;
	const balsa = (...words: string[]) => runCommand([...words, ...cluster]);
	const adoptOne = (chip: number, ...words: string[]) =>
		balsa("adopt", desk.cables[chip - 1].path, "--ssid", desk.air.ssid, "--password", desk.air.password, ...words);

	/** Adopts the client board with a command of docs/sensors.md. */
	function adoptClient(text: string, own: Record<string, string>) {
		const site = { "/dev/ttyUSB0": desk.cables[CHIPS - 1].path, barn: desk.air.ssid };
		return balsa(...commandsIn("docs/sensors.md", text, { ...site, ...own })[0], "--password", desk.air.password);
	}

	async function assertMembers(...expected: string[]): Promise<void> {
		const rows = (await balsa("member", "list")).out.matchAll(/^(\d) +(\d) +(\w+) +127\.\d+\.\d+\.1(\d):/gm);
		const members = Array.from(rows, ([, id, incarnation, role, chip]) => `${id}.${incarnation} ${role} on ${chip}`);
		assert.deepEqual(members, ["1.1 voter on 1", ...expected]);
	}

	async function setSpare(channel: string, ...chips: number[]): Promise<void> {
		const ports = chips.map((chip) => desk.cables[chip - 1].path);
		const { code, error } = await balsa("adopt", ...ports, "--spare-channel", channel);
		assert.equal(code, 0, error);
	}

	async function statusAfter(milliseconds: number, ...words: string[]): Promise<string> {
		desk.air.advance(milliseconds);
		return (await runCommand(["status", ...words, ...cluster, "--cluster", `1=${addressOf(1)}`])).out;
	}

	before(async () => {
		desk = await Desk.open(CHIPS);
		sockets = await bridge(desk.air);
		const load = compileFirmware("firmware/application/profile-a.js");
		const loadClient = compileFirmware("firmware/application/profile-client.js");
		for (const [at, { chip }] of desk.cables.entries()) {
			chip.start = (modules) => {
				if (at < CHIPS - 1) new (load(modules, {})["default"] as new () => object)();
				else sense(new (loadClient(modules, {})["default"] as new () => Cluster)());
			};
			chip.boot();
		}
		const { ports, secretFile } = desk.adoption;
		const [first] = await adopt({ ...desk.adoption, ports: ports.slice(0, 3) });
		const members = [1, 2, 3].map(addressOf).join();
		cluster = ["--cluster", members, "--cluster-id", first.cluster, "--secret-file", secretFile];
		assert.equal((await balsa("put", "pump/mode", "auto")).code, 0);
	});
	after(() => {
		desk.close();
		for (const socket of sockets) socket.close();
	});

	it("formats nothing for a wrong id, and leaves the board of another member alone", async () => {
		assert.match((await adoptOne(4, "--add", "2")).error, /ALREADY_A_MEMBER: .*--replace 2/);
		assert.match((await adoptOne(4, "--replace", "9")).error, /NO_SUCH_MEMBER: .*--add 9/);
		assert.match((await adoptOne(3, "--replace", "2")).error, /NOT_BLANK: .*node 3 /);
		assert.equal((await adoptOne(4, desk.cables[4].path, "--add", "4")).code, 2);
		assert.equal(desk.cables[3].chip.flash.operations, 0);
	});

	it("gives a client a key of its own, with which it writes; a second run after a reset gives another", async () => {
		const cable = desk.cables[CHIPS - 1];
		assert.match((await adoptOne(CHIPS, "--client", "cellar")).error, /which keys the board may write/);
		assert.match(
			(await adoptOne(4, "--client", "cellar", "--rights=read")).error,
			/NOT_A_CLIENT: .*manifest-client.json/,
		);
		assert.equal((await adoptOne(CHIPS, "--prefix", "sensors/")).code, 2);
		for (const prefix of ["sensors/", "sensors/c"]) {
			await balsa("delete", "sensors/cellar");
			cable.plug();
			const { error, out } = await adoptClient("--client cellar", { "sensors/": prefix });
			assert.match(out, /^# client 1 is the board /, error);
			assert.equal((await balsa("user", "list")).out, `cellar\tread,write\t${prefix}\n`);
			// A chip that sleeps takes its port with it.
			for (let look = 0; look < 3000 && existsSync(cable.path); look++) await sleep(10);
			assert.equal(existsSync(cable.path), false);
			assert.equal((await balsa("get", "sensors/cellar")).out, "1\n");
		}
		assert.ok(![...cable.chip.nvs.values()].join().includes(keyWord(readSecretFile(desk.adoption.secretFile))));
	});

	it("gives a client board the id of the sensor that it replaces, although a lower id is free", async () => {
		const cable = desk.cables[CHIPS - 1];
		const oldKey = `${desk.adoption.secretFile}.barn`;
		for (const words of [
			["add", "barn", oldKey],
			["remove", "cellar"],
		])
			assert.equal((await balsa("user", ...words)).code, 0);
		cable.plug();
		assert.match((await adoptOne(CHIPS, "--client", "barn", "--prefix=")).error, /USER_EXISTS: .* give --id 2/);
		assert.match((await adoptOne(CHIPS, "--client=attic", "--id=2", "--prefix=")).error, /USER_EXISTS: .* the id 2/);
		assert.equal((await adoptOne(CHIPS, "--id", "2")).code, 2);
		const { error, out } = await adoptClient("--id 2", { cellar: "barn" });
		assert.match(out, /^# client 2 is the board /, error);
		const listed = JSON.parse((await balsa("user", "list", "--json")).out);
		assert.deepEqual(listed, { id: 2, name: "barn", rights: "read,write", prefix: "sensors/" });
	});

	it("keeps the data if a lost key is replaced as docs/security.md says, and ends the old keys", async () => {
		const { ports, secretFile } = desk.adoption;
		const [lost, door, newDoor] = ["lost", "door", "new-door"].map((name) => `${secretFile}.${name}`);
		const readWith = (file: string, ...words: string[]) =>
			runCommand(["get", "pump/mode", ...cluster, "--secret-file", file, ...words]);
		assert.equal((await balsa("user", "add", "door", door)).code, 0);
		writeFileSync(lost, keyWord(readSecretFile(secretFile)));
		const digits = "5f".repeat(32);
		writeFileSync(secretFile, `${digits}\n`);
		for (const { chip } of desk.cables.slice(0, 3)) {
			chip.type(Buffer.from(`key ${digits}\nrestart\n`));
			desk.air.advance(3000);
		}
		const { error, out } = await runCommand(["adopt", ...ports.slice(0, 3), "--secret-file", secretFile]);
		assert.ok(out.includes(`export BALSA_CLUSTER_ID=${cluster[3]}\n`), error);
		for (const file of [lost, door]) assert.match((await readWith(file, "--timeout", "500")).error, /UNREACHABLE/);
		assert.equal((await balsa("user", "rotate", "door", newDoor)).code, 0);
		for (const file of [secretFile, newDoor]) assert.equal((await readWith(file)).out, "auto\n");
	});

	it("adds a board, which then has the keys; a second run prints the same", async () => {
		const { code, error, out } = await adoptOne(4, "--add", "4");
		assert.equal(code, 0, error);
		assert.ok(out.includes(`export BALSA_CLUSTER=${[1, 2, 3, 4].map((id) => `${id}=${addressOf(id)}`).join()}\n`), out);
		assert.equal((await adoptOne(4, "--add", "4")).out, out);
		await assertMembers("2.1 voter on 2", "3.1 voter on 3", "4.1 voter on 4");
		const read = ["get", "pump/mode", "--local", "--from", "4", "--not-before", "1"];
		assert.equal((await runCommand([...read, ...cluster, "--cluster", `4=${addressOf(4)}`])).out, "auto\n");
	});

	it("replaces a dead board, also if a run has ended after the board became a learner", async () => {
		desk.cables[1].unplug();
		const { chip } = desk.cables[4];
		// The board's commit is the only write that clears this setting.
		const { set } = chip.nvs;
		chip.nvs.set = (key, value) => set.call(chip.nvs, key, key === "adoption" && value === "" ? assert.fail() : value);
		assert.match((await adoptOne(5, "--replace", "2")).error, /BOARD_REFUSES/);
		await assertMembers("2.1 voter on 2", "2.2 learner on 5", "3.1 voter on 3", "4.1 voter on 4");
		chip.nvs.set = set;
		const { code, error } = await adoptOne(5, "--replace", "2");
		assert.equal(code, 0, error);
		await assertMembers("2.3 voter on 5", "3.1 voter on 3", "4.1 voter on 4");
	});

	it("takes a board back that has lost its journal, in its next incarnation", async () => {
		const { chip } = desk.cables[2];
		chip.flash.bytes.fill(0xff);
		chip.boot();
		const { code, error } = await adoptOne(3, "--replace", "3");
		assert.equal(code, 0, error);
		await assertMembers("2.3 voter on 5", "3.2 voter on 3", "4.1 voter on 4");
	});

	it("gives running and new boards the spare path, and balsa status says whether it works", async () => {
		assert.doesNotMatch(await statusAfter(0), /spare/i);
		await setSpare("6", 1, 5);
		assert.match(
			await statusAfter(5000),
			/works between members 1, 2, with meeting channel 6. It is off at member 3 and 4/,
		);
		const { chip } = desk.cables[2];
		chip.flash.bytes.fill(0xff);
		chip.boot();
		const { code, error } = await adoptOne(3, "--replace", "3", "--spare-channel", "6");
		assert.equal(code, 0, error);
		const [first] = JSON.parse(await statusAfter(5000, "--json"));
		assert.deepEqual([first.sparePath, first.problems], [{ channel: 6, reaches: [2, 3], misses: [4] }, []]);
		chip.radio.espNow.hasNoMemory = true;
		assert.match(await statusAfter(21_000), /NO_SPARE_PATH: member 1 does not reach member 3 /);
		assert.doesNotMatch(await statusAfter(0), /waits/);
		await setSpare("11", 3);
		assert.match(await statusAfter(5000), /NO_SPARE_PATH: .*different channels .*member 3: 11/);
		await setSpare("off", 1, 3, 5);
		assert.doesNotMatch(await statusAfter(5000), /spare/i);
	});

	it("does not blame the radio for a board that waits to replace a member", async () => {
		await setSpare("6", 1, 3, 5);
		const { chip } = desk.cables[2];
		chip.flash.bytes.fill(0xff);
		chip.boot();
		chip.type(
			Buffer.from(`join ${cluster[3]} 3.4\nkey ${keyWord(readSecretFile(desk.adoption.secretFile))}\nrestart\n`),
		);
		const text = await statusAfter(30_000);
		assert.match(text, /^NOT_A_MEMBER: the new node 3\.4 waits .* `balsa member replace 3 3`/m);
		assert.doesNotMatch(text, /NO_SPARE_PATH/);
		assert.match(text, /works between members 1, 2, with/);
	});
});
