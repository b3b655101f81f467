/**
 * Judges the machine stack of a chip by the depths that platform/qemu/chip/stack.c has printed. The emulated Cortex-M makes
 * the same calls as a chip, but its frames have other sizes. Above all, newlib's `jmp_buf` has 304 bytes on RISC-V, and
 * each running `async` function or level of `JSON.stringify` has one.
 */
import { Refusal } from "../../../platform/node/refusal.ts";
import { chipOf } from "../moddable/chips.ts";
import { type Creation, machineStackBytes } from "../toolchain/memory.ts";

/**
 * They are fitted to whole images on emulated chips, in bytes:
 *
 *                        Cortex-M          ESP32-C3   ESP32
 *   an async function      576, 1 buffer      848       336
 *   a second `add`       6,488, 9 buffers   8,176     3,924
 *   the pump             4,576, 4 buffers   5,364
 *
 * XS stops 1,024 bytes before the end of the stack. The SDK adds as much to the stack only on RISC-V.
 */
const RISCV = { scale: 1.2, jumpBytes: 157, offsetBytes: -1024, guardBytes: 0 };
const XTENSA = { scale: 0.75, jumpBytes: -96, offsetBytes: -80, guardBytes: 1024 };
/** The estimate may be too high by so much. */
const ERROR_BYTES = 256;
/** For a garbage collection or an interrupt in the deepest call. */
const RESERVE_BYTES = 768;
const CALLS_SHOWN = 12;

export const STACK_REPORTS = /^chip: stack (\d+) (\d+)\r?\n((?: at .*\r?\n)*)/gm;

export interface Stack {
	/** The deepest call on the machine stack, and the depth at which XS stops the board. */
	readonly stackBytes: number;
	readonly stackBytesMax: number;
	readonly stackWarning?: string;
}

function deepestIn(output: string, { jumpBytes, offsetBytes, scale }: typeof RISCV) {
	return Array.from(output.matchAll(STACK_REPORTS), ([, bytes, jumps, calls]) => ({
		bytes: Math.round(scale * Number(bytes) + jumpBytes * Number(jumps) + offsetBytes),
		calls,
	})).reduce((one, other) => (other.bytes > one.bytes ? other : one), { bytes: 0, calls: "" });
}

/**
 * @param chip undefined if the project names none. It then gets the figures of a C3, and at most a warning
 * @throws Refusal STACK_OVERFLOW
 */
export function judgeStack(output: string, creation: Creation, chip?: string): Stack {
	const judged = chip ?? "esp32c3";
	const frames = chipOf(judged).isRiscv ? RISCV : XTENSA;
	const { bytes, calls } = deepestIn(output, frames);
	const most = machineStackBytes(creation) - frames.guardBytes;
	const stack = { stackBytes: bytes, stackBytesMax: most };
	if (bytes + RESERVE_BYTES <= most) return stack;
	const enough = 1024 * Math.ceil((bytes + RESERVE_BYTES + frames.guardBytes) / 1024);
	const own = [...new Set(calls.match(/ at .*\(\.\/(?!balsa-).*\)/g))].slice(0, CALLS_SHOWN);
	const where = own.map((call) => `\n ${call}`).join("");
	if (chip !== undefined && bytes > most + ERROR_BYTES)
		throw new Refusal(
			"STACK_OVERFLOW",
			`the program needs about ${bytes} bytes of machine stack, and has ${most} on an ${chip}. Nest fewer async functions, or add "nativeStack": ${enough} to "creation" in manifest.json${where}`,
		);
	return {
		...stack,
		stackWarning: `STACK_TIGHT: the program needs about ${bytes} of ${most} bytes of machine stack on an ${judged}, so it may overflow. Nest fewer async functions, or add "nativeStack": ${enough} to "creation" in manifest.json${where}`,
	};
}
