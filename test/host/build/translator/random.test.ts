/**
 * Random programs compute as compact code what they compute in V8. For other programs than the usual ones:
 *
 *   FIRST_SEED=5000 PROGRAMS=100 npx mocha test/host/build/translator/random.test.ts
 */
import assert from "node:assert/strict";
import { translateToNatives } from "../../../../host/build/natives/natives.ts";
import { namedSdk } from "../../../sdk.ts";
import { describeXs } from "../../../xs-tools.ts";
import { FIRST_SEED, PROGRAMS, randomComparison } from "./comparisons.ts";
import { assertLines, type TestProgram, TRANSLATED } from "./programs.ts";
import { randomModule } from "./random-programs.ts";

const SDK = namedSdk();

describeXs("a random program", () => {
	let expected: readonly string[];
	let program: TestProgram;

	before(async () => {
		({ expected, program } = await randomComparison());
	});

	it("is translated, finds methods by their class, and both returns and throws", () => {
		const code = randomModule(FIRST_SEED, PROGRAMS);
		const { c, refused } = translateToNatives({ code, natives: [], origin: () => undefined }, () => true, true);
		// A method with `super` is there to leave the compact code.
		assert.deepEqual(
			refused.filter((line) => !/ m\d: it has a Super /.test(line)),
			[],
		);
		for (const instruction of ["CALL_METHOD", "METHOD", "GETTER"])
			assert.ok(c.split(`OP_${instruction},`).length > PROGRAMS);
		const [returns, throws] = ["=", "!"].map((end) => expected.join().split(end).length - 1);
		assert.ok(returns > throws && throws > PROGRAMS, `${returns} runs return and ${throws} throw`);
	});

	it("agrees with V8 under the sanitizers", async () =>
		assertLines(await program.run("host", { ...TRANSLATED, sanitize: true }), expected));

	if (SDK !== undefined)
		it("agrees with V8 in the engine of the SDK that $MODDABLE names", async () =>
			assertLines(await program.runInSdk(SDK, TRANSLATED.chooses), expected));
});
