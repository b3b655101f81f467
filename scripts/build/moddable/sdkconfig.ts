/**
 * ESP-IDF's configuration for one target of the SDK. mcconfig takes a single folder of such settings, so either the
 * target's or Balsa's would be lost. This file merges them, and adds what depends on the chip.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { ROOT } from "../firmware/paths";
import { BuildFailed, configure } from "./build";

const FILE = "sdkconfig.defaults";
const OWN = join(ROOT, "platform/moddable/sdkconfig", FILE);
/** By chip: the level nearest to 2.80 V (ESP-IDF 6.0, Kconfig.power). Flash chips are specified from 2.7 V on. */
const BROWN_OUT_LEVELS: { readonly [chip: string]: number } = { esp32: 7, esp32c3: 5, esp32c6: 5, esp32s3: 4 };
/** Settings of which only one can be on. */
const CHOICES = [
	/^CONFIG_ESPTOOLPY_FLASHSIZE_\d+MB$/,
	/^CONFIG_ESP_BROWNOUT_DET_LVL_SEL_/,
	/^CONFIG_ESP_CONSOLE_(NONE|UART_DEFAULT|UART_CUSTOM|USB_CDC|USB_SERIAL_JTAG)$/,
];

export interface Target {
	readonly chip: string;
	/** True if the board's connector leads to the chip's own USB port, and not to a UART. */
	readonly hasUsb: boolean;
	/** The target's own settings. */
	readonly sdkconfig: string;
}

/** @returns the target's settings, with Balsa's over them @throws BuildFailed for a chip whose levels are not known here */
export function mergeSdkconfig({ chip, hasUsb, sdkconfig }: Target, flashMegabytes?: number): string {
	const level = BROWN_OUT_LEVELS[chip];
	if (level === undefined)
		throw new BuildFailed(
			`Balsa has no settings for an ${chip}: choose a target with one of ${Object.keys(BROWN_OUT_LEVELS).join(", ")}`,
		);
	const ofChip = [`CONFIG_ESP_BROWNOUT_DET_LVL_SEL_${level}=y`, hasUsb ? "CONFIG_ESP_CONSOLE_USB_SERIAL_JTAG=y" : ""];
	if (flashMegabytes !== undefined)
		// The first line turns off the default of the SDK.
		ofChip.push("CONFIG_ESPTOOLPY_FLASHSIZE_4MB=n", `CONFIG_ESPTOOLPY_FLASHSIZE_${flashMegabytes}MB=y`);
	const values = new Map<string, string>();
	for (const [, name, value] of [sdkconfig, readFileSync(OWN, "utf8"), ...ofChip]
		.join("\n")
		.matchAll(/^(CONFIG_\w+)=(.*)$/gm)) {
		const choice = value === "y" ? CHOICES.find((pattern) => pattern.test(name)) : undefined;
		for (const other of values.keys()) if (choice?.test(other)) values.set(other, "n");
		values.set(name, value);
	}
	return Array.from(values, ([name, value]) => `${name}=${value}\n`).join("");
}

/** Asks mcconfig about a target, with an application that sets nothing. */
function describeTarget(sdk: string, scratch: string, name: string): Target {
	const manifest = join(scratch, "manifest.json");
	writeFileSync(
		manifest,
		JSON.stringify({ build: { NAME: "empty" }, include: "$(MODDABLE)/examples/manifest_base.json" }),
	);
	const makefile = readFileSync(configure(sdk, scratch, manifest, "empty", name).makefile, "utf8");
	const setting = (variable: string) =>
		new RegExp(`^${variable} = (.*)$`, "m").exec(makefile)?.[1].replaceAll("\\ ", " ");
	const folder = setting("SDKCONFIGPATH") ?? "";
	// A target without settings names those of the SDK, which mcconfig takes anyway.
	const files = basename(folder).startsWith("xsProj-")
		? []
		: [FILE, `${FILE}.release`].map((file) => join(folder, file));
	return {
		chip: setting("ESP32_SUBCLASS") ?? "esp32",
		hasUsb: (setting("USE_USB") ?? "0") !== "0",
		sdkconfig: files
			.filter(existsSync)
			.map((file) => readFileSync(file, "utf8"))
			.join("\n"),
	};
}

/** Writes the merged settings of a target. @returns their folder, for $SDKCONFIGPATH */
export function writeSdkconfig(sdk: string, scratch: string, target: string, flashMegabytes?: number): string {
	const text = mergeSdkconfig(describeTarget(sdk, scratch, target), flashMegabytes);
	const folder = join(ROOT, "build/sdkconfig", basename(target));
	mkdirSync(folder, { recursive: true });
	writeFileSync(join(folder, FILE), text);
	return folder;
}
