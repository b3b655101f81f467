/** `npm start`: builds the firmware, boots five boards, waits for their leader, and shows what they do until Ctrl-C. */
import { join, relative, resolve } from "node:path";
import { createLogUpdate } from "log-update";
import { profileNamed } from "../../platform/node/profile";
import {
	type BoardProfile,
	boardProfileOption,
	buildFirmware,
	buildProgress,
	INTERPRETER_HELP,
} from "../build/board-firmware";
import { ROOT } from "../build/firmware/paths";
import { must } from "../build/firmware/process";
import { npmCommand } from "../cli/npm-command";
import { checkTools } from "./board-process";
import type { Cluster } from "./cluster";
import { ensureKey } from "./cluster-key";
import { profileIn } from "./cluster-profile";
import { onEnding } from "./ending";
import { waitFor } from "./expect";
import { MEMBERS, startLocalCluster } from "./local-cluster";
import { CLUSTER_FOLDER } from "./state";
import { closingLine, leaderOf, screen, statusLine, summary, whatToType } from "./view/screen";
import { UnusableFlash } from "./view/unusable-flash";
import { timeOfDay, Watch } from "./view/watch";

const LEADER_MS = 30_000;
/** Refreshes the screen at most ten times a second. */
const FRAME_MS = 100;
const STATUS_LINE_MS = 5000;
const GOODBYE = "The boards have ended.";

const { stdout } = process;
const isTerminal = stdout.isTTY === true;
const watch = new Watch();
const draw = createLogUpdate(stdout);
let cluster: Cluster | undefined;
let timer: NodeJS.Timeout | undefined;
let isEnding = false;

function say(line: string): void {
	if (isTerminal) draw(line);
	else console.log(line);
}

function showScreen(): void {
	const size = { columns: stdout.columns, rows: stdout.rows, hasColors: stdout.hasColors() };
	let isNew = true;
	watch.onChange = () => (isNew = true);
	stdout.on("resize", () => (isNew = true));
	timer = setInterval(() => {
		watch.look();
		if (!isNew) return;
		isNew = false;
		Object.assign(size, { columns: stdout.columns, rows: stdout.rows });
		draw(screen({ members: watch.members, events: watch.events, folder: shownFolder }, size).join("\n"));
	}, FRAME_MS);
}

function showLines(): void {
	for (const line of [...whatToType(leaderOf(watch.members)?.id ?? MEMBERS[0]), closingLine(shownFolder)])
		console.log(line);
	let lastMs = performance.now();
	timer = setInterval(() => {
		watch.look();
		if (performance.now() - lastMs < STATUS_LINE_MS) return;
		lastMs = performance.now();
		console.log(`${timeOfDay()}  ${statusLine(watch.members)}`);
	}, FRAME_MS);
}

async function start(): Promise<void> {
	const startMs = performance.now();
	if (!isTerminal) watch.onEvent = (line) => console.log(line);
	checkTools();
	const unusable = new UnusableFlash();
	const profile = profileIn(folder, wanted);
	say("Building the firmware of the boards …");
	const firmware = await buildFirmware(buildProgress, {
		hasKey: ensureKey(folder, key) !== undefined,
		isInterpreted: interpreter,
		profile,
	});
	// The first run of `balsa` makes its bundle, which takes a second.
	await must(process.execPath, [join(ROOT, "scripts/cli/balsa.mjs"), "--help"]);
	say("Booting five boards …");
	cluster = await startLocalCluster(
		firmware,
		{
			folder,
			hasKey: key,
			say: (id, text, console) => {
				if (console) unusable.hear(id, text);
				watch.hear(id, text, console);
			},
		},
		profileNamed(profile).limits,
	);
	await watch.begin(cluster);
	say("Waiting for a leader …");
	await waitFor(
		"a leader",
		LEADER_MS,
		() => {
			unusable.check(MEMBERS.length, shownFolder);
			return watch.members;
		},
		(members) => leaderOf(members) !== undefined,
		(members) => `${summary(members)} ${watch.events.at(-1) ?? ""}`,
	);
	if (isTerminal) showScreen();
	else {
		console.log(`Ready after ${((performance.now() - startMs) / 1000).toFixed(1)} s: ${summary(watch.members)}`);
		showLines();
	}
}

async function end(code: number, line: string): Promise<void> {
	if (isEnding) return;
	isEnding = true;
	clearInterval(timer);
	watch.end();
	watch.onEvent = () => {};
	watch.onChange = () => {};
	await cluster?.stop();
	if (isTerminal) draw.done();
	if (code === 0) console.log(line);
	else console.error(line);
	process.exit(code);
}

const {
	folder,
	interpreter,
	key,
	profile: wanted,
} = npmCommand("start", "Boots five emulated boards as one cluster and shows what they do, until Ctrl-C.")
	.option(
		"--folder <dir>",
		"folder that keeps the boards' data for the next start; remove it to start a new cluster. `balsa` finds a cluster in another folder by BALSA_STATE=DIR/state.json",
		CLUSTER_FOLDER,
	)
	.option("--no-key", "a new cluster gets no secret key: anyone in its network can change everything")
	.option("--interpreter", INTERPRETER_HELP)
	.addOption(boardProfileOption("a new cluster has M by default, and keeps its profile"))
	.parse()
	.opts<{ folder: string; interpreter?: boolean; key: boolean; profile?: BoardProfile }>();

const shownFolder = relative(process.cwd(), resolve(folder)) || ".";

onEnding(() => void end(0, GOODBYE));
// The terminal is gone, so Ctrl-C cannot end the boards.
stdout.on("error", () => void end(0, GOODBYE));
start().catch((error: Error) => void end(1, `npm start: ${error.message}`));
