/** The cases of the port `Cipher` inside XS, with mbed TLS. */
import { NATIVE_CIPHER } from "../../platform/native/cipher.ts";
import { cipherCases } from "../platform/cipher-cases.ts";
import { describe, it } from "./harness.ts";

describe("Cipher on boards", () => {
	for (const { name, run } of cipherCases(NATIVE_CIPHER)) it(name, run);
});
