/** Writes golden files with the code of this checkout: `node test/stored/make-night.ts COMMIT` (README.md). */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { NO_STATUS } from "../../application/alerts/post.ts";
import { CLOSE, PUT } from "../../core/command.ts";
import { readSecrets } from "../../core/journal/secret.ts";
import { HIGHEST_LEVEL } from "../../core/level.ts";
import { PROFILE_M } from "../../core/limits.ts";
import { OPENING_BYTES, writeOpening } from "../../core/opening.ts";
import { checkedLine } from "../../firmware/board/serial/checked-line.ts";
import { sealOrder } from "../../host/admin/wifi-orders.ts";
import type { Boards } from "../../host/exports/testing.ts";
import { hexOf } from "../../host/terminal/parse.ts";
import { askPage, tokensFor } from "../../host/testing/page.ts";
import { readSecretFile, writeSecretFile } from "../../platform/node/files/secret-file.ts";
import { ImageFlash } from "../../platform/node/member/image.ts";
import { BenchNode, formatted } from "../../sim/bench/node.ts";
import { Computer, serialPortOf } from "../site/computer.ts";
import { Dice } from "../site/dice.ts";
import { Golden } from "./golden.ts";
import { networksOf, SAFE_FUSE, startNight, stateAlone } from "./night.ts";
import { memoOf, putUrl, startOwner } from "./owner.ts";
import { keepBoards } from "./program.ts";
import { spareFrames, startSpare, WITH_SPARE_PATH } from "./spare-frames.ts";
import { eventsOf } from "./well.ts";

const golden = new Golden(`commit-${process.argv[2]}`);
const keep = (name: string, content: Uint8Array | string) => writeFileSync(golden.path(name), content, { flag: "wx" });

/** Runs the real command beside the boards. */
async function balsa(boards: Boards, ...words: string[]): Promise<void> {
	const { cluster, members } = boards.all[0].chip.config;
	const computer = new Computer(boards.network, new Dice(boards.nowMs, "computer"));
	Object.assign(computer.environment, {
		BALSA_CLUSTER: members.replace(/,|$/g, ":7000$&"),
		BALSA_CLUSTER_ID: cluster,
		BALSA_WIFI_PASSWORD: boards.network.password,
	});
	const call = computer.start(words);
	await boards.until(() => call.exitCode !== undefined, 120_000);
	assert.equal(call.exitCode, 0, call.errors);
}

