/** Provokes the metrics that five equal boards cannot change; test/boards/monitoring.test.ts has the others. */
import assert from "node:assert/strict";
import { createSocket } from "node:dgram";
import { mock } from "node:test";
import { DATAGRAM_BYTES } from "../../../core/limits.ts";
import { COLUMNS_MAX, VOTE_RESPONSE } from "../../../core/raft/data/messages.ts";
import { encodeReport } from "../../../core/text/problem-report.ts";
import { Codec } from "../../../core/wire/codec.ts";
import { pause, waitFor } from "../../../host/emulator/expect.ts";
import { NodeClock } from "../../../platform/node/drivers/clock.ts";
import { useQuickTime } from "../../quick-time.ts";
import { ServedCluster } from "./served-cluster.ts";

const LIMIT_MS = 60_000;
const HOUR_MS = 3_600_000;

describe("the gateway's metrics", () => {
	useQuickTime();
	let served: ServedCluster;
	let port: number;
	beforeEach(async () => {
		served = await ServedCluster.start(1);
		port = (await served.open({ listenMetrics: "127.0.0.1:0" })).metricsPort;
	});
	afterEach(async () => {
		mock.restoreAll();
		await served.stop();
	});

	const balsa = (line: string) => served.cluster.done(...line.split(" "));

	/** Expects that no node has the metric above 0 before the cause, and that one has it after. */
	async function provoke(name: string, cause: () => unknown, everyMs = 100): Promise<void> {
		const sample = new RegExp(`^balsa_${name}\\{.*\\} [1-9]`, "m");
		const isShown = async () => sample.test(await (await fetch(`http://127.0.0.1:${port}/metrics`)).text());
		assert.equal(await isShown(), false);
		await cause();
		await waitFor(name, LIMIT_MS, () => pause(everyMs).then(isShown), Boolean);
	}

	// Each page reads the leases, which ends the rest.
	it("show that the cluster rests", () => provoke("quiet", () => balsa("member set --quiet-after 1000"), 2000));

	it("show a member that refuses to serve", () =>
		provoke("refusal_reason", async () => {
			await served.cluster.join(4, 1, "--profile", "L");
			await balsa(`member add 4 --learner --address ${served.cluster.address(4)}`);
		}));

	it("show that the leader has the only copy", async () => {
		await served.cluster.join(4, 1, "--witness");
		await balsa(`member replace 3 4 --witness --address ${served.cluster.address(4)}`);
		await balsa("transfer 1");
		await provoke("single_copy", () => {
			served.cluster.crash(2);
			return balsa("put colour blue");
		});
	});

	it("show a member that claims a far term", () =>
		provoke("messages_not_believed_total", () => {
			const frame = served.cluster.members.get(1)?.running["frame"] ?? assert.fail();
			const fields = new Float64Array(COLUMNS_MAX);
			fields.set([VOTE_RESPONSE, 0xffffffff, 0]);
			const bytes = new Uint8Array(DATAGRAM_BYTES);
			const end = new Codec().encode(bytes, VOTE_RESPONSE, new DataView(fields.buffer), 0, 0);
			frame.beginTo(bytes, 2, 1);
			const socket = createSocket("udp4");
			socket.send(bytes, 0, frame.seal(bytes, end, frame.memberSeed), served.cluster.port(2), () => socket.close());
		}));

	it("show an alarm of a member's program", () =>
		provoke('problem(?=.*"ALARM")', () => {
			const report = encodeReport([{ code: "ALARM", name: "cellar", text: "too warm" }], 100);
			const ports = served.cluster.members.get(1)?.replica?.status.ports ?? assert.fail();
			Object.assign(ports, { jobs: { holdsJob: false, problemReport: () => report } });
		}));

	it("show after an hour how long the flash lasts", () =>
		provoke("flash_life_seconds", () => {
			const { milliseconds } = NodeClock.prototype;
			mock.method(NodeClock.prototype, "milliseconds", function (this: NodeClock) {
				return milliseconds.call(this) + HOUR_MS;
			});
		}));
});
