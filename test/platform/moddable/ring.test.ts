import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { suiteFolder } from "../../folders.ts";
import { describeXs } from "../../xs-tools.ts";

const HERE = fileURLToPath(new URL(".", import.meta.url));
const DRIVERS = fileURLToPath(new URL("../../../platform/moddable/", import.meta.url));

describeXs("the queue of datagrams of an ESP32", () => {
	const folder = suiteFolder();

	function run(sanitizer: string, datagrams: number): string {
		const program = join(folder, `ring-${sanitizer.replace(",", "-")}`);
		const flags = ["-std=gnu11", "-O1", "-g", "-Wall", "-Wextra", "-Werror", "-pthread", `-fsanitize=${sanitizer}`];
		const source = join(HERE, "ring-test.c");
		execFileSync("gcc", [...flags, "-fno-sanitize-recover=all", "-I", DRIVERS, source, "-o", program]);
		return execFileSync(program, [String(datagrams)], { encoding: "utf8", timeout: 300_000 });
	}

	it("passes each datagram once, in order and complete, from one thread to another within its memory", () => {
		const output = run("address,undefined", 20_000);
		assert.match(output, /^20000 taken, 2857 too long, was full$/m);
	});

	it("has no data race between the two threads", () => {
		assert.match(run("thread", 5_000), /^5000 taken/m);
	});
});
