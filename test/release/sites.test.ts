/** Boards with the real firmware of the last release share a site with today's. The site's promises are checked meanwhile. */
import assert from "node:assert/strict";
import { cpSync, mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SENDERS } from "../../application/alerts/records.ts";
import { LOOK_MS } from "../../application/runtime/runtime.ts";
import { ROOT } from "../../host/paths.ts";
import { scriptedNight } from "../site/aims.ts";
import type { Operator } from "../site/operator.ts";
import { drawLife } from "../site/plan.ts";
import { runSite } from "../site/run.ts";
import { LAST_RELEASE } from "../stored/releases.ts";
import { checkOut, inHistory } from "./builds.ts";

async function updateAndReturn({ stage, world }: Operator): Promise<void> {
	const { boards } = stage;
	const { browser, health, phone, sensors } = world;
	const [smoke, room] = sensors;
	const postsOf = (wanted: string) =>
		phone.messages.filter(({ subject }) => subject === wanted).map((one) => (one.reminder ? "reminder" : one.state));
	const hear = (subject: string, last: string) => boards.until(() => postsOf(subject).at(-1) === last, 360_000);
	const install = async (sources: string | undefined) => {
		for (const board of boards.all.filter((one) => one.sources !== sources)) {
			stage.record(`board ${board.id} restarts with ${sources ? "the old" : "today's"} firmware`);
			board.sources = sources;
			board.powerOn();
			await stage.pass(8000);
		}
	};

	/** After a restart, the smoke detector says nothing for so long. */
	const warmUp = () => stage.pass(world.plan.alarms?.site?.warmUpMs ?? 0);

	// A board waits only for the senders that it has read from the store, so a new site may post an alarm twice.
	await boards.until(() =>
		boards.all.every(({ cluster }) => cluster.get(SENDERS)?.split(" ").length === boards.all.length),
	);
	await stage.pass(2 * LOOK_MS);
	room.isBad = true;
	await hear("room0", "begun");
	await stage.pass(22_000);
	browser.taps.add("Seen");
	await boards.until(() => room.current?.seenMs.size !== 0);

	// Today's firmware cannot deliver this alarm, which is over when the old firmware takes its place.
	await install(undefined);
	await warmUp();
	phone.faults.add("times out");
	smoke.isBad = true;
	await stage.pass(25_000);
	smoke.isBad = false;
	await install(checkOut(LAST_RELEASE.commit));
	phone.faults.clear();
	await hear("smoke", "ended");

	// The old firmware cannot deliver this one.
	await warmUp();
	phone.faults.add("refuses");
	smoke.isBad = true;
	await stage.pass(10_000);
	await install(undefined);
	phone.faults.clear();
	await hear("smoke", "begun");

	await hear("smoke", "reminder");
	assert.ok(health.isWhole && browser.problems?.includes("room0"));
	assert.deepEqual(postsOf("room0"), ["begun"]);

	room.isBad = false;
	await hear("room0", "ended");
	await stage.pass(20_000);
	room.isBad = true;
	await hear("room0", "reminder");
	assert.deepEqual(postsOf("room0"), ["begun", "ended", "begun", "reminder"]);
	assert.deepEqual(
		world.listedAlarms.map(({ subject }) => subject).filter((subject) => subject === "room0"),
		["room0", "room0"],
	);
}

/** Writes today's firmware with one level less, because the previous release may speak all of today's. */
function writeOlderFirmware(root: string): void {
	for (const name of ["application", "core", "firmware", "platform"])
		cpSync(join(ROOT, name), join(root, name), { recursive: true });
	const path = join(root, "core/level.ts");
	writeFileSync(path, readFileSync(path, "utf8").replace(/(?<=(BASE|HIGHEST)_LEVEL = )\d+/g, "$& - 1"));
}

async function adoptMixed(operator: Operator): Promise<void> {
	const { all } = operator.stage.boards;
	using older = mkdtempDisposableSync(join(tmpdir(), "balsa-older-"));
	writeOlderFirmware(older.path);
	for (const board of all) operator.renew(board);
	all[1].sources = older.path;
	all[1].powerOn();
	await assert.rejects(operator.adopt(all), /OLDER_FIRMWARE: \/simulated\/tty2: /);
	all[1].sources = undefined;
	all[1].powerOn();
	await operator.adopt(all);
}

describe("a site with boards of the last release", function () {
	this.timeout(600_000);

	inHistory([LAST_RELEASE], () => {
		for (const old of [[1], [2, 3]])
			it(`loses no alarm in an update and a return during a seen alarm, from the old boards ${old}`, async () => {
				const site = { old, remindMinutes: 1 };
				const { failure } = await runSite(scriptedNight({}, site), { script: updateAndReturn });
				assert.ok(!failure, failure?.report);
			});

		it('posts no "All is well" after a power cut, while a new leader lacks the report of an alarm', async () => {
			const { failure } = await runSite(drawLife(920000004));
			assert.ok(!failure, failure?.report);
		});

		it("is refused by `balsa adopt` if those have fewer levels, until all boards are flashed alike", async () => {
			const site = scriptedNight({}, { hasKey: true });
			const { failure } = await runSite(site, { script: adoptMixed, onlyMeasures: true });
			assert.ok(!failure, failure?.report);
		});
	});
});
