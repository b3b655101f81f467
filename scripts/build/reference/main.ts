/**
 * `npm run reference`: writes docs/reference from the source, and the version of package.json into the firmware. Tests
 * fail while either is stale.
 */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT, VERSION } from "../../../host/paths.ts";
import { FOLDER, referencePages } from "./pages.ts";

const pages = referencePages();
rmSync(FOLDER, { recursive: true, force: true });
mkdirSync(FOLDER);
for (const [name, text] of pages) writeFileSync(join(FOLDER, name), text);
console.log(`docs/reference: ${[...pages.keys()].join(", ")}`);

const improv = join(ROOT, "firmware/board/serial/improv.ts");
writeFileSync(improv, readFileSync(improv, "utf8").replace(/(?<=const VERSION = ")[^"]*/, VERSION));
