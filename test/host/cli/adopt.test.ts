/** `balsa adopt` with the real firmware on simulated chips, over pseudo-terminals. */
import assert from "node:assert/strict";
import { existsSync, rmSync, statSync } from "node:fs";
import { type Adoption, adopt } from "../../../host/cli/boards/adopt/adopt.ts";
import { makeSecretFile } from "../../../platform/node/files/secret-file.ts";
import { Desk } from "../../../scripts/harness/esp32/desk.ts";
import { setUp } from "../../../scripts/harness/esp32/set-up.ts";
import { describeXs } from "../../xs-tools.ts";
import { runCommand } from "./in-process.ts";

describeXs("balsa adopt", () => {
	let desk: Desk;
	beforeEach(async () => {
		desk = await Desk.open(3);
	});
	afterEach(() => desk.close());

	const run = (options: Partial<Adoption> = {}) => adopt({ ...desk.adoption, ...options });

	/** Expects a refusal for lack of time. On a busy machine an earlier step may lack it, so that gets more. */
	async function timesOut(pattern: RegExp, options: Partial<Adoption> = {}): Promise<void> {
		let message = "";
		for (let timeoutMs = 500; timeoutMs <= 32_000 && !pattern.test(message); timeoutMs *= 4)
			message = await run({ ...options, timeoutMs }).then(() => assert.fail("it was not refused"), String);
		assert.match(message, pattern);
	}

	it("makes a cluster and prints its settings; a second run prints the same", async () => {
		const { ports, secretFile } = desk.adoption;
		const words = ["adopt", ...ports, "--secret-file", secretFile];
		const first = await runCommand([...words, "--ssid", desk.air.ssid, "--password", desk.air.password, "--json"]);
		const { cluster } = JSON.parse(first.out);
		desk.assertAdopted(cluster);
		assert.equal(statSync(secretFile).mode & 0o777, 0o600);
		assert.deepEqual((await runCommand(words)).out.split("\n").slice(2, -1), [
			`# node 3 is the board 240ac4000003 at ${ports[2]}`,
			"export BALSA_CLUSTER=1=192.168.1.11:7000,2=192.168.1.12:7000,3=192.168.1.13:7000",
			`export BALSA_CLUSTER_ID=${cluster}`,
			`export BALSA_SECRET_FILE='${secretFile}'`,
		]);
	});

	it("writes nothing if a port is missing, a board is not blank, or the network is unusable", async () => {
		await assert.rejects(run({ ports: [...desk.adoption.ports, "/dev/null"] }), /NO_PORT: .*not a serial port/);
		await assert.rejects(run({ network: null }), /NO_NETWORK: .*--ssid/);
		await assert.rejects(run({ network: { ssid: "barn", password: "short" } }), /BOARD_REFUSES: .*8 to 63/);
		desk.cables[1].chip.flash.bytes.fill(0);
		await assert.rejects(run(), /NOT_BLANK: \S+USB1: DAMAGED/);
		for (const { chip } of desk.cables) assert.deepEqual([chip.nvs.size, chip.flash.operations], [0, 0]);
		assert.ok(!existsSync(desk.adoption.secretFile));
	});

	it("names a wrong password, and a network that keeps the boards apart", async () => {
		await timesOut(/NO_NETWORK: .*password/, { network: { ssid: desk.air.ssid, password: "a wrong one" } });
		desk.air.isolates = true;
		await timesOut(/NO_LEADER: .*guest network/);
	});

	it("names the target for the chip's own USB port if a board stays silent", async () => {
		// With another target, the console is on a UART, so nothing comes from that port.
		desk.cables[0].chip.onOutput = () => {};
		await timesOut(/NO_ANSWER: .*_cdc/);
	});

	it("commits the board that an earlier run did not reach", async () => {
		const [{ chip }, , last] = desk.cables;
		desk.onStep = () => {
			// The next write is the commit.
			if (last.chip.nvs.get("adoption") === "PREPARED") last.chip.writesLeft = 0;
		};
		await assert.rejects(run({ timeoutMs: 1500 }), /NO_(ANSWER|NETWORK)/);
		// On a busy machine, the time may be over before any commit.
		const committed = chip.nvs.get("adoption") === "" ? chip.nvs.get("identity")?.slice(0, 16) : undefined;
		desk.onStep = () => {};
		last.chip.writesLeft = Infinity;
		last.unplug();
		last.plug();
		const [{ cluster }] = await run();
		desk.assertAdopted(committed ?? cluster);
	});

	it("refuses another key, and never gives an erased member its old incarnation", async () => {
		await run();
		rmSync(desk.adoption.secretFile);
		makeSecretFile(desk.adoption.secretFile, 1);
		await assert.rejects(run(), /OTHER_KEY/);
		const { chip } = desk.cables[2];
		chip.flash.bytes.fill(0xff);
		chip.nvs.clear();
		chip.boot();
		await assert.rejects(run(), /NOT_A_MEMBER: \S+USB2:/);
	});

	it("ends with five boards that agree although bytes are damaged and boards are unplugged", async () => {
		const counts = (await Promise.all([1, 2, 3, 4, 5, 6].map(setUp))).flat();
		for (const fault of ["lost", "doubled", "changed", "late"])
			assert.ok(
				counts.some(([name, times]) => name === fault && times > 0),
				fault,
			);
	});
});
