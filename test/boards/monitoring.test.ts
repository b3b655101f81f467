/** Five boards get into trouble while a real Prometheus watches: each alert fires, and each metric changes. */
import assert from "node:assert/strict";
import { createSocket } from "node:dgram";
import { join } from "node:path";
import { PROFILE_M } from "../../core/limits.ts";
import { storeMemoryOf } from "../../host/build/board-firmware.ts";
import { SLOT_BYTES } from "../../host/build/toolchain/memory.ts";
import { pause, waitFor } from "../../host/emulator/expect.ts";
import { execute } from "../../host/emulator/machine-protocol.ts";
import type { Gateway } from "../../host/gateway/gateway.ts";
import { Boards } from "../../scripts/harness/boards/boards.ts";
import { balsa } from "../../scripts/harness/boards/command.ts";
import { openGateway } from "../../scripts/harness/boards/gateway.ts";
import { Watchers } from "../../scripts/harness/boards/watchers.ts";
import { Writers } from "../../scripts/harness/boards/writers.ts";
import { ALERTS, startPrometheus } from "./prometheus.ts";

const LIMIT_MS = 120_000;
/** Five equal boards cannot change these metrics in some minutes. The tests in test/host/gateway do. */
const ELSEWHERE = [
	"flash_life_seconds",
	"is_learner",
	"messages_not_believed_total",
	"quiet",
	"refusal_reason",
	"single_copy",
];
const MEMORY = storeMemoryOf("M");
const HEAP_BYTES = MEMORY.slots * SLOT_BYTES + MEMORY.chunkBytes;

describe("monitoring of five boards", () => {
	let boards: Boards;
	let gateway: Gateway;
	let prometheus: Awaited<ReturnType<typeof startPrometheus>>;
	/** The samples of the first page, by their series; and the metrics that have had no others yet. */
	const first = new Map<string, string>();
	const unchanged = new Set<string>();

	const type = (line: string) => balsa(boards, ...line.split(" "));
	const page = async () => (await fetch(`http://127.0.0.1:${gateway.metricsPort}/metrics`)).text();
	const samplesOf = (text: string) => text.matchAll(/^((balsa_\w+?)(?:_bucket)?(?:\{.*\})?) (\S+)$/gm);
	const look = async () => {
		for (const [, series, name, value] of samplesOf(await page()))
			if (value !== (first.get(series) ?? "0")) unchanged.delete(name);
	};
	const hasFired = (alert: string) =>
		prometheus.finds(`count_over_time(ALERTS{alertname="${alert}",alertstate="firing"}[1h])`);
	/** Repeats the cause until the alerts have fired and the metrics have changed. */
	async function provoke(names: string, cause: () => Promise<unknown> = () => pause(200)): Promise<void> {
		for (const name of names.split(" ")) {
			const hasHappened = async () => (ALERTS.includes(name) ? hasFired(name) : !unchanged.has(`balsa_${name}`));
			await waitFor(
				name,
				LIMIT_MS,
				async () => (await hasHappened()) || void (await Promise.all([cause(), look()])),
				Boolean,
			);
		}
	}

	before(async () => {
		boards = await Boards.start("monitoring");
		await boards.leader();
		gateway = await openGateway(boards);
		prometheus = await startPrometheus(boards.folder, gateway.metricsPort);
		await waitFor("a first scrape", LIMIT_MS, () => prometheus.finds("sum(balsa_ready) == 5"), Boolean);
		const text = await page();
		for (const [, series, , value] of samplesOf(text)) first.set(series, value);
		for (const [, name] of text.matchAll(/^# TYPE (balsa_(?!gateway)\w+)/gm)) unchanged.add(name);
		for (const name of ELSEWHERE) assert.ok(unchanged.delete(`balsa_${name}`), `${name} is not exported`);
	});
	after(async () => {
		await prometheus.stop();
		await gateway.close();
		await boards.remove();
	});

	it("has no alert while all is well", async () => assert.equal(await prometheus.finds("ALERTS"), false));

	it("has the size of the heap, which never changes", () => {
		// The engine keeps a few bytes of each pool for itself.
		const bytes = Number(first.get('balsa_heap_size_bytes{node="1"}'));
		assert.ok(bytes <= HEAP_BYTES && bytes > HEAP_BYTES - 100, `${bytes} bytes`);
		unchanged.delete("balsa_heap_size_bytes");
	});

	it("sees clients, and datagrams of strangers", async () => {
		const watchers = await Watchers.open(boards, 1, ["key"]);
		await type("lease grant 1");
		await provoke("watchers leases");
		await watchers.close();
		const socket = createSocket("udp4").unref();
		const { address, port } = boards.cluster.state().members[0];
		const writers = await Writers.open(boards, "few", 8);
		await provoke("BalsaForeignDatagrams BalsaFlashWear proposals_pending lease_expired_total", () => {
			for (let i = 0; i < 20; i++) socket.send("junk", port, address);
			return writers.write(200);
		});
		socket.close();
		await writers.remove();
		await assert.rejects(type("watch key --rev 1"), /COMPACTED/);
		await assert.rejects(type(`put key ${"x".repeat(600)}`), /VALUE_TOO_LARGE/);
		await type("drain 5");
		await provoke("draining slow_watchers_total proposals_failed_total");
	});

	it("sees leaders move, and a board restart", async () => {
		await provoke("BalsaLeaderMovesOften BalsaNodeRestartsOften", async () => {
			await type(`transfer ${((await boards.elected()).id % 2) + 1}`);
			await type("node kill 5");
			await type("node start 5");
			await pause(2000);
		});
	});

	it("sees a board reset, and the garbage of its console's lines", async () => {
		await execute(join(boards.cluster.state().folder, "5.machine"), "system_reset");
		await provoke("reset_reason");
		await provoke("js_collections_total js_collection_seconds_total heap_free_min_bytes", async () =>
			type(`transfer ${((await boards.elected()).id % 2) + 1}`),
		);
	});

	it("sees dead boards fall behind, and the majority go", async () => {
		for (const id of [4, 5]) await type(`node kill ${id}`);
		// After two snapshots, the leader's log no longer has what they missed.
		await (await Writers.open(boards, "many", 16)).write(2 * PROFILE_M.snapshotEvery + 450);
		await provoke("BalsaNodeDown BalsaNoReserve BalsaMemberBehind peer_lag_entries");
		await boards.client.get("key");
		await type(`node kill ${((await boards.elected()).id % 3) + 1}`);
		await boards.client.get("key", 3000);
		await provoke("BalsaNoLeader BalsaProblem has_leader problem read_index_failed_total");
	});

	it("sees them catch up, and exchange their addresses", async () => {
		for (const id of [1, 2, 3, 4, 5]) if (!boards.alive.includes(id)) await type(`node start ${id}`);
		await provoke("snapshots_installed_total");
		await type("net swap 4 5");
		await pause(1000);
		await provoke("address_moves_total datagrams_for_others_total");
	});

	it("has seen each metric change, and each alert fire", async () => {
		assert.deepEqual([...unchanged], []);
		await gateway.close();
		for (const alert of ALERTS) await waitFor(alert, LIMIT_MS, () => hasFired(alert), Boolean);
	});
});
