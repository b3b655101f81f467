/** `npm run check -- hardware` on three emulated boards, through their consoles. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PROFILE_A } from "../../core/limits.ts";
import { buildApplication } from "../../host/build/application-firmware.ts";
import { OUTPUTS } from "../../host/build/toolchain/engine.ts";
import { CORTEX_M } from "../../host/build/toolchain/processors.ts";
import { startLocalCluster } from "../../host/emulator/local-cluster.ts";
import { consolePath } from "../../host/emulator/terminal.ts";
import { PROGRAM } from "../../scripts/verify/hardware/bench.ts";
import { IDS } from "../../scripts/verify/hardware/main.ts";
import { Program } from "./program.ts";

const IMAGE = join(OUTPUTS.board, "hardware-check.elf");
const SSID = "the barn";
const ENVIRONMENT = {
	BALSA_WIFI_PASSWORD: "not in any report",
	NODE_OPTIONS: `--import=${new URL("loopback-only.mjs", import.meta.url)}`,
};
/** `bx lr` */
const RETURN = 0x4770;

type Check = (...words: string[]) => Promise<{ code: number | string; output: string }>;

/** @returns the image, in which a function of C returns at once. That needs no new build */
function withEmpty(name: string): Buffer {
	const listing = execFileSync(`${CORTEX_M.tools}objdump`, ["--file-offsets", `--disassemble=${name}`, IMAGE]);
	const [, offset] = new RegExp(`<${name}> \\(File Offset: (\\w+)\\):`).exec(listing.toString()) ?? [];
	const image = readFileSync(IMAGE);
	image.writeUInt16LE(RETURN, Number(offset));
	return image;
}

async function onBlankBoards(image: Buffer, test: (check: Check, folder: string) => Promise<void>): Promise<void> {
	const folder = mkdtempSync(join(tmpdir(), "bh-"));
	const firmware = join(folder, "image.elf");
	writeFileSync(firmware, image);
	const cluster = await startLocalCluster(firmware, { folder, members: IDS, isBlank: true, hasKey: true }, PROFILE_A);
	const ports = IDS.map((id) => consolePath(folder, id));
	const usual = [...ports, "--pin", "4", "--ssid", SSID, "--brief", "--folder", join(folder, "check")];
	try {
		await test(async (...words) => {
			const program = new Program(process.execPath, ["scripts/check.mjs", "hardware", ...usual, ...words], ENVIRONMENT);
			const code = await program.ended();
			assert.doesNotMatch(program.output, /would leave the computer/);
			return { code, output: program.output };
		}, folder);
	} finally {
		await cluster.stop();
		rmSync(folder, { recursive: true, force: true });
	}
}

describe("the hardware check on emulated boards", () => {
	before(() => buildApplication(IMAGE, { program: join(PROGRAM, "main.js"), profile: "A" }, () => {}));

	it("passes, reports its figures without secrets, and then refuses the boards as members", () =>
		onBlankBoards(readFileSync(IMAGE), async (check, folder) => {
			const { code, output } = await check();
			assert.equal(code, 0, output);
			const read = (...path: string[]) => readFileSync(join(folder, ...path), "utf8");
			const report = read("check", "report.txt");
			if (process.env["BALSA_VERBOSE"]) console.log(report);
			assert.match(report, /^Balsa .* on three EMULATED boards/);
			assert.deepEqual(report.match(/(?<=^skipped )\w+/gm), ["mdns", "syslog"]);
			for (const figure of ["takeover after", "worst turn", "free in XS", "until ready:", "the job ran for"])
				assert.match(report, new RegExp(`${figure} [0.]*[1-9]`));
			const [key] = /[0-9a-f]{64}/.exec(read("check", "cluster.key")) ?? [""];
			for (const secret of [SSID, ENVIRONMENT.BALSA_WIFI_PASSWORD, key]) assert.ok(!output.includes(secret), secret);
			const pins = IDS.flatMap((id) => read("log", `${id}.log`).match(/^pin \d+/gm) ?? []);
			assert.deepEqual(new Set(pins), new Set(["pin 4"]));

			const again = await check();
			assert.equal(again.code, 1);
			assert.match(again.output, /^NOT_BLANK: .*console\/1: /);
			assert.match((await check("--pin", "16")).output, /pin 16 is the TX line/);
		}));

	it("fails without the timer of the outputs, and without the release of the pins", async () => {
		const fails = (name: string, step: string, line: RegExp) =>
			onBlankBoards(withEmpty(name), async (check) => {
				const { code, output } = await check("--only", step);
				assert.equal(code, 1, output);
				assert.match(output, line);
			});
		await Promise.all([
			fails("startOutputTimer", "hang", /^FAILED +hang +expected the timer to switch the pin off/m),
			fails("releasePins", "crash", /^FAILED +crash +expected the restart to release the pin/m),
		]);
	});
});
