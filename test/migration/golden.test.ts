/** The files of commit de8e51d are never rewritten. */
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { GOLDEN } from "./old-clusters.ts";

/** The first half of each SHA-256. */
const HASHES = {
	"boards/answers.json.gz": "3520c898308b51efac8f2594412e9c08",
	"boards/flash/1.flash.gz": "6f505a60e9516bbfa0b2ae5a613a7d9e",
	"boards/flash/3.flash.gz": "fd957129a645b10d9795e6fef3c24417",
	"boards/flash/4.flash.gz": "fc42d39820162b2c8872efbdf8d9c50e",
	"boards/flash/5.flash.gz": "9a51e548abd86c136e92475bc7019ae2",
	"boards/flash/6.flash.gz": "b9978d9ecf79f58a6cd9f2787393ed98",
	"boards/identity.json.gz": "77fbfc812aa0b8cbe318dc840aa8fbc6",
	"datagrams.txt": "258b9408d34169ba7f02b41753958da2",
	"three/1.flash.gz": "44294acb718e20d98ce2511b57a15240",
	"three/2.flash.gz": "bd24d9b057e5fa19085263d1c97cf080",
	"three/3.flash.gz": "cd06a3a31dc6603a47d63cab123d760a",
	"three/4.flash.gz": "7fb4355cecc86dabf1ab394745055877",
	"three/answers.json.gz": "0fcbe21e12dd5991617012333644f55f",
	"witness/1.flash.gz": "e04ac57412460a664988d4887800e8c6",
	"witness/2.flash.gz": "a1fdedfda14751e7c5d35937c6c28e00",
	"witness/3.flash.gz": "01e4bfa1358247abcf0f53b8e9cc8e33",
	"witness/4.flash.gz": "cc0a81d499129e8136f09b1f01de783b",
	"witness/5.flash.gz": "996891f76bd8f15a2c67d491a71db649",
	"witness/answers.json.gz": "1eff40104c3f75c7cc175133317b2903",
};

describe("the golden files of de8e51d", () => {
	it("are as that commit wrote them", () => {
		const names = readdirSync(GOLDEN, { recursive: true, encoding: "utf8" }).filter((name) => /\.(gz|txt)$/.test(name));
		const hashOf = (name: string) =>
			createHash("sha256")
				.update(readFileSync(join(GOLDEN, name)))
				.digest("hex");
		assert.deepEqual(Object.fromEntries(names.map((name) => [name, hashOf(name).slice(0, 32)])), HASHES);
	});
});
