/** What an operator does to a running site, by the steps of the manual. Each procedure names its page. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import type { Board } from "../../host/testing/board.ts";
import { FAULTS, victims } from "./faults.ts";
import { countUnproven } from "./fitness.ts";
import type { Operator } from "./operator.ts";
import type { ProcedureName } from "./plan.ts";
import { OLD_BOARD } from "./world.ts";

/** @param boards all of them, most often beginning with those whose loss hurts most */
type Procedure = (operator: Operator, boards: readonly Board[]) => Promise<void>;

const WITNESS = 9;
const NO_MEMBER = /NO_SUCH_MEMBER/;

function addressesOf(boards: readonly Board[]): string {
	return boards.map(({ chip, id }) => `${id}=${chip.address}:7000`).join();
}

/** A board on the operator's desk does not count as working. */
async function onDesk({ world }: Operator, boards: readonly Board[], work: () => Promise<unknown>): Promise<void> {
	for (const { id } of boards) world.health.sick.add(id);
	await work();
	for (const { id } of boards) world.health.sick.delete(id);
}

export async function remove(operator: Operator, board: Board): Promise<void> {
	const { network } = operator.stage.boards;
	network.members = network.members.filter((other) => other !== board);
	await operator.balsa(["member", "remove", board.id], NO_MEMBER);
	operator.world.loseBoard(board.id);
}

/** docs/esp32.md#add-or-replace-one-board */
async function add(operator: Operator, board: Board, name = `${board.id}`): Promise<void> {
	const { all, network } = operator.stage.boards;
	operator.renew(board);
	network.members = all.filter((one) => one === board || network.members.includes(one));
	await onDesk(operator, [board], () => operator.adopt([board], "--add", name));
}

/** docs/esp32.md#make-a-cluster-with-one-command. The last board may join later. */
export async function adoption(operator: Operator): Promise<void> {
	const { all, network } = operator.stage.boards;
	const { spareChannel } = operator.world.plan;
	const first = (network.members = all.slice(0, all.length - operator.dice.below(2)));
	for (const board of all) operator.renew(board);
	await onDesk(operator, first, () =>
		operator.adopt(first, ...(spareChannel ? ["--spare-channel", spareChannel] : [])),
	);
	for (const board of all.slice(first.length)) await add(operator, board);
	operator.world.procedures.push("adoption");
}

const removalAndAddition: Procedure = async (operator, [board]) => {
	const incarnation = Number(board.member?.journal.incarnation) + 1;
	await remove(operator, board);
	await add(operator, board, `${board.id}.${incarnation}`);
};

const replacement: Procedure = async (operator, boards) => {
	const [board] = boards;
	// An eighth member does not fit.
	if (boards.length === 7) return removalAndAddition(operator, boards);
	operator.renew(board);
	await onDesk(operator, [board], () => operator.adopt([board], "--replace", board.id));
};

/** The sensors and the pump are wired to the new board. The old one keeps its power, and a load on its charger. */
const liveReplacement: Procedure = async (operator, boards) => {
	const { dice, stage, world } = operator;
	// Two boards with one id matter most where only that id has a sensor.
	const [smoke] = world.sensors;
	const board =
		dice.maybe(
			700,
			boards.find(({ id }) => id === smoke?.board),
		) ?? boards[0];
	const old = stage.boards.addBlank(OLD_BOARD);
	// The rewiring restarts it, and `old` carries that boot on.
	board.powerOn();
	old.sources = board.sources;
	old.chip.flash.bytes.set(board.chip.flash.bytes);
	Object.assign(old.chip, { host: board.chip.radio.host, mac: board.chip.mac, nvs: new Map(board.chip.nvs) });
	old.chip.server.answer = board.chip.server.answer;
	operator.renew(board);
	old.powerOn();
	// A board that is cut off cannot learn of its successor.
	operator.isUnlucky = false;
	await onDesk(operator, [board], async () => {
		await stage.boards.until(() => old.isOn && old.cluster.isReady);
		if (dice.chance(300)) await operator.balsa(["transfer", board.id]);
		await operator.adopt([board], "--replace", board.id);
	});
	await stage.pass(15_000);
	world.replaced = { board: old, id: board.id };
	if (smoke) smoke.isBad = true;
	await stage.pass(20_000);
	// Its address must not be given out twice.
	old.disconnect(OLD_BOARD);
	if (dice.chance(500)) old.powerOn();
};

