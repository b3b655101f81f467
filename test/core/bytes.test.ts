import { BYTES_CASES } from "./bytes-cases";
import { CBOR_CASES } from "./cbor-cases";
import { TABLE_CASES } from "./table-cases";
import { TEXT_CASES } from "./text-cases";

describe("core/bytes, the TypeScript twin", () => {
	for (const { name, run } of [...BYTES_CASES, ...CBOR_CASES, ...TABLE_CASES, ...TEXT_CASES]) it(name, run);
});
