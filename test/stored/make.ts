/** Writes golden files with the code of this checkout: `node test/stored/make.ts NEW_FOLDER` (README.md). */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { noteElsewhere } from "../../host/emulator/project.ts";
import { tokensIn } from "../../host/page/server/share.ts";
import { Bench } from "../firmware/board/bench.ts";
import { runCommand } from "../host/cli/in-process.ts";
import { CLUSTER_ID, derivations, LoneMember, PEERS, settingsByState } from "./samples.ts";

const [folder] = process.argv.slice(2);
const path = (name: string) => join(folder, name);
const data = mkdtempSync(join(tmpdir(), "balsa-golden-"));

function keep(name: string, content: Uint8Array | object): void {
	const bytes = content instanceof Uint8Array ? content : `${JSON.stringify(content, null, "\t")}\n`;
	writeFileSync(path(name), name.endsWith(".gz") ? gzipSync(bytes, { level: 9 }) : bytes, { flag: "wx" });
}

/** Gives a cluster users, leases, a snapshot, each kind of command behind it, and another key. */
async function live(lone: LoneMember): Promise<void> {
	let key = path("first.key");
	const balsa = async (...words: string[]) => {
		const { code, error, out } = await lone.balsa(key, ...words);
		assert.equal(code, 0, error);
		return out.trim();
	};
	const keepMember = async (name: string) => {
		const latest = await lone.content(key);
		keep(`${name}.json.gz`, { latest, earlier: await lone.content(key, 10) });
		keep(`${name}.flash.gz`, readFileSync(join(data, "1.flash")));
	};
	await balsa("user", "add", "door", path("door-first.key"), "--rights", "read,write", "--prefix", "door/");
	await balsa("user", "add", "meter", path("meter-first.key"));
	const leases = [await balsa("lease", "grant", "7200"), await balsa("lease", "grant", "7201")];
	for (let at = 0; at < 12; at++) await balsa("put", `room/${at % 9}`, `${at} °C`, "--lease", leases[at % 2]);
	await balsa("put", "door/1", "open");
	await balsa("put", "empty", "");
	await balsa("put", "--hex", "ff00fe", "000a80ff");
	await balsa("put", "long", "long ".repeat(100));
	await balsa("delete", "room/8");
	const { snapshots } = lone.member.running;
	const { taken } = snapshots;
	snapshots.take();
	while (snapshots.taken === taken) await balsa("put", "count", "before the snapshot");

	await balsa("put", "room/0", "behind it", "--lease", await balsa("lease", "grant", "7202"));
	await balsa("cas", "colour", "0", "blue");
	writeFileSync(join(data, "txn"), 'value("colour") = "blue"\n\nput colour green\ndel room/2 room/5\n\nput lost 1\n');
	await balsa("txn", join(data, "txn"));
	await balsa("delete", "--prefix", "coun");
	await balsa("lease", "revoke", leases[1]);
	await balsa("compact", "5");
	await balsa("secret", "rotate", path("second.key"));
	await keepMember("rotating");

	key = path("second.key");
	await balsa("secret", "retire");
	await balsa("user", "rotate", "door", path("door-second.key"));
	await balsa("user", "add", "keeper", path("keeper-second.key"), "--rights", "admin");
	await balsa("backup", path("rotated.balsa"));
	await keepMember("rotated");
}

mkdirSync(folder);
// As `openssl rand -hex 32` writes it: without an id.
writeFileSync(path("first.key"), `${randomBytes(32).toString("hex")}\n`);
const identity = ["--id", "1", "--peers", PEERS, "--cluster-id", CLUSTER_ID];
assert.equal((await runCommand(["format", ...identity, "--data", data, "--secret-file", path("first.key")])).code, 0);
await LoneMember.run(data, live);
rmSync(data, { recursive: true });

tokensIn(path("links.json"));
noteElsewhere({ folder: path("cluster"), profile: "A" }, "/srv/boards");
keep("derivations.json", derivations());
keep("esp32-states.json", settingsByState());
const [chip] = new Bench(1).form().chips;
keep("esp32-settings.json", Object.fromEntries([...chip.nvs].filter(([, value]) => value !== "")));
keep("esp32.flash.gz", chip.flash.bytes);
