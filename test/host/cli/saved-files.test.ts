/** Files as editors and other systems save them, and files that are damaged or far too large. */
import assert from "node:assert/strict";
import { readFileSync, truncateSync } from "node:fs";
import { readBackup } from "../../../host/admin/backup/file.ts";
import { readManifest } from "../../../host/build/moddable/manifest.ts";
import { targetIn } from "../../../host/build/project.ts";
import { localTarget } from "../../../host/connect/target.ts";
import { ensureIdentity } from "../../../host/emulator/identity.ts";
import { projectAround } from "../../../host/emulator/project.ts";
import { readState } from "../../../host/emulator/state.ts";
import { credentialsOf } from "../../../host/gateway/credentials.ts";
import { FIRST_RELEASE as golden, Scratch } from "../../stored/golden.ts";
import { CLUSTER_ID, PEERS } from "../../stored/samples.ts";
import { runCommand } from "./in-process.ts";

/** @param text ends with a line end */
function variantsOf(text: string): Buffer[] {
	const windows = `\ufeff${text.replaceAll("\n", "\r\n")}`;
	const texts = [windows, windows.slice(1), `\ufeff${text}`, text.slice(0, -1), `${text}\n`, `${windows}\r\n`];
	const trimmed = [text.trimEnd(), `${text.trimEnd()}\n`].map((each) => Buffer.from(each));
	return [...texts.map((each) => Buffer.from(each)), ...trimmed];
}

/** @returns the text as UTF-16, with and without its mark, and with a letter of Windows-1252 */
function otherEncodingsOf(text: string): Buffer[] {
	const wide = [`\ufeff${text}`, text].map((each) => Buffer.from(each, "utf16le"));
	return [...wide, Buffer.from(wide[0]).swap16(), Buffer.from(text.replace('"', '"ü'), "latin1")];
}

describe("files that were saved in another way", () => {
	const scratch = new Scratch();
	const [variables, folder] = [{ ...process.env }, process.cwd()];
	afterEach(() => {
		process.chdir(folder);
		for (const name of ["BALSA_STATE", "BALSA_SECRET_FILE"])
			if (variables[name] === undefined) delete process.env[name];
			else process.env[name] = variables[name];
	});
	const huge = (name: string) => {
		const path = scratch.write(name, "");
		truncateSync(path, 400_000_000);
		return path;
	};

	it("a backup has the same data", () => {
		const bytes = Buffer.from(golden.bytes("rotated.balsa"));
		for (const variant of variantsOf(bytes.toString()))
			assert.deepEqual(readBackup(variant, ""), readBackup(bytes, ""));
	});

	it("a backup in another encoding is refused with that cause, and a stray byte in a later line is damage", () => {
		const bytes = Buffer.from(golden.bytes("rotated.balsa"));
		for (const variant of otherEncodingsOf(bytes.toString()))
			assert.throws(() => readBackup(variant, ""), /NO_BACKUP: .*save it as UTF-8/);
		bytes[bytes.indexOf("\n") + 12] = 0xff;
		assert.throws(() => readBackup(bytes, ""), /DAMAGED: .*line 2/);
	});

	it("identity.json names the same cluster", () => {
		const identity = ensureIdentity(scratch.folder, [1, 2, 3]);
		for (const variant of variantsOf(readFileSync(scratch.path("identity.json"), "utf8"))) {
			scratch.write("identity.json", variant);
			assert.deepEqual(ensureIdentity(scratch.folder, [1, 2, 3]), identity);
		}
	});

	it("a damaged identity.json is named, and the advice keeps flash and key", () => {
		const ids = '"clusterHigh":1,"clusterLow":2';
		const others = ['{"members":[1]}', `{${ids},"members":"1"}`, `{${ids},"members":[1],"boards":[null]}`];
		const refusal = { code: "BAD_IDENTITY", message: /identity\.json .*flash and key.*move/ };
		for (const text of ["", "{", "{}", "null", "[]", ...others]) {
			scratch.write("identity.json", text);
			assert.throws(() => ensureIdentity(scratch.folder, [1]), refusal, text);
		}
		huge("identity.json");
		assert.throws(() => ensureIdentity(scratch.folder, [1]), { code: "TOO_LARGE" });
	});

	it("state.json describes the same cluster, and has a limit", () => {
		const state = { clusterHigh: 1, clusterLow: 2, pid: process.pid, members: [{ id: 1 }] };
		process.env["BALSA_STATE"] = scratch.path("state.json");
		for (const variant of variantsOf(`${JSON.stringify(state, undefined, "\t")}\n`)) {
			scratch.write("state.json", variant);
			assert.deepEqual([readState(scratch.folder), localTarget().clusterLow], [state, 2]);
		}
		huge("state.json");
		assert.throws(localTarget, { code: "TOO_LARGE" });
	});

	it("a manifest names the same project, and a build names what the SDK cannot read", async () => {
		const text = '{\n"include": ["balsa/manifest-application-f.json"]\n}\n';
		const build = async () => (await runCommand(["esp32", "build", "esp32/c6"])).error;
		process.chdir(scratch.folder);
		for (const variant of variantsOf(text)) {
			scratch.write("manifest.json", variant);
			assert.equal(projectAround(scratch.folder)?.profile, "F");
			assert.match(await build(), variant[0] === 0x7b ? /NO_MANIFEST: .*-f\.json/ : /BAD_MANIFEST: .*byte order mark/);
		}
		for (const variant of otherEncodingsOf(text)) {
			scratch.write("manifest.json", variant);
			assert.equal(projectAround(scratch.folder)?.profile, "F");
			assert.match(await build(), /NOT_UTF8: .*manifest\.json/);
		}
		huge("manifest.json");
		assert.match(await build(), /TOO_LARGE: .*manifest\.json/);
	});

	it("a manifest may have the size of a pool in quotes", () => {
		const path = scratch.write("manifest.json", '{ "creation": { "stack": "512", "heap": { "initial": "5760" } } }');
		assert.deepEqual(readManifest(path).creation, { main: "main", stack: 512, heap: { initial: 5760 } });
	});

	it("a test refuses each manifest that a build refuses", () => {
		for (const [content, code] of [
			["\ufeff{}", "BAD_MANIFEST"],
			['{ "include": [], }', "BAD_MANIFEST"],
			['{ "creation": { "heap": { "initial": "n/a" } } }', "BAD_MANIFEST"],
			[otherEncodingsOf("{}")[0], "NOT_UTF8"],
		]) {
			scratch.write("manifest.json", content);
			assert.throws(() => targetIn(scratch.folder), { code });
		}
		huge("manifest.json");
		assert.throws(() => targetIn(scratch.folder), { code: "TOO_LARGE" });
	});

	it("the files for TLS have the same text", () => {
		const text = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";
		for (const variant of variantsOf(text)) {
			const file = scratch.write("file.pem", variant);
			const { ca } = credentialsOf({ certFile: file, keyFile: file, trustedCaFile: file });
			assert.equal(String(ca).replaceAll("\r", "").replace(/\n*$/, "\n"), text);
		}
	});

	it("cluster.env with CRLF sets the same variables", async () => {
		process.env["BALSA_SECRET_FILE"] = `${golden.path("second.key")}\r`;
		process.env["BALSA_STATE"] = "\r";
		const words = ["format", "--id", "1", "--peers", PEERS, "--cluster-id", CLUSTER_ID, "--data", scratch.folder];
		const { error, out } = await runCommand(words);
		assert.match(out, /, key \d/, error);
		assert.equal(process.env["BALSA_STATE"], undefined);
	});
});
