/** `--cluster mdns`, with the real firmware on simulated chips behind a UDP port of this machine. */
import assert from "node:assert/strict";
import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "../../../host/connect/connect.ts";
import { targetOf } from "../../../host/connect/target.ts";
import { clusterId } from "../../../host/terminal/parse.ts";
import { MDNS_GROUP, MDNS_PORT } from "../../../host/testing/esp32/radio.ts";
import { Bench, CLUSTER, COMPUTER } from "../../firmware/board/bench.ts";
import { useQuickTime } from "../../quick-time.ts";
import { runCommand } from "./in-process.ts";

const OTHER = "0123456789abcdef";

describe("--cluster mdns", () => {
	useQuickTime();
	let benches: Bench[] = [];
	let socket: Socket;
	before(async () => {
		socket = createSocket("udp4", (bytes, { address, port }) => {
			socket.send("no DNS", port, address);
			for (const { air, heard } of benches) {
				air.send({ from: COMPUTER, fromPort: port, to: MDNS_GROUP, toPort: MDNS_PORT, bytes });
				air.advance(200);
				for (const datagram of heard.splice(0))
					if (datagram.to === COMPUTER) socket.send(datagram.bytes, port, address);
			}
		});
		await once(socket.bind(0, "127.0.0.1"), "listening");
		process.env["BALSA_MDNS"] = `127.0.0.1:${socket.address().port}`;
	});
	after(() => {
		delete process.env["BALSA_MDNS"];
		socket.close();
	});

	it("finds the members and the id of the only cluster", async () => {
		benches = [new Bench(3).form()];
		const members = [1, 2, 3].map((id) => ({ id, address: "127.0.0.1", port: 7000 }));
		const { search: _, ...target } = await targetOf({ cluster: "mdns" });
		assert.deepEqual(target, { ...clusterId(CLUSTER), members });
	});

	it("does not guess among two clusters", async () => {
		benches = [new Bench(3).form(), new Bench(1).form(OTHER)];
		const { error } = await runCommand(["status", "--cluster", "mdns"]);
		assert.match(error, new RegExp(`SEVERAL_CLUSTERS: ${OTHER}, ${CLUSTER}`));
		assert.equal((await targetOf({ cluster: "mdns", clusterId: clusterId(OTHER) })).members.length, 1);
	});

	it("searches for as long as a timeout says, in a program and in a command", async () => {
		// Two clusters boot, so that both searches end before anything is sent to a member.
		const late = [new Bench(1).form(), new Bench(1).form(OTHER)];
		benches = [];
		const brief = [connect({ members: "mdns" }).catch(String), runCommand(["status", "--cluster", "mdns"])];
		const patient = [
			connect({ members: "mdns", timeoutMs: 40_000 }).catch(String),
			runCommand(["status", "--cluster", "mdns", "--timeout", "40000"]),
		];
		for (const outcome of await Promise.all(brief)) assert.match(JSON.stringify(outcome), /NO_BOARDS/);
		// A search that ended with the brief ones has sent its last query by now.
		await sleep(500);
		benches = late;
		for (const outcome of await Promise.all(patient)) assert.match(JSON.stringify(outcome), /SEVERAL_CLUSTERS/);
	});

	it("says so if no board answers", async () => {
		benches = [];
		await assert.rejects(targetOf({ cluster: "mdns", searchMs: 3500 }), /NO_BOARDS/);
	});
});
