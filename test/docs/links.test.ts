import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { projectFiles } from "../../scripts/verify/test/project-files.ts";
import { matchesIn, ROOT } from "./references.ts";

const PAGES = projectFiles().filter((path) => path.endsWith(".md"));

/** @returns the anchors of a page's headings, as GitHub makes them */
function anchorsOf(path: string): string[] {
	const headings = readFileSync(path, "utf8").matchAll(/^#+ (.*)$/gm);
	return Array.from(headings, ([, text]) =>
		text
			.toLowerCase()
			.replace(/[^\w\- ]/g, "")
			.replaceAll(" ", "-"),
	);
}

describe("links between pages", () => {
	it("lead to an existing file and heading", () => {
		let count = 0;
		for (const page of PAGES) {
			const prose = readFileSync(join(ROOT, page), "utf8").replace(/^```js\n.*?^```/gms, "");
			for (const [, link] of prose.matchAll(/\]\((?!https?:)([^)]+)\)/g)) {
				const [path, anchor] = link.split("#");
				const target = path === "" ? join(ROOT, page) : join(ROOT, dirname(page), path);
				assert.ok(existsSync(target), `${page}: there is no ${path}`);
				if (anchor !== undefined) assert.ok(anchorsOf(target).includes(anchor), `${page}: ${link} has no such heading`);
				count++;
			}
		}
		assert.ok(count > 50, `${count} links`);
	});

	it("name existing source files", () => {
		for (const page of PAGES)
			for (const [, path] of readFileSync(join(ROOT, page), "utf8").matchAll(
				/`((?:core|firmware|host|platform|scripts|sim|test)\/[\w./-]+)`/g,
			))
				assert.ok(existsSync(join(ROOT, path)), `${page}: there is no ${path}`);
	});

	it("lead from an index to every page", () => {
		for (const page of PAGES.filter((path) => path.startsWith("docs/") && !path.endsWith("README.md"))) {
			const folder = page.startsWith("docs/internals/") ? "docs/internals" : "docs";
			const index = readFileSync(join(ROOT, folder, "README.md"), "utf8");
			assert.ok(index.includes(`](${relative(folder, page)})`), `${folder}/README.md does not list ${page}`);
		}
	});
});

describe("citations of the manual", () => {
	it("in comments and messages lead to an existing page and heading", () => {
		const citations = matchesIn(/(?<![\w/])docs\/[\w/-]+\.md(#[\w-]+)?/g, /(?<!\.md)$/);
		assert.ok(citations.length > 100);
		const broken = citations.filter(({ text }) => {
			const [path, anchor] = text.split("#");
			return !PAGES.includes(path) || (anchor !== undefined && !anchorsOf(join(ROOT, path)).includes(anchor));
		});
		assert.deepEqual(broken, []);
	});
});
