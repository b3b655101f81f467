/** Writes golden files with the code of this checkout: `node test/stored/make-tally.ts COMMIT` (README.md). */
import { writeFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { HIGHEST_LEVEL } from "../../core/level.ts";
import { PROFILE_A } from "../../core/limits.ts";
import { DONE } from "../../core/reasons.ts";
import { STATE_BYTES_MAX, Tally } from "../sim/tally.ts";
import { TallySite } from "../sim/tally-site.ts";
import { Golden } from "./golden.ts";

const golden = new Golden(`commit-${process.argv[2]}`);
const site = new TallySite({ level: HIGHEST_LEVEL, machine: () => new Tally(STATE_BYTES_MAX.A) });
const send = () => site.end(site.begin(0, DONE, PROFILE_A.commandBytes));
while (!site.world.nodes.every((node) => node.replica?.member?.snapshots.taken)) send();
for (let behind = 0; behind < 20; behind++) send();
const { checksum, revision } = site.settle();
for (const { flash, id } of site.world.nodes)
	writeFileSync(golden.path(`tally-${id}.flash.gz`), gzipSync(flash.bytes), { flag: "wx" });
writeFileSync(golden.path("tally.json"), `${JSON.stringify({ checksum, revision }, null, "\t")}\n`, { flag: "wx" });
