/**
 * `npm run check -- NAME [options]`: runs a special check, or lists them all.
 * It needs only Node.js, because a check may be the one that installs the node modules.
 */
import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { constants } from "node:os";

const { scripts } = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8"));

/**
 * A check that was released as an npm script has its command in package.json. A new check has its command here, and its
 * program among the entries of .knip.json.
 * @type {Record<string, [name: string, command: string, summary: string][]>}
 */
const GROUPS = {
	"Many at once": [
		[
			"long",
			"node --import tsx scripts/verify/long/main.ts",
			"the checks of docs/evidence.md whose source has changed since their last pass",
		],
	],
	"In simulation": [
		["adoptions", scripts.adoptions, "`balsa adopt` sets up boards under faults"],
		["bugs", scripts.bugs, "how often `tryFaults` finds typical mistakes of programs"],
		["explore", scripts.explore, "Raft's invariants hold in every state of a small cluster"],
		["fuzz", scripts.fuzz, "every decoder survives nearly valid bytes"],
		[
			"machines",
			"node --import tsx test/site/machines.ts",
			"outputs rest, ages are never too low, and a fair share holds its total",
		],
		["power-cuts", scripts["power-cuts"], "the journal survives a power cut at every flash operation"],
		["pumps", scripts.pumps, "the pump example never runs two pumps, and replaces a dead one in time"],
		["retries", scripts.retries, "no repeated write is applied twice"],
		["rights", scripts["sim:rights"], "long simulations with users, and with clients that vanish"],
		["router", "node --import tsx scripts/verify/router/sweep.ts", "the pump keeps running while the router is away"],
		["sensors", scripts.sensors, "sleeping sensors write without costing a member its session"],
		["site", "node --import tsx test/site/main.ts", "whole sites keep their promises in a world that misbehaves"],
		["takeover", "node --import tsx test/release/takeover/main.ts", "how soon the job of a dead board moves"],
	],
	"On emulated boards": [
		["allocation", scripts.allocation, "boards allocate nothing in steady state"],
		["attack", scripts.attack, "boards with a key ignore replayed and forged datagrams"],
		["chaos", scripts.chaos, "power cuts under load lose no acknowledged write"],
		["demo", scripts.demo, "five boards elect, commit, fail and heal, step by step"],
		["flood", scripts.flood, "clients are served while the boards are flooded"],
		["gateway-flood", scripts["gateway-flood"], "the gateway serves others while a client asks too much"],
		["gateway-load", scripts["gateway-load"], "the gateway loses and doubles no write of many clients"],
		["hot-functions", scripts["hot-functions"], "where a board spends its instructions"],
		["large", scripts.large, "profile F keeps 10,000 keys through a power cut and a replacement"],
		[
			"page",
			"node host/build/setup.mjs --browser && BALSA_FLOOD_SECONDS=600 mocha --config=test/boards/.mocharc.json --forbid-pending --reporter=list test/boards/page.test.ts",
			"the boards' own page outlives a board, and twenty clients do not disturb the job",
		],
		["rolling", scripts.rolling, "members are replaced while clients write"],
		["soak", scripts.soak, "boards serve for hours under faults"],
		["updates", scripts.updates, "rolling updates survive bad images and power cuts"],
	],
	"On real boards": [
		[
			"hardware",
			"node --import tsx scripts/verify/hardware/main.ts",
			"three ESP32s serve, and survive hangs, crashes, resets and the loss of the Wi-Fi",
		],
	],
	"With other programs, engines and processors": [
		["moddable", scripts["check:moddable"], "the firmware and the examples build with a real Moddable SDK"],
		["oracle", scripts.oracle, "the store answers random commands as etcd does"],
		["patroni", scripts.patroni, "Patroni fails PostgreSQL over, with Balsa as its store"],
		["releases", scripts["check:releases"], "programs and members of each release work with today's code"],
		["riscv", scripts["check:riscv"], "the tests of test/processors pass on RV32IMC"],
		["sim-xs", scripts["sim:xs"], "the simulator gives the same traces in XS as in Node.js"],
		["xtensa", scripts["check:xtensa"], "the tests of test/processors pass on Xtensa"],
	],
	"Of the source and its tests": [
		["coverage", scripts.coverage, "which branches of the core its tests take"],
		["histories", scripts.histories, "the linearizability checker agrees with a brute-force search"],
		["mutants", scripts.mutants, "the tests notice deliberate mistakes"],
		["translator-mutants", scripts["mutants:translator"], "the tests notice deliberate mistakes in the translator"],
		["unused", scripts.unused, "no file, export or dependency is unused"],
	],
};
const CHECKS = Object.values(GROUPS).flat();

function printList() {
	const width = Math.max(...CHECKS.map(([name]) => name.length));
	console.log("usage: npm run check -- NAME [options]");
	for (const [title, checks] of Object.entries(GROUPS)) {
		console.log(`\n${title}:`);
		for (const [name, , summary] of checks) console.log(`  ${name.padEnd(width)}  ${summary}`);
	}
}

/**
 * Boards end when npm does, which their program expects to be its grandparent (host/system/ending.ts). So both shells
 * give up their place with `exec`: the one of npm, and this one.
 * @param {string} command
 * @param {string[]} options for the last program of the command
 */
function run(command, options) {
	const line = `${command.replace(/^(.* && )?/, "$1exec env ")} "$@"`;
	const child = spawn("sh", ["-c", line, "sh", ...options], { stdio: "inherit" });
	for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, (received) => child.kill(received));
	child.on("exit", (code, signal) => process.exit(signal === null ? code : 128 + constants.signals[signal]));
}

const [wanted = "--help", ...options] = process.argv.slice(2);
const [, command] = CHECKS.find(([name]) => name === wanted) ?? [];
if (command !== undefined) run(command, options);
else if (wanted === "--help" || wanted === "-h") printList();
else {
	console.error(`error: there is no check "${wanted}". \`npm run check\` lists the checks.`);
	process.exitCode = 2;
}
