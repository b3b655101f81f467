/** This version reads what released commits stored (README.md). */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { mock } from "node:test";
import { readSecrets } from "../../core/journal/secret.ts";
import { BASE_LEVEL } from "../../core/level.ts";
import { RECOVERY_STEP } from "../../core/replica/recover.ts";
import { parseKey } from "../../firmware/board/key.ts";
import { ADMITTED, PREPARED, PREPARING, Settings } from "../../firmware/board/settings.ts";
import { readBackup } from "../../host/admin/backup/file.ts";
import { readSecretFile } from "../../platform/node/files/secret-file.ts";
import { ImageFlash } from "../../platform/node/member/image.ts";
import { KEY } from "../firmware/board/bench.ts";
import { runCommand } from "../host/cli/in-process.ts";
import { useQuickTime } from "../quick-time.ts";
import { Golden, Scratch } from "./golden.ts";
import { BOUND, type Content, derivations, LoneMember, MAC, PEERS, RECOVERY, storeOf, type Texts } from "./samples.ts";

interface Recorded {
	readonly latest: Content;
	/** At revision 10, which is older than the snapshot. */
	readonly earlier: Content;
}

for (const golden of Golden.all())
	describe(`what ${golden.name} stored`, () => {
		useQuickTime();
		const scratch = new Scratch();
		const key = (name: string) => golden.path(`${name}.key`);
		const serve = (name: string, work: (lone: LoneMember) => Promise<void>) => {
			scratch.write("1.flash", golden.bytes(`${name}.flash.gz`));
			return LoneMember.run(scratch.folder, work);
		};
		/** @returns what the command prints, or the name of its error */
		const said = async (lone: LoneMember, name: string, ...words: string[]) => {
			const { code, error, out } = await lone.balsa(key(name), ...words);
			return code === 0 ? out : /[A-Z_]{2,}/.exec(error)?.[0];
		};

		it("serves every key, revision and lease during a rotation, to both keys", () =>
			serve("rotating", async (lone) => {
				const { earlier, latest } = golden.json<Recorded>("rotating.json.gz");
				assert.deepEqual(await lone.content(key("first")), latest);
				assert.deepEqual(await lone.content(key("second")), latest);
				assert.deepEqual(await lone.content(key("second"), 10), earlier);
				assert.equal(await said(lone, "door-first", "get", "door/1"), "open\n");
				assert.equal(await said(lone, "meter-first", "get", "colour"), "green\n");
				assert.equal(await said(lone, "meter-first", "put", "colour", "red"), "FORBIDDEN");
			}));

		it("serves them after the rotation, and gives each user its rights", () =>
			serve("rotated", async (lone) => {
				const { earlier, latest } = golden.json<Recorded>("rotated.json.gz");
				assert.deepEqual(await lone.content(key("second")), latest);
				assert.deepEqual(await lone.content(key("keeper-second"), 10), earlier);
				const users = "door\tread,write\tdoor/\nmeter\tread\t\nkeeper\tadmin\t\n";
				assert.equal(await said(lone, "keeper-second", "user", "list"), users);
				assert.equal(await said(lone, "door-second", "put", "door/2", "shut"), `revision ${latest.revision + 1}\n`);
				assert.equal(await said(lone, "door-second", "get", "colour"), "FORBIDDEN");
				assert.equal(await said(lone, "door-second", "compact", "11"), "FORBIDDEN");
			}));

		it("has the keys of its key files on flash, and no retired one", () => {
			const [first, second] = [readSecretFile(key("first")), readSecretFile(key("second"))];
			const live = (name: string) => readSecrets(new ImageFlash(golden.bytes(`${name}.flash.gz`)));
			assert.deepEqual([live("rotating"), live("rotated")], [[second, first], [second]]);
			const typed = ["first.key", "second.key"].map((name) => parseKey(golden.bytes(name).toString().trim()));
			assert.deepEqual(typed, [first, second]);
		});

		for (const name of ["rotated.balsa", "raised.balsa"].filter((each) => existsSync(golden.path(each))))
			it(`restores every key, revision and lease of the backup ${name}, at the base level or above`, async () => {
				const words = ["restore", golden.path(name), "--peers", PEERS, "--data", scratch.folder];
				// On a later day, the values with a lease would have expired.
				const takenMs = Date.parse(readBackup(golden.bytes(name), name).taken);
				const clock = mock.method(Date, "now", () => takenMs);
				const { code, error } = await runCommand([...words, "--secret-file", key("second")]).finally(() =>
					clock.mock.restore(),
				);
				assert.equal(code, 0, error);
				const { latest } = golden.json<Recorded>("rotated.json.gz");
				const [, level = 1] = /"level":(\d+)/.exec(`${golden.bytes(name)}`) ?? [];
				assert.equal(readBackup(golden.bytes(name), name).configuration.level, Number(level));
				await LoneMember.run(scratch.folder, async (lone) => {
					const restored = await lone.content(key("second"));
					assert.ok(restored.revision >= latest.revision + RECOVERY_STEP);
					assert.deepEqual({ ...restored, revision: latest.revision }, latest);
					assert.equal(lone.member.running.raft.configuration.level, Math.max(Number(level), BASE_LEVEL));
				});
			});

		it("derives the same keys", () => assert.deepEqual(derivations(), golden.json("derivations.json")));

		it("boots an ESP32, which joins its network and leads", () => {
			const bench = golden.board();
			const [chip] = bench.chips;
			assert.match(bench.type(chip, "show"), /network +barn, .*address 192\.168\.1\.11.*running: 1\.1, boot 2/s);
			assert.deepEqual(bench.roles(), ["this leader"]);
			assert.deepEqual(readSecrets(chip.flash), [parseKey(KEY)]);
		});

		if (existsSync(golden.path("waiting.flash.gz")))
			it("starts the member of an ESP32 that waits for its key only with one", () => {
				const bench = golden.board(golden.json("waiting-settings.json"), golden.bytes("waiting.flash.gz"));
				assert.deepEqual(bench.roles(), ["no node"]);
				bench.type(bench.chips[0], `key ${KEY}\rrestart`, 10_000);
				assert.deepEqual(bench.roles(), ["this leader"]);
			});

		it("reads each setting of an ESP32", () => {
			const states = golden.json<{ [state: string]: Texts }>("esp32-states.json");
			const of = (state: string) => new Settings(storeOf(states[state]));
			const { fixedAddress, password, port, ssid, syslog } = of("member");
			assert.deepEqual(
				[ssid, password, fixedAddress, port, syslog],
				["barn", "correct horse", "192.168.1.11 255.255.255.0 192.168.1.1", 7171, "192.168.1.2:1514"],
			);
			const admissions = ["member", "preparing", "prepared"].map((state) => of(state).admit(BOUND, MAC));
			assert.deepEqual(admissions, [ADMITTED, PREPARING, PREPARED]);
			assert.deepEqual(of("recovering").recovery, RECOVERY);
		});
	});
