/** The one reader of a manifest's file. It refuses what mcconfig cannot read, so a test fails where a build would. */
import { statSync } from "node:fs";
import { join } from "node:path";
import { readLimited } from "../../platform/node/files/limited-file.ts";
import { utf8Text } from "../../platform/node/files/utf8.ts";
import { Refusal } from "../../platform/node/refusal.ts";
import { JSON_BYTES_MAX } from "../system/text-file.ts";

const SIZES = ["initial", "incremental", "stack", "nativeStack"];

/** mcconfig also takes the size of a pool in quotes, but sums of such sizes would be wrong here. */
function asSize(name: string, value: unknown): unknown {
	if (!SIZES.includes(name)) return value;
	if (/^\s*\d+\s*$/.test(String(value))) return Number(value);
	throw new Error(`"${name}" under "creation" must be a whole number`);
}

/** @throws Refusal BAD_MANIFEST, TOO_LARGE, NOT_UTF8 */
export function manifestFields(path: string): Readonly<Record<string, unknown>> {
	if (statSync(path).isDirectory())
		throw new Refusal("BAD_MANIFEST", `${path} is a folder: name its manifest, such as ${join(path, "manifest.json")}`);
	const bytes = readLimited(path, JSON_BYTES_MAX, "a manifest");
	const text = utf8Text(bytes, path);
	if (Buffer.byteLength(text) < bytes.length)
		throw new Refusal(
			"BAD_MANIFEST",
			`${path} begins with a byte order mark, which the SDK's mcconfig does not read: save it as UTF-8 without one`,
		);
	try {
		return Object(
			JSON.parse(text, (name, value) => (name === "creation" ? JSON.parse(JSON.stringify(value), asSize) : value)),
		);
	} catch (error) {
		const cause = (error as Error).message.replace(/\s+/g, " ");
		throw new Refusal("BAD_MANIFEST", `${path} is not a manifest in JSON: ${cause}`);
	}
}
