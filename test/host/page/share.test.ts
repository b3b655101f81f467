import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type NetworkInterfaceInfo, tmpdir } from "node:os";
import { join } from "node:path";
import { reachable, tokensIn } from "../../../host/page/server/share.ts";

describe("a link that lasts", () => {
	it("has the address of the real network, not that of a container or of an unplugged cable", () => {
		const at = (...addresses: string[]) =>
			addresses.map((address) => ({ address, internal: address === "127.0.0.1" }) as NetworkInterfaceInfo);
		const all = {
			lo: at("127.0.0.1"),
			docker0: at("172.17.0.1"),
			eth0: at("169.254.3.4"),
			wlan0: at("fe80::1", "192.168.1.5"),
		};
		const urls = ["0.0.0.0", "[::]", "10.0.0.0"].map((host) => reachable(`http://${host}:7080/`, () => all));
		assert.deepEqual(urls, ["http://192.168.1.5:7080/", "http://192.168.1.5:7080/", "http://10.0.0.0:7080/"]);
	});

	it("neither uses nor overwrites a file that holds something else", () => {
		const folder = mkdtempSync(join(tmpdir(), "balsa-"));
		const path = join(folder, "file");
		for (const text of ["", "a5".repeat(32), "{}", '{"read":"","write":""}']) {
			writeFileSync(path, text);
			assert.throws(() => tokensIn(path), /Name a new file/);
			assert.equal(readFileSync(path, "utf8"), text);
		}
		rmSync(folder, { recursive: true });
	});

	it("is kept neither in a stream nor in a file named -", () => {
		assert.throws(() => tokensIn("-"), /a stream cannot keep the links/);
	});
});
