import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { createServer } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import { ROOT } from "../../../host/paths.ts";
import { freePort, freePorts } from "../../../scripts/harness/ports.ts";

describe("a free port of a test", () => {
	it("is none that the system gives to another socket while its server is down", async () => {
		for (const port of await freePorts(20)) assert.ok(port < 32768, `${port}`);
	});

	it("is not given to another process, even one that looks there first", async () => {
		const port = await freePort();
		const script = `Math.random = () => ${(port - 20_000 + 0.5) / 6000};
			const { freePort } = await import(${JSON.stringify(join(ROOT, "scripts/harness/ports.ts"))});
			process.stdout.write(String(await freePort()));`;
		const words = ["--input-type=module", "--eval", script];
		const { stdout } = await promisify(execFile)(process.execPath, words, { cwd: ROOT });
		assert.match(stdout, /^\d+$/);
		assert.notEqual(Number(stdout), port);
	}).timeout(60_000);

	it("serves for UDP and for TCP", async () => {
		const port = await freePort();
		const [socket, server] = [createSocket("udp4").bind(port, "127.0.0.1"), createServer().listen(port, "127.0.0.1")];
		await Promise.all([once(socket, "listening"), once(server, "listening")]);
		assert.deepEqual([socket.address().port, server.listening], [port, true]);
		socket.close();
		server.close();
	});
});