/** docs/security.md#another-key */
const newKey: Procedure = async (operator, boards) => {
	const file = operator.path(`${operator.world.nowMs}.key`);
	operator.world.browser.close();
	await operator.balsa(["secret", "rotate", file]);
	operator.computer.environment["BALSA_SECRET_FILE"] = file;
	if (operator.dice.chance(500)) await replacement(operator, boards);
	// This command needs all members, and a fault may just have restarted one.
	await operator.awaitNetwork(boards);
	await operator.balsa(["secret", "retire"]);
	await operator.shareLink();
};

/** docs/operate.md */
const witness: Procedure = async (operator) => {
	const { computer, dice, stage, world } = operator;
	const { BALSA_CLUSTER_ID: cluster, BALSA_SECRET_FILE: key } = computer.environment;
	const own = ["--id", `${WITNESS}`, "--data", operator.path("witness")];
	const address = `${computer.address}:7000`;
	const settings = ["--profile", "A", "--cluster-id", cluster, ...(key ? [] : ["--no-key"])];
	await operator.balsa(["format", "--join", "--witness", ...own, ...settings]);
	const server = computer.start(["serve", ...own, "--peers", `${WITNESS}=${address}`]);
	world.health.hasWitness = true;
	await operator.balsa(["member", "add", WITNESS, "--address", address], /ALREADY_A_MEMBER/);
	await FAULTS[dice.pick("takeover", "blackout", "late boot")](stage, dice, world);
	await victims(stage, dice, world);
	await operator.balsa(["member", "remove", WITNESS], NO_MEMBER);
	world.health.hasWitness = false;
	computer.signals.emit("SIGINT");
	await stage.boards.until(() => server.exitCode !== undefined);
	assert.equal(server.exitCode, 0, server.errors);
};

/** Switches off what is left of the old cluster, and lets `make` begin a new one with these boards. */
async function newCluster(
	operator: Operator,
	boards: readonly Board[],
	make: () => Promise<string>,
	copiedMs = operator.world.nowMs,
): Promise<void> {
	const { computer, isUnlucky, stage, world } = operator;
	const { network } = stage.boards;
	stage.record("the cluster is lost");
	for (const board of network.boards) board.cutPower();
	world.loseData(copiedMs);
	// The end of a fault would give the old boards their power back.
	operator.isUnlucky = false;
	await onDesk(operator, stage.boards.all, async () => {
		const [cluster] = (await make()).match(/(?<=cluster )[0-9a-f]{16}/) ?? [];
		await operator.awaitNetwork(boards);
		Object.assign(computer.environment, { BALSA_CLUSTER: addressesOf(boards), BALSA_CLUSTER_ID: cluster });
		network.members = boards;
		await stage.boards.until(() => boards.every((board) => board.cluster.isReady));
	});
	const others = stage.boards.all.filter((board) => !boards.includes(board));
	for (const board of others) operator.renew(board);
	operator.isUnlucky = isUnlucky;
	for (const board of others) await add(operator, board);
	await operator.shareLink();
}

