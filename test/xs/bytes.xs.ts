/** The cases of core/bytes again inside XS, with the native twin. */
import { BYTES_CASES } from "../core/bytes-cases";
import { CBOR_CASES } from "../core/cbor-cases";
import { TABLE_CASES } from "../core/table-cases";
import { TEXT_CASES } from "../core/text-cases";
import { describe, it } from "./harness";

describe("core/bytes, the native twin", () => {
	for (const { name, run } of [...BYTES_CASES, ...CBOR_CASES, ...TABLE_CASES, ...TEXT_CASES]) it(name, run);
});