async function keepNight(): Promise<void> {
	const { boards, posts, site } = await startNight();
	const board = site.board(2);
	const put = (key: string, value: string) => site.run(2, ({ cluster }) => cluster.put(key, value));
	const [secret] = readSecrets(board.chip.flash);
	await putUrl(site, "problems");
	for (const each of boards.all) each.powerOn();
	await boards.advance(20_000);

	// The boards seal the URL again when they switch to the new key.
	const folder = mkdtempSync(join(tmpdir(), "balsa-golden-"));
	const [first, second] = ["first.key", "second.key"].map((name) => join(folder, name));
	writeSecretFile(first, secret);
	await balsa(boards, "secret", "rotate", second, "--secret-file", first);
	await balsa(boards, "secret", "retire", "--secret-file", second);
	const next = readSecretFile(second);
	rmSync(folder, { recursive: true });
	const tokens = await tokensFor(boards, board);
	const look = async () => JSON.parse((await askPage(boards, board, "GET /state", { token: tokens[0] })).text);

	// The router's outage is one event of all boards.
	boards.setWifi(false);
	await boards.advance(400_000);
	boards.setWifi(true);
	await boards.advance(180_000);

	// The meter's fault ends without a reading, so its event has no text.
	const metered = { ...SAFE_FUSE, tolerance: 1, onAmount() {} };
	const load = await site.run(3, ({ cluster, fairShare }) => fairShare(cluster, "fuse", metered));
	await boards.advance(120_000);
	await site.run(3, () => load.close());
	await boards.advance(120_000);

	const order = hexOf(sealOrder(next, boards.network.name, "the router's next password"));
	for (const { chip } of boards.all) chip.type(Buffer.from(`${checkedLine(["2", "", "offer", order])}\r`));

	// Begins, a reminder and ends all count against the limit of posts.
	await put("alarm/pit", "full");
	await boards.until(() => posts.some(({ reminder }) => reminder), 240_000);
	for (let at = 0; at < 14; at++) {
		await put(`alarm/door ${at}`, "open");
		await boards.advance(5000);
		await site.run(2, ({ cluster }) => cluster.delete(`alarm/door ${at}`));
	}
	await boards.advance(120_000);
	const [state, events] = [await look(), eventsOf(board)];
	keepBoards(golden, "night", site);

	// The power fails while a post has no answer.
	for (const { chip } of boards.all) chip.server.answer = () => NO_STATUS;
	await put("alarm/cellar", "wet");
	await boards.until(() => boards.all.some((each) => memoOf(each).unanswered), 3_600_000);
	keepBoards(golden, "unanswered", site);

	// Two changes by an automation have each caused a try in vain. Then a person changes the control on the page.
	for (const { chip } of boards.all) chip.server.answer = () => 200;
	const crashes = () => boards.all.every(({ chip }) => chip.nvs.get("crashRevision"));
	const write = (value: string) => boards.wait(board.cluster.put("speed", value));
	await write("0");
	for (const retries of ["1", "2"]) {
		await boards.until(() => crashes() && board.cluster.isReady, 120_000);
		await boards.advance(10_000);
		for (const value of ["1", "0"]) await write(value).then(() => boards.advance(200));
		await boards.until(() => boards.all.every(({ chip }) => chip.nvs.get("retries") === retries), 120_000);
		await boards.advance(15_000);
	}
	assert.ok(crashes());
	keepBoards(golden, "left-out", site);
	await boards.usePage(board, { speed: "3" });
	await boards.advance(500);
	keepBoards(golden, "changed", site);

	await boards.advance(60_000);
	// A board without a majority admits only a token that it has checked since its boot.
	await look();
	const networks = networksOf(board);
	const alone = await stateAlone(boards, tokens[0]);
	const { probe } = await spareFrames(await startSpare(WITH_SPARE_PATH));
	keep(
		"night.json",
		`${JSON.stringify({ tokens, state, stateAlone: alone, posts, events, networks, probe }, null, "\t")}\n`,
	);
}

/** Board 3 keeps its power while `balsa adopt` replaces it. */
async function keepReplaced(): Promise<void> {
	const { boards, site } = await startOwner({ ...WITH_SPARE_PATH, key: false });
	await site.run(3, ({ cluster, fairShare }) => fairShare(cluster, "fuse", { ...SAFE_FUSE, onAmount() {} }));
	const successor = boards.addBlank(40);
	successor.powerOn();
	await balsa(boards, "adopt", serialPortOf(successor), "--ssid", boards.network.name, "--replace", "3");
	assert.equal(site.board(3).chip.nvs.get("replaced"), "1");
	keepBoards(golden, "replaced", site);
}

/** The log ends with a late copy of a write, whose client has registered and closed its session since. */
function keepLateCopy(): void {
	const flash = formatted(new ImageFlash(), PROFILE_M, { level: HIGHEST_LEVEL });
	const node = new BenchNode(flash, PROFILE_M);
	const put = (value: string, since: number) => {
		node.openSession(1);
		node.useSession(since, node.command.sequence);
		node.propose(PUT, Buffer.from("door"), Buffer.from(value));
		node.settle();
	};
	node.start().lead();
	put("shut", node.member.raft.appliedIndex);
	const offer = node.member.raft.appliedIndex;
	// An opening without a command is a registration.
	const opening = new Uint8Array(OPENING_BYTES);
	writeOpening(opening, 2, 1);
	node.replica.propose(opening, 0, OPENING_BYTES);
	node.useSession(offer, node.command.sequence);
	node.propose(CLOSE);
	put("open", offer);
	assert.deepEqual([node.member.raft.appliedIndex, node.member.store.revision], [offer + 3, 1]);
	keep("late-copy.flash.gz", gzipSync(flash.bytes, { level: 9 }));
}

keepLateCopy();
await keepReplaced();
await keepNight();
