/** The processors that QEMU emulates for us: how to compile and link for each, and how to run an image on it. */
import { join } from "node:path";
import { LWIP, QEMU } from "../../paths.ts";
import { cLibrary } from "./c-library.ts";

export interface Machine {
	readonly elf: string;
	/** A file of exactly 16 MiB for the flash; without it the flash is in memory and ends with the process. */
	readonly flash?: string | undefined;
	/** Path of the unix socket that the Ethernet controller connects to; without it there is no network. */
	readonly network?: string | undefined;
	/** Last byte of the MAC address, and of the IPv4 address: 1 to 99. */
	readonly id?: number | undefined;
}

export interface Processor {
	/** For people, and for the field `runtime` of a benchmark. */
	readonly name: string;
	/** The names of its compiler and binary tools begin with this. */
	readonly tools: string;
	readonly flags: readonly string[];
	/** The linker's options, without inputs. */
	readonly link: readonly string[];
	/** Our own C files: start-up and drivers. */
	readonly drivers: readonly string[];
	/** C files by other authors that the drivers and natives need, and their headers. */
	readonly library: { readonly sources: readonly string[]; readonly flags: readonly string[] };
	readonly emulator: string;
	/** @returns the emulator's arguments for the machine and its image */
	machine(machine: Machine): string[];
}

const filesIn = (folder: string, names: string): string[] => names.split(" ").map((name) => join(folder, `${name}.c`));

const ARM_FLAGS = ["-mcpu=cortex-m7", "-mthumb", "-mfpu=fpv5-d16", "-mfloat-abi=hard"];

/** The emulated board of `balsa start`, with Ethernet and the timing of a flash chip. */
export const CORTEX_M: Processor = {
	name: "Cortex-M7",
	tools: "arm-none-eabi-",
	get flags() {
		return [...ARM_FLAGS, ...cLibrary().flags];
	},
	get link() {
		return [...ARM_FLAGS, ...cLibrary().link, "-T", join(QEMU, "board/link.ld")];
	},
	get drivers() {
		const names = "start console copy clock watchdog entropy flash slots loader ethernet datagrams main";
		return [...filesIn(join(QEMU, "board"), names), ...cLibrary().sources];
	},
	library: {
		sources: [
			...filesIn(join(LWIP, "src/core"), "def inet_chksum init ip mem memp netif pbuf tcp tcp_in tcp_out timeouts udp"),
			...filesIn(join(LWIP, "src"), "core/ipv4/etharp core/ipv4/icmp core/ipv4/ip4 core/ipv4/ip4_addr netif/ethernet"),
		],
		flags: [`-I${join(QEMU, "board/lwip")}`, `-I${join(QEMU, "esp-idf")}`, "-isystem", join(LWIP, "src/include")],
	},
	emulator: "qemu-system-arm",
	machine: ({ elf, flash, id = 1, network }) => [
		...(flash === undefined
			? ["-M", "mps2-an500"]
			: [
					...["-M", "mps2-an500,memory-backend=psram"],
					...["-object", `memory-backend-file,id=psram,size=16M,mem-path=${flash},share=on`],
				]),
		...["-kernel", elf],
		...(network === undefined
			? ["-net", "none"]
			: [
					...["-netdev", `stream,id=lan,server=off,addr.type=unix,addr.path=${network}`],
					...["-net", `nic,netdev=lan,macaddr=52:54:00:00:00:${id.toString(16).padStart(2, "0")}`],
				]),
	],
};

/** Where a bare processor has the flash file, from the start of its memory (platform/qemu/bare/link.ld). */
const EXTERNAL_OFFSET = 0x100_0000;

/** The linker's options for a processor without devices. */
const bareLink = (memoryStart: number): string[] => [
	`-Wl,--defsym=memoryStart=${memoryStart}`,
	...["-T", join(QEMU, "bare/link.ld")],
];

/** The machine gets a copy of the flash file, so the file does not change. */
const bareFlash = (memoryStart: number, flash: string | undefined): string[] =>
	flash === undefined ? [] : ["-device", `loader,file=${flash},addr=${memoryStart + EXTERNAL_OFFSET},force-raw=on`];

const RISCV_MEMORY = 0x8000_0000;

/** The instruction set of the ESP32-C3 and C6, with doubles in software. `npm run setup -- --riscv` installs its tools. */
export const RISCV: Processor = {
	name: "RV32IMC",
	tools: "riscv64-unknown-elf-",
	flags: ["-march=rv32imc", "-mabi=ilp32", "--specs=picolibc.specs"],
	// Debian has no libraries for rv32imc. Those for rv32im only lack the short forms of the same instructions.
	link: ["-march=rv32im", "-mabi=ilp32", "--specs=picolibc.specs", ...bareLink(RISCV_MEMORY)],
	drivers: filesIn(QEMU, "bare/main bare/drivers bare/rounding riscv/processor"),
	library: { sources: [], flags: [] },
	emulator: "qemu-system-riscv32",
	machine: ({ elf, flash }) => [
		...["-M", "virt", "-cpu", "rv32,a=off,f=off,d=off", "-bios", "none", "-kernel", elf],
		...bareFlash(RISCV_MEMORY, flash),
	],
};

const XTENSA_MEMORY = 0x6000_0000;

/**
 * The only Xtensa for which Debian has a compiler. It traps on an unaligned access, but lacks the register windows of the
 * ESP32 and S3. `npm run setup -- --xtensa` installs its tools.
 */
export const XTENSA: Processor = {
	name: "Xtensa lx106",
	tools: "xtensa-lx106-elf-",
	flags: ["-mlongcalls", "-mtext-section-literals"],
	link: bareLink(XTENSA_MEMORY),
	drivers: filesIn(QEMU, "bare/main bare/drivers bare/rounding xtensa/processor xtensa/arithmetic"),
	library: { sources: [], flags: [] },
	emulator: "qemu-system-xtensa",
	// With -kernel, the processor would not start at the entry.
	machine: ({ elf, flash }) => [
		...["-M", "sim", "-cpu", "lx106", "-device", `loader,file=${elf},cpu-num=0`],
		...bareFlash(XTENSA_MEMORY, flash),
	],
};
