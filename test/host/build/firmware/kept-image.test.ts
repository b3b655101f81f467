import assert from "node:assert/strict";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { keptImage } from "../../../../host/build/emulated/kept-image.ts";
import { temporaryFolder } from "../../../folders.ts";
import { describeXs } from "../../../xs-tools.ts";

describeXs("a board's image", () => {
	it("is built again only if a source, an option or the image itself has changed", async () => {
		using folder = temporaryFolder();
		const [image, sources] = [join(folder.path, "image"), join(folder.path, "sources")];
		let builds = 0;
		const build = async () => {
			writeFileSync(image, "built");
			return `build ${++builds}`;
		};
		const kept = (hasKey = false) => keptImage(image, { hasKey }, build, [sources]);
		mkdirSync(join(sources, "deep"), { recursive: true });
		const changes = [
			() => writeFileSync(join(sources, "deep/a.ts"), "one"),
			() => writeFileSync(join(sources, "deep/a.ts"), "two"),
			() => writeFileSync(image, "another"),
			() => rmSync(image),
		];
		for (const [at, change] of changes.entries()) {
			change();
			assert.deepEqual([await kept(), await kept()], [`build ${at + 1}`, `build ${at + 1}`]);
		}
		assert.equal(await kept(true), "build 5");
	});
});
