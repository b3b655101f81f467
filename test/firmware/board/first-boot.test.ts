import assert from "node:assert/strict";
import { BadBuildValue, firstBoot } from "../../../firmware/board/first-boot";

describe("settings of a build for the first boot", () => {
	it("are empty when the build has none", () =>
		assert.deepEqual(firstBoot({ file: { root: "/" } }), {
			ssid: "",
			password: "",
			cluster: "",
			members: "",
			node: "auto",
			key: "",
		}));
	it("are text, as mcconfig passes them", () =>
		assert.equal(firstBoot({ node: "3", cluster: "00ff00ff12345678" }).node, "3"));
	for (const value of [3, true, null, {}])
		it(`cannot be ${JSON.stringify(value)}`, () => assert.throws(() => firstBoot({ node: value }), BadBuildValue));
});
