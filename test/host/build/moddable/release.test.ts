/** Which SDKs Balsa accepts, and what it notices of a new release. */
import assert from "node:assert/strict";
import { execSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fingerprintOf } from "../../../../host/build/moddable/fingerprint.mjs";
import { findTooOld, findUnchecked } from "../../../../host/build/moddable/release.ts";
import { ROOT } from "../../../../host/paths.ts";
import { findChanged, writeHashes } from "../../../../scripts/build/followed-files.ts";
import { suiteFolder } from "../../../folders.ts";
import { namedSdk } from "../../../sdk.ts";
import { SMALL_SDK } from "./small-sdk.ts";

describe("a release of the SDK", () => {
	const sdk = suiteFolder();
	function install(change = (text: string) => text): string {
		for (const [path, text] of Object.entries(SMALL_SDK)) {
			mkdirSync(dirname(join(sdk, path)), { recursive: true });
			writeFileSync(join(sdk, path), change(text));
		}
		return sdk;
	}

	it("is refused before 10.5.0, with the step", () => {
		const problemOf = (release: string) => findTooOld(install((text) => text.replace("10.5.0", release)));
		for (const release of ["8.2.3", "9.5.0", "10.1.1"]) assert.match(`${problemOf(release)}`, /OLD_SDK.*xs-dev setup/);
		for (const release of ["10.5.0", "10.5.1", "10.10.0", "11.0.0"]) assert.equal(problemOf(release), undefined);
	});

	it("has another fingerprint after a change of anything that compact code reads", () => {
		const known = fingerprintOf(install());
		const names =
			Object.values(SMALL_SDK)
				.join()
				.match(/\bin[A-Z]\w+/g) ?? [];
		assert.equal(names.length, 12);
		for (const name of names) assert.notEqual(fingerprintOf(install((text) => text.replace(name, "x"))), known, name);
		assert.match(`${findUnchecked(sdk)}`, /UNCHECKED_SDK: .*fingerprint \w{16}.*--release 10.5.0/);
	});

	it("keeps its fingerprint with another number, other comments, other white space and other code", () => {
		const known = fingerprintOf(install());
		const changes = { "10.5.0": "11.0.0", "2026": "2027", first: "last", "\t": "  ", "\n": "\r\n", unread: "other" };
		for (const [old, next] of Object.entries(changes))
			assert.equal(fingerprintOf(install((text) => text.replaceAll(old, next))), known, old);
	});

	it("is judged by the manifest too, so also for a plain mcconfig", () => {
		const { platforms } = JSON.parse(readFileSync(join(ROOT, "firmware/manifests/manifest-library.json"), "utf8"));
		const option = platforms.esp32.build.C_INCLUDES.replace("$(BALSA_CORE)", `${ROOT}/core`).replace(
			"$(MODDABLE)",
			sdk,
		);
		const env = { ...process.env, BALSA_XS_FINGERPRINT: fingerprintOf(install()) };
		const compiled = () => execSync(`echo ${option}`, { env, encoding: "utf8" }).trim();
		assert.equal(compiled(), "-DBALSA_SDK_CHECKED=01");
		install((text) => text.replace("inSlot", "x"));
		assert.equal(compiled(), "-DBALSA_SDK_CHECKED=00");
	});

	it("has each followed file named that has changed or is gone, but not for a comment", () => {
		const list = join(sdk, "list.json");
		writeFileSync(list, JSON.stringify({ "own.ts": { "xs/sources/xsAll.h": "", "xs/sources/xsRun.c": "" } }));
		writeHashes(install(), list);
		assert.deepEqual(
			findChanged(
				install((text) => text.replace("2026", "2027")),
				list,
			),
			[],
		);
		assert.match(
			findChanged(
				install((text) => text.replace("inCall", "x")),
				list,
			).join(),
			/^[^,]*xsRun.c.*own.ts/,
		);
		rmSync(join(install(), "xs/sources/xsAll.h"));
		assert.match(findChanged(sdk, list).join(), /xsAll.h/);
		assert.throws(() => writeHashes(sdk, list), /has no xs\/sources\/xsAll.h/);
	});

	it("is followed only by files that exist", () => {
		const followers = Object.keys(JSON.parse(readFileSync(join(ROOT, "scripts/build/followed-files.json"), "utf8")));
		for (const path of followers) assert.ok(existsSync(join(ROOT, path)), path);
	});

	const named = namedSdk();
	if (named !== undefined)
		it("in $MODDABLE has the checked engine", () => assert.equal(findUnchecked(named), undefined));
});
