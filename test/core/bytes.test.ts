import { BYTES_CASES } from "./bytes-cases.ts";
import { CBOR_CASES } from "./cbor-cases.ts";
import { TABLE_CASES } from "./table-cases.ts";
import { TEXT_CASES } from "./text-cases.ts";

describe("core/bytes, the TypeScript twin", () => {
	for (const { name, run } of [...BYTES_CASES, ...CBOR_CASES, ...TABLE_CASES, ...TEXT_CASES]) it(name, run);
});
