/** Measures the machine stack of the ESP32's whole firmware on RV32IMC, with a user's callbacks on top. */
import { join } from "node:path";
import { buildBoard } from "../../../../host/build/emulated/build.ts";
import { RISCV } from "../../../../host/build/toolchain/processors.ts";
import { QEMU } from "../../../../host/paths.ts";
import { profileNamed } from "../../../../platform/node/member/profile.ts";
import { NO_UPDATES, runOnBoard, standIns } from "../budget.ts";

/** As in peers.ts. */
const MEMBERS = 3;
/** Room for all members in one engine. */
const MEMORY = { slots: 24_576, chunkBytes: 786_432, stackSlots: 1024, names: 256, isLarge: true };
const COLLECTION = join(QEMU, "bare/collection");
/** By profile: the last stage of stack.firmware.ts. */
const LAST_STAGES = Object.freeze({ A: /recovery by force$/, F: /a range is deleted$/ });

export interface StackUse {
	readonly profile: string;
	readonly stage: string;
	/** Bytes of the machine stack: for the deepest call, and for the deepest garbage collection beyond its caller. */
	readonly callBytes: number;
	readonly collectionBytes: number;
	/** The peak of the engine's own stack since the start. */
	readonly stackSlots: number;
}

/**
 * @param isInterpreted true for the image of a plain `mcconfig`
 * @returns the use in each stage, and the bytes of the deepest call with the deepest collection on top of it
 */
export async function measureStack(isInterpreted = false): Promise<{ stages: StackUse[]; peakBytes: number }> {
	const { path } = await buildBoard({
		entry: join(import.meta.dirname, "stack.firmware.ts"),
		name: "esp32-stack",
		memory: MEMORY,
		processor: RISCV,
		isInterpreted,
		// The scenario stands in for the SDK's event loop. As compact code, it would add passages that a chip does not have.
		chooses: (title) => /^(core|application|firmware|platform)\//.test(title),
		modules: [
			{ name: "collection", javascript: `${COLLECTION}.js`, sources: [`${COLLECTION}.c`], replaces: [COLLECTION] },
		],
		plugins: [standIns("./stack/peers"), NO_UPDATES],
	});
	const stages: StackUse[] = [];
	for (const [profile, lastStage] of Object.entries(LAST_STAGES)) {
		const output = await runOnBoard(path, new Uint8Array(MEMBERS * profileNamed(profile).partitionBytes), RISCV);
		const found = (output.match(/^\{.*"callBytes".*/gm) ?? []).map((line) => ({ profile, ...JSON.parse(line) }));
		// Any other exception would have ended a callback before its deepest call.
		if (!lastStage.test(found.at(-1)?.stage) || /has thrown (?!Error: a mistake)/.test(output))
			throw new Error(`the firmware did not get through:\n${output}`);
		stages.push(...found);
	}
	const most = (field: "callBytes" | "collectionBytes") => Math.max(...stages.map((use) => use[field]));
	return { stages, peakBytes: most("callBytes") + most("collectionBytes") };
}
