/** No error advises a step that destroys data, unless it first says how to save the data. */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../../../host/paths.ts";

const DESTROYS =
	/\b(format (it|its|a later)|delete (it|keys)|remove (it to|its folder|\$\{folder)|revoke one|erase the whole)|flash --erase|--force (deletes|replaces)|balsa (format --profile|node renew)|replace the members|`wipe\\?` (this|erases)/i;
const SAVES = /\b(copy|copies|backup|save|saves|keep)\b/i;
/** Help describes an option to somebody who has asked, and these errors concern a flash that is gone. */
const NO_ADVICE = /^\s*(\/?\*|\/\/|\.(option|description)\()|is gone: /;

describe("the advice of errors", () => {
	it("says how to save what its step would destroy", () => {
		const lines = ["host", "platform", "firmware"]
			.flatMap((folder) =>
				readdirSync(join(ROOT, folder), { recursive: true, encoding: "utf8" }).map((name) => join(folder, name)),
			)
			.filter((path) => path.endsWith(".ts"))
			.flatMap((path) => readFileSync(join(ROOT, path), "utf8").split("\n"));
		const careless = lines.filter((line) => {
			const at = NO_ADVICE.test(line) ? -1 : line.search(DESTROYS);
			return at >= 0 && !SAVES.test(line.slice(0, at));
		});
		assert.deepEqual(careless, []);
	});
});
