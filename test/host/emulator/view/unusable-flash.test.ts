import assert from "node:assert/strict";
import { GEOMETRY_DIFFERS, statusName } from "../../../../core/journal/status.ts";
import { UnusableFlash } from "../../../../host/launcher/screen/unusable-flash.ts";

describe("story: boards that cannot use their flash", () => {
	const line = `journal: ${statusName(GEOMETRY_DIFFERS)}; this board answers its status only`;

	it("stop the start with a named error as soon as no leader is possible, and not before", () => {
		const unusable = new UnusableFlash();
		unusable.check(5, "build/cluster");
		for (const id of [5, 5, 2]) unusable.hear(id, line);
		unusable.hear(1, "leads term 1 (from entry 1 on)");
		unusable.check(5, "build/cluster");
		unusable.hear(1, line);
		assert.throws(() => unusable.check(5, "build/cluster"), {
			code: "GEOMETRY_DIFFERS",
			message:
				/^GEOMETRY_DIFFERS: boards 1, 2, 5 cannot use their flash, .* build\/cluster has their keys, so keep it: .* --folder for a new, empty cluster$/,
		});
	});
});
