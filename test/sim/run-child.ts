/** Runs seeds in its own process: prints how each one ends, then a line about the process itself. */
import { GCProfiler } from "node:v8";
import { perform } from "../../scripts/verify/sim-xs/program.ts";

const profiler = new GCProfiler();
profiler.start();
perform({ kind: "runs", seeds: process.argv.slice(2).map(Number) }, console.log);
const collections = profiler.stop().statistics.length;
console.log(JSON.stringify({ collections, folder: process.cwd(), year: new Date().getUTCFullYear() }));
