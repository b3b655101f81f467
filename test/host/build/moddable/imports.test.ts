import assert from "node:assert/strict";
import { join } from "node:path";
import { importedModules } from "../../../../host/build/moddable/imports";
import { ROOT } from "../../../../host/paths";

describe("the modules of Balsa that stay beside the bundle", () => {
	it("include those that the first module imports", () => {
		const makefile = Object.entries({
			main: "examples/pump/main.js",
			balsa: "firmware/application/profile-a.js",
			"core/bytes": "platform/native/bytes.js",
			"firmware/application/rescue": "firmware/application/rescue.ts",
			"firmware/application/start": "firmware/application/start.js",
		}).map(([name, path]) => `$(MODULES_DIR)/${name}.xsb: ${join(ROOT, path)}`);
		assert.deepEqual(Object.keys(importedModules(makefile.join("\n"))), ["balsa", "firmware/application/rescue"]);
	});
});
