/** What a reader must learn before installing the SDK or flashing a board. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { OLDEST_RELEASE } from "../../host/build/moddable/release.ts";
import { matchesIn, ROOT } from "./references.ts";

const read = (path: string) => readFileSync(join(ROOT, path), "utf8");

describe("the instructions for an ESP32", () => {
	it("name the oldest release of the SDK with which Balsa builds", () => {
		for (const path of ["README.md", "docs/esp32.md"]) assert.ok(read(path).includes(OLDEST_RELEASE), path);
	});

	it("teach no module that the SDK has deprecated", () => {
		const deprecated = /from "(pins\/\w+|sntp)"|\bSystem\.\w|\bdevice\.(Analog|I2C|Serial)\b/g;
		assert.deepEqual(matchesIn(deprecated, /^(README\.md|docs\/|examples\/)/), []);
	});

	it("mention the commands of xs-dev that delete an SDK only to warn of them", () => {
		const advice = /(?<!Do not use `)xs-dev (update|teardown)/g;
		assert.deepEqual(matchesIn(advice, /\.(md|html|c|h|ts|mjs)$/), []);
	});

	it("name the ports, the pull-down and the option for updates before the tutorial flashes", () => {
		const [before] = read("docs/tutorial.md").split("npx balsa esp32 flash");
		for (const text of ["/dev/ttyACM", "/dev/cu.", "esp32c6_cdc", "pull-down", "strapping", "--flash 8"])
			assert.ok(before.includes(text), text);
	});

	it("name a project's folder on the page that flashes", () => {
		assert.match(read("host/page/flasher/index.html"), /build\/image/);
	});
});
