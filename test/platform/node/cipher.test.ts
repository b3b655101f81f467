import { NODE_CIPHER } from "../../../platform/node/drivers/cipher";
import { cipherCases } from "../cipher-cases";

describe("Cipher on Node.js", () => {
	for (const { name, run } of cipherCases(NODE_CIPHER)) it(name, run);
});
