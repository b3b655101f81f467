/**
 * Images of flash that earlier versions wrote. This version must still read them, and say about them what it said then.
 *
 * `BALSA_WRITE_IMAGES=1 npx mocha test/host/cli/flash-images.test.ts` writes those that are missing.
 */
import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { FORMAT_MOVED, FORMAT_VERSION } from "../../../core/journal/medium/layout.ts";
import { PROFILE_M } from "../../../core/limits.ts";
import { type FlashContent, type FlashReport, reportOf } from "../../../host/cli/node/flash/report.ts";
import { ImageFlash } from "../../../platform/node/member/image.ts";
import { livedFlash, movedFlash, tornFlash } from "./flash-image.ts";

const FOLDER = join(import.meta.dirname, "flash-images");
const IMAGES: { readonly [name: string]: () => Uint8Array } = {
	[`format-${FORMAT_VERSION}-lived`]: () => livedFlash(1),
	[`format-${FORMAT_VERSION}-torn`]: tornFlash,
	[`format-${FORMAT_MOVED}-moved`]: movedFlash,
};

/** @returns the report, with the records of the log as counts: the whole list would be longer than the image */
function factsOf(image: Uint8Array): { readonly content?: object } {
	const report: FlashReport = reportOf(new ImageFlash(image), PROFILE_M);
	const { content } = report;
	if (content === undefined) return report;
	const types: { [type: string]: number } = {};
	for (const { records } of content.log) for (const { type } of records) types[type] = (types[type] ?? 0) + 1;
	return { ...report, content: { ...content, log: { sectors: content.log.length, records: types } } };
}

function write(): void {
	for (const [name, make] of Object.entries(IMAGES)) {
		const path = join(FOLDER, name);
		if (existsSync(`${path}.gz`)) continue;
		const image = make();
		writeFileSync(`${path}.gz`, gzipSync(image, { level: 9 }));
		writeFileSync(`${path}.json`, `${JSON.stringify(factsOf(image), null, "\t")}\n`);
	}
}

describe("flash images of earlier versions", () => {
	if (process.env["BALSA_WRITE_IMAGES"]) write();
	const names = readdirSync(FOLDER).flatMap((name) => (name.endsWith(".gz") ? [name.slice(0, -3)] : []));
	for (const name of names)
		it(`reads ${name}`, () => {
			const image = gunzipSync(readFileSync(join(FOLDER, `${name}.gz`)));
			const facts = factsOf(image);
			const said = JSON.parse(readFileSync(join(FOLDER, `${name}.json`), "utf8"));
			// The first images are older than the report's field for wear.
			const { wear } = facts.content as FlashContent;
			assert.deepEqual(facts, { ...said, content: { wear, ...said.content } });
		});

	it("has images of the current format", () => {
		for (const name of Object.keys(IMAGES)) assert.ok(names.includes(name), name);
	});
});
