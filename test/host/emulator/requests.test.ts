import assert from "node:assert/strict";
import * as fc from "fast-check";
import { parseRequest } from "../../../host/emulator/requests.ts";

describe("cluster: requests", () => {
	const accepts = (request: object) => assert.deepEqual(parseRequest(JSON.stringify(request)), request);
	const refuses = (request: unknown, message: RegExp) =>
		assert.throws(
			() => parseRequest(JSON.stringify(request)),
			(error: Error & { code: string }) => {
				assert.equal(error.code, "BAD_REQUEST");
				assert.match(error.message, message);
				return true;
			},
		);

	it("accepts known requests", () => {
		for (const action of ["kill", "start", "pause", "freeze", "resume", "detach", "renew", "remove"])
			accepts({ command: "node", action, id: 2 });
		accepts({ command: "node", action: "attach", id: 3, port: 4000 });
		accepts({ command: "node", action: "add", id: 6 });
		accepts({ command: "node", action: "add", id: 6, port: 4000 });
		accepts({ command: "node", action: "erase-time", milliseconds: 400 });
		accepts({ command: "node", action: "erase-time", id: 1, milliseconds: 0 });
		accepts({ command: "net", action: "cut", from: 1, to: 2 });
		accepts({ command: "net", action: "cut", from: 0, to: 2, oneWay: true });
		accepts({ command: "net", action: "isolate", id: 5 });
		accepts({ command: "net", action: "loss", percent: 12.5 });
		accepts({ command: "net", action: "reorder", percent: 1, from: 1, to: 2 });
		accepts({ command: "net", action: "delay", milliseconds: 20, jitter: 5 });
		accepts({ command: "net", action: "record", path: "/tmp/x.pcap" });
		accepts({ command: "net", action: "mtu", id: 3, bytes: 600 });
		accepts({ command: "net", action: "swap", id: 1, other: 2 });
		accepts({ command: "net", action: "router", on: false });
		accepts({ command: "net", action: "heal" });
		accepts({ command: "status" });
	});

	it("refuses everything else, with a reason", () => {
		assert.throws(() => parseRequest("{"), { code: "BAD_REQUEST" });
		refuses(null, /no request/);
		refuses({ command: "toString" }, /no request "toString"/);
		refuses({ command: "node", action: "kill" }, /wrong value for "id"/);
		refuses({ command: "node", action: "kill", id: 0 }, /wrong value for "id"/);
		refuses({ command: "node", action: "kill", id: "1" }, /wrong value for "id"/);
		refuses({ command: "node", action: "kill", id: 1, force: true }, /has no field "force"/);
		refuses({ command: "net", action: "loss", percent: 101 }, /wrong value for "percent"/);
		refuses({ command: "net", action: "delay", milliseconds: 60_001 }, /wrong value for "milliseconds"/);
		refuses({ command: "net", action: "cut", from: 1 }, /wrong value for "to"/);
		refuses({ command: "net", action: "mtu", id: 3, bytes: 60 }, /wrong value for "bytes"/);
		refuses({ command: "net", action: "router", on: "off" }, /wrong value for "on"/);
		refuses({ command: "net", action: "swap", id: 3 }, /wrong value for "other"/);
	});

	it("turns any text into a request or a named refusal", async () => {
		await fc.assert(
			fc.property(fc.oneof(fc.string(), fc.json()), (line) => {
				try {
					parseRequest(line);
				} catch (error) {
					assert.equal((error as { code: string }).code, "BAD_REQUEST");
				}
			}),
		);
	});
});
