import { NODE_CIPHER } from "../../../platform/node/drivers/cipher.ts";
import { cipherCases } from "../cipher-cases.ts";

describe("Cipher on Node.js", () => {
	for (const { name, run } of cipherCases(NODE_CIPHER)) it(name, run);
});