/** docs/recovery.md#restore-a-backup-to-esp32-boards */
const restore: Procedure = async (operator) => {
	const { dice, stage } = operator;
	const { all, network } = stage.boards;
	const backup = operator.path("cluster.balsa");
	const copiedMs = operator.world.nowMs;
	await operator.balsa(["backup", backup]);
	await stage.pass(dice.below(40_000));
	const areNew = dice.chance(500);
	await newCluster(
		operator,
		all,
		async () => {
			if (areNew) {
				for (const board of all) operator.renew(board);
				await operator.type(all, `wifi "${network.name}" "${network.password}"`);
				await operator.awaitNetwork(all);
			}
			const peers = all.map(({ chip, id }) => `${id}=${network.subnet}.${chip.radio.host}:7000`).join();
			const said = await operator.balsa(["restore", backup, "--data", operator.path("new"), "--peers", peers]);
			for (const board of all) await operator.writeJournal(board, `new/${board.id}.flash`);
			return said;
		},
		copiedMs,
	);
};

/** docs/recovery.md#with-a-computer */
const recovery: Procedure = (operator, [survivor]) =>
	newCluster(operator, [survivor], async () => {
		const file = operator.path("survivor.flash");
		writeFileSync(file, survivor.chip.flash.bytes);
		const { BALSA_CLUSTER_ID: old } = operator.computer.environment;
		const said = await operator.balsa(["recover", file, "--force", "--cluster-id", old]);
		await operator.writeJournal(survivor, "survivor.flash");
		return said.slice(said.indexOf("new cluster"));
	});

/** docs/recovery.md#on-the-console */
const consoleRecovery: Procedure = (operator, [survivor]) =>
	newCluster(operator, [survivor], async () => {
		const { computer, stage } = operator;
		survivor.powerOn();
		await operator.awaitNetwork([survivor]);
		await stage.pass(6000);
		const { boots } = survivor;
		await operator.type([survivor], `recover force ${computer.environment["BALSA_CLUSTER_ID"]}`);
		await stage.boards.until(() => survivor.boots > boots && survivor.member);
		return [...survivor.lines].reverse().join("\n");
	});

const PROCEDURES: Readonly<Record<ProcedureName, Procedure>> = {
	replacement,
	"live replacement": liveReplacement,
	"removal and addition": removalAndAddition,
	"new key": newKey,
	witness,
	restore,
	recovery,
	"recovery on the console": consoleRecovery,
	/** docs/operate.md */
	async removal(operator, [board]) {
		operator.isUnlucky = false;
		if (operator.dice.chance(300)) board.cutPower();
		await remove(operator, board);
	},
	/** docs/operate.md#a-flash-is-worn */
	async drain(operator, [board]) {
		const { isUnlucky, world } = operator;
		const hasStandby = !isUnlucky && !world.plan.isRestless && countUnproven(world) === 0;
		await operator.balsa(["drain", board.id]);
		assert.ok(!(hasStandby && board.jobs.has("pump")), `the drained board ${board.id} keeps the pump`);
		await operator.stage.pass(operator.dice.below(10_000));
		await operator.balsa(["drain", board.id, "--end"]);
	},
	/** docs/update.md. The new firmware comes with a restart, and not over the air. */
	async update({ dice, sources, stage, world }, boards) {
		for (const board of boards.filter((one) => one.sources !== sources)) {
			stage.record(`board ${board.id} restarts with the new firmware`);
			board.sources = sources;
			board.powerOn();
			await victims(stage, dice, world);
		}
	},
};

/** Waits until the site works, and then carries a procedure out. */
export async function operate(operator: Operator, name: ProcedureName): Promise<void> {
	const { dice, stage, world } = operator;
	world.isOperated = true;
	world.undo();
	stage.repair();
	await stage.pass(300_000, () => world.browser.accepted === world.browser.wish || world.plan.freeKeys !== undefined);
	const boards = await victims(stage, dice, world);
	operator.isUnlucky = dice.chance(500);
	await PROCEDURES[name](operator, boards);
	for (const { chip, id } of world.plan.spareChannel ? stage.boards.network.members : [])
		assert.equal(chip.nvs.get("spare"), `${world.plan.spareChannel}`, `board ${id} has lost its spare path`);
	world.isOperated = false;
	world.procedures.push(name);
}
