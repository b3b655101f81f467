/** Editions of the boards' firmware, good and bad, and their way to the boards with `balsa update`. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildFirmware, buildProgress } from "../../host/build/board-firmware.ts";
import { main } from "../../host/cli/main.ts";
import { expect } from "../../host/emulator/expect.ts";
import { MEMBERS } from "../../host/emulator/local-cluster.ts";
import { statePath } from "../../host/emulator/state.ts";
import type { Boards } from "../harness/boards/boards.ts";
import { balsa } from "../harness/boards/command.ts";

/** By profile. */
const EDITIONS = {
	A: { entry: "scripts/verify/firmware/updates-a.firmware.ts", name: "editions-a" },
	M: { entry: "scripts/verify/firmware/updates.firmware.ts", name: "editions" },
};
/** As in firmware/edition.ts. */
const BLANK_EDITION = "edition ................";
const PATIENCE_MS = 60_000;

/** Makes editions of the firmware, sends them to the boards, and checks what runs. */
export class Updates {
	readonly #boards: Boards;
	readonly #firmware: Buffer;

	private constructor(boards: Boards, firmware: Buffer) {
		this.#boards = boards;
		this.#firmware = firmware;
	}

	static async build(boards: Boards, profile: keyof typeof EDITIONS = "M"): Promise<Updates> {
		const path = await buildFirmware(buildProgress, EDITIONS[profile]);
		return new Updates(boards, readFileSync(path));
	}

	/** @returns the path of a file with that edition, until the next call */
	edition(name: string): string {
		const path = join(this.#boards.folder, "edition.elf");
		const text = `edition ${name}`.padEnd(BLANK_EDITION.length);
		writeFileSync(path, this.#firmware.toString("latin1").replaceAll(BLANK_EDITION, text), "latin1");
		return path;
	}

	/** Runs `balsa update`. @param hear gets each stage @returns the error; "" if there is none */
	async send(words: readonly string[], hear: (line: string) => void = () => {}): Promise<string> {
		let last = "";
		process.env["BALSA_STATE"] = statePath(this.#boards.folder);
		const code = await main(["update", ...words], { out: () => {}, error: (line) => hear((last = line)) });
		return code === 0 ? "" : last;
	}

	/** @throws Unmet unless a bad edition ends at the first board, and all boards then run what they ran before */
	async sendBad(flaw: string): Promise<void> {
		const path = this.edition(flaw);
		const images = async () => (await balsa(this.#boards, "update", path, "--check")).output;
		const before = await images();
		let restarts = 0;
		const error = await this.send([path], (line) => (restarts += Number(line.endsWith("restarts"))));
		expect(error.includes("ROLLED_BACK") && restarts === 1, "one board to try the bad image and return", error);
		const after = await images();
		expect(after === before, before, after);
	}

	async cutPower(ids: readonly number[]): Promise<void> {
		const members = ids.map((id) => this.#boards.cluster.member(id));
		await Promise.all(members.map((member) => member.switchOff()));
		await Promise.all(members.map((member) => member.switchOn()));
	}

	/** @throws Unmet unless the boards boot that edition after a power cut, as their consoles tell */
	async expectEdition(name: string, ids: readonly number[]): Promise<void> {
		const log = (id: number) => readFileSync(this.#boards.cluster.member(id).record.log, "utf8");
		const lengths = ids.map((id) => log(id).length);
		await this.cutPower(ids);
		await this.#boards.leader(MEMBERS, 1, PATIENCE_MS);
		for (const [at, id] of ids.entries()) {
			const printed = log(id).slice(lengths[at]);
			expect(printed.includes(`edition ${name}\n`), `board ${id} to boot edition ${name}`, printed);
		}
	}
}
