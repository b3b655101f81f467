/** The cases of core/bytes again inside XS, with the native twin. */
import { BYTES_CASES } from "../core/bytes-cases.ts";
import { CBOR_CASES } from "../core/cbor-cases.ts";
import { TABLE_CASES } from "../core/table-cases.ts";
import { TEXT_CASES } from "../core/text-cases.ts";
import { describe, it } from "./harness.ts";

describe("core/bytes, the native twin", () => {
	for (const { name, run } of [...BYTES_CASES, ...CBOR_CASES, ...TABLE_CASES, ...TEXT_CASES]) it(name, run);
});
