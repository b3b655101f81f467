/** The C drivers of an ESP32 run on this machine: in XS, over the real lwIP and the models of model/, with sanitizers. */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { buildHost } from "../../../host/build/emulated/build.ts";
import { HOST_COMPILER } from "../../../host/build/toolchain/engine.ts";
import { compileObjects } from "../../../host/build/toolchain/objects.ts";
import { BUILD, LWIP, ROOT } from "../../../host/paths.ts";
import { must } from "../../../host/system/process.ts";
import { describeXs } from "../../xs-tools.ts";
import { espHeaders } from "./esp-headers.ts";

const HERE = import.meta.dirname;
const FOLDER = join(BUILD, "esp32-drivers");
const DRIVERS = join(ROOT, "platform/moddable");
const LWIP_CORE = "def dns inet_chksum init ip mem memp netif pbuf timeouts udp ipv4/igmp ipv4/ip4 ipv4/ip4_addr".split(
	" ",
);
const SOURCES = [
	...["datagram", "multicast", "partition", "time-socket"].map((name) => join(DRIVERS, `${name}.c`)),
	...["messages", "nor", "radio", "threads"].map((name) => join(HERE, "model", `${name}.c`)),
	...["api/tcpip", ...LWIP_CORE.map((name) => `core/${name}`)].map((name) => join(LWIP, "src", `${name}.c`)),
];

/** @returns a native module with those functions of a file of declarations whose names match */
function bind(path: string, prefix: string, wanted = /./) {
	const names = readFileSync(`${path}.d.ts`, "utf8").match(/(?<=^export function )\w+/gm) ?? [];
	const javascript = join(FOLDER, `${basename(path)}.js`);
	const lines = names
		.filter((name) => wanted.test(name))
		.map((name) => `export function ${name}() @ "${prefix}${name}";\n`);
	writeFileSync(javascript, lines.join(""));
	return { name: basename(path), javascript, sources: [], replaces: [path] };
}

/** What a program is made of. The folder for the modules must exist when `modules` is called. */
interface Parts {
	readonly sources: readonly string[];
	readonly modules: () => ReturnType<typeof bind>[];
	readonly link: readonly string[];
}

const INPUT_AND_OUTPUT: Parts = {
	sources: SOURCES,
	modules: () => [
		bind(join(DRIVERS, "natives"), "xs_balsa_", /^(datagram|multicast|partition|time)/),
		bind(join(HERE, "model/model"), "xs_model_"),
	],
	link: [],
};

const MEMORY: Parts = {
	sources: [join(ROOT, "platform/native/crypto.c"), join(DRIVERS, "gauges.c"), join(HERE, "model/heap.c")],
	modules: () => [
		bind(join(DRIVERS, "natives"), "xs_balsa_", /^heap/),
		bind(join(HERE, "model/heap"), "xs_model_"),
		bind(join(HERE, "model/psa"), "xs_crypto_"),
	],
	link: ["-Wl,--wrap=psa_aead_decrypt", "-lmbedcrypto"],
};

const OUTPUTS: Parts = {
	sources: [join(DRIVERS, "job-outputs.c"), join(HERE, "model/gpio.c")],
	modules: () => [bind(join(DRIVERS, "natives"), "xs_balsa_", /^output/), bind(join(HERE, "model/gpio"), "xs_model_")],
	link: [],
};

/** What the SDK makes of `"defines": { "balsa": { "keepPins": [7, 99] } }`. */
const KEEP_PINS = "-DMODDEF_BALSA_KEEPPINS={7, 99}";

const RADIO: Parts = {
	sources: [join(DRIVERS, "radio.c"), join(HERE, "model/wifi.c"), join(HERE, "model/messages.c")],
	modules: () => [
		bind(join(DRIVERS, "natives"), "xs_balsa_", /^(radio|espNow)/),
		bind(join(HERE, "model/model"), "xs_model_", /Queue$/),
		bind(join(HERE, "model/wifi"), "xs_model_"),
	],
	link: [],
};

async function run(program: string, sanitizers: string, parts = INPUT_AND_OUTPUT, ...defines: string[]): Promise<void> {
	const sanitize = [`-fsanitize=${sanitizers}`, "-fno-sanitize-recover=all"];
	const flags = [...espHeaders(FOLDER), "-DESP_PLATFORM", ...defines, "-O0", "-Wall", "-Werror", ...sanitize];
	const sources = parts.sources.map((path) => ({ path, flags, includes: [HERE, join(ROOT, "platform")] }));
	const objects = await compileObjects({ title: program, compiler: HOST_COMPILER, sources, report: () => {} });
	const { path } = await buildHost({
		entry: join(HERE, `${program}.firmware.ts`),
		name: `test-esp32-${program}`,
		modules: parts.modules(),
		link: [...objects, ...sanitize, ...parts.link],
	});
	assert.equal(await must(path, [], { timeoutMs: 300_000 }), "done\n");
}

describeXs("the drivers of an ESP32", () => {
	it("account for each datagram with a slow script, full queues and a flood", () =>
		run("sockets", "address,undefined"));
	it("have no data race between lwIP and the script", () => run("sockets", "thread"));
	it("look a time server up, and take only its packets", () => run("time-socket", "address,undefined"));
	it("lose only frames of ESP-NOW to a flood, a wrong length or a failing radio, and scan and join one channel", () =>
		run("radio", "address,undefined", RADIO));
	it("have no data race between the Wi-Fi task and the script", () => run("radio", "thread", RADIO));
	it("keep a journal through power cuts, and feed the watchdog in a format", () =>
		run("partition", "address,undefined"));
	it("lose only a datagram if the cipher finds no memory, and count no garbage as used", () =>
		run("memory", "undefined", MEMORY));
	it("switch a job's outputs off at their deadline, and release all outputs at a restart, a boot and an overdue onStop", () =>
		run("outputs", "undefined", OUTPUTS, KEEP_PINS));
	it("keep that deadline in a build whose light sleep stops the tick", () =>
		run("outputs", "undefined", OUTPUTS, KEEP_PINS, "-DCONFIG_FREERTOS_USE_TICKLESS_IDLE"));
});
