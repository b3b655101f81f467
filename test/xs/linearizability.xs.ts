/** Histories inside XS: the same verdicts with the same words as on V8. */
import { DIGEST_OF_VERDICTS, digestOfVerdicts } from "../sim/verdicts.ts";
import { describe, equal, it } from "./harness.ts";

describe("the linearizability checker", () => {
	it("gives the same verdicts as on V8, and as its twin", () => equal(digestOfVerdicts(), DIGEST_OF_VERDICTS));
});
