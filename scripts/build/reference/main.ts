/** `npm run reference`: writes docs/reference from the source. test/docs/reference.test.ts fails if a page is stale. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { FOLDER, referencePages } from "./pages";

const pages = referencePages();
rmSync(FOLDER, { recursive: true, force: true });
mkdirSync(FOLDER);
for (const [name, text] of pages) writeFileSync(join(FOLDER, name), text);
console.log(`docs/reference: ${[...pages.keys()].join(", ")}`);
