/**
 * `npm run check -- NAME [options]`: runs a special check, or lists them all.
 * It needs only Node.js, because a check may be the one that installs the node modules.
 */

const node = (program) => `node --import ./scripts/compile-cache.mjs ${program}`;
const afterSetup = (option, command) => `node host/build/setup.mjs ${option} && ${command}`;
const onBoards = (program) => afterSetup("--boards", node(program));

/**
 * The program of each check is also among the entries of .knip.json.
 * @type {Record<string, [name: string, command: string, summary: string][]>}
 */
const GROUPS = {
	"In simulation": [
		["bugs", node("scripts/verify/bugs/main.ts"), "how often `tryFaults` finds typical mistakes of programs"],
		["explore", node("scripts/verify/explore.ts"), "Raft and the sessions are safe in every state of a small cluster"],
		["fuzz", node("test/sweeps/fuzz.ts"), "every decoder survives nearly valid bytes"],
		["power-cuts", node("test/sweeps/power-cuts.ts"), "the journal survives a power cut at every flash operation"],
		["site", node("test/site/main.ts"), "whole sites keep their promises in a world that misbehaves"],
		["site-comparison", node("test/site/compare.ts"), "no bad night is clearly worse than with the last release"],
		["takeover", node("test/release/takeover/main.ts"), "how soon the job of a dead board moves"],
	],
	"On emulated boards": [
		[
			"soak",
			onBoards("scripts/verify/soak.ts"),
			"boards under load lose nothing in power cuts, floods, updates and changes of members",
		],
		[
			"chips",
			node("scripts/verify/hardware/chips/main.ts"),
			"the real image serves on three emulated ESP32-C6 chips, and survives crashes and power cuts",
		],
	],
	"On real boards": [
		[
			"hardware",
			node("scripts/verify/hardware/main.ts"),
			"three ESP32s serve, and survive hangs, crashes, resets and the loss of the Wi-Fi",
		],
	],
	"With other programs, engines and processors": [
		[
			"moddable",
			node("scripts/build/check-moddable.ts"),
			"the firmware and the examples build with a real Moddable SDK",
		],
		[
			"oracle",
			"node host/build/setup/programs.mjs && node --import ./scripts/compile-cache.mjs scripts/verify/oracle.ts",
			"the store answers random commands as etcd does",
		],
		[
			"releases",
			"node host/build/setup.mjs && mocha --forbid-pending --reporter=list --parallel --jobs=$(node -p 'os.availableParallelism().toString()') test/release",
			"programs and members of the previous release work with today's code",
		],
		[
			"riscv",
			"node host/build/setup.mjs --riscv && BALSA_PROCESSOR=riscv mocha --forbid-pending --reporter=list test/processors",
			"the tests of test/processors pass on RV32IMC",
		],
		["sim-xs", onBoards("scripts/verify/sim-xs.ts"), "the simulator gives the same traces in XS as in Node.js"],
		[
			"xtensa",
			"node host/build/setup.mjs --xtensa && BALSA_PROCESSOR=xtensa mocha --forbid-pending --reporter=list test/processors",
			"the tests of test/processors pass on Xtensa",
		],
	],
	"Of the source and its tests": [
		["coverage", node("scripts/verify/coverage.ts"), "which branches of the core its tests take"],
		["mutants", node("scripts/verify/mutants.ts"), "the tests notice deliberate mistakes"],
		[
			"translator-mutants",
			afterSetup("--riscv", node("scripts/verify/mutants.ts --translator")),
			"the tests notice deliberate mistakes in the translator",
		],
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
 * Boards end when npm does, because their program watches its parent (host/system/ending.ts). So npm's shell, this
 * process and the shell that it starts each give up their place, and the program need not look for npm behind a shell.
 * @param {string} command
 * @param {string[]} options for the last program of the command
 */
function run(command, options) {
	const line = `${command.replace(/^(.* && )?/, "$1exec env ")} "$@"`;
	delete process.env["npm_lifecycle_event"];
	process.execve("/bin/sh", ["sh", "-c", line, "sh", ...options], process.env);
}

const [wanted = "--help", ...options] = process.argv.slice(2);
const [, command] = CHECKS.find(([name]) => name === wanted) ?? [];
if (command !== undefined) run(command, options);
else if (wanted === "--help" || wanted === "-h") printList();
else {
	console.error(`error: there is no check "${wanted}". \`npm run check\` lists the checks.`);
	process.exitCode = 2;
}
