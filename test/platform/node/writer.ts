/** A process that appends to a journal file as fast as it can, and prints each index once it is durable. */
import { writeSync } from "node:fs";
import { NodeFlash } from "../../../platform/node/drivers/flash.ts";
import { append, entry, opened, writeSnapshot } from "../../core/journal/model.ts";

const flash = new NodeFlash(process.argv[2], { size: 64 * 1024, sectorSize: 1024 });
const journal = opened(flash);
for (let index = journal.lastIndex + 1; index < journal.lastIndex + 2 + 1e6; index++) {
	journal.prepare();
	append(journal, index, [entry(1, index, 0, index % 150)]);
	writeSync(1, `${index}\n`);
	if (journal.log.ring.isCrowded && index - 1 > journal.snapshotIndex)
		writeSnapshot(journal, index - 1, 1, new Uint8Array(700).fill(index));
}
