/**
 * ESP-IDF's configuration for one target of the SDK. mcconfig takes a single folder of such settings, so either the
 * target's or Balsa's would be lost. This file merges them, and adds what depends on the chip.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { BUILD, ROOT } from "../../paths.ts";
import type { BoardProfile } from "../board-options.ts";
import { configure } from "./build.ts";
import { chipOf } from "./chips.ts";
import { type Extra, settingsOf } from "./extras.ts";

const FILE = "sdkconfig.defaults";
const OWN = join(ROOT, "platform/moddable/sdkconfig", FILE);
/** Settings of which only one can be on. */
const CHOICES = [
	/^CONFIG_ESPTOOLPY_FLASHSIZE_\d+MB$/,
	/^CONFIG_ESP_BROWNOUT_DET_LVL_SEL_/,
	/^CONFIG_ESP_CONSOLE_(NONE|UART_DEFAULT|UART_CUSTOM|USB_CDC|USB_SERIAL_JTAG)$/,
];

/** A client board pays for these checks at each waking. A member boots seldom, and keeps them. */
const OF_CLIENT = [
	// The hash of the whole image. Any other reset still checks it.
	"CONFIG_BOOTLOADER_SKIP_VALIDATE_IN_DEEP_SLEEP=y",
	// 1 to 2 s to ask whether another device has the address that the router offers.
	"CONFIG_LWIP_DHCP_DOES_ARP_CHECK=n",
	"CONFIG_LWIP_DHCP_DOES_NOT_CHECK_OFFERED_IP=y",
	// As long for the link-local address of IPv6, without which the SDK reports no connection.
	"CONFIG_LWIP_IPV6_DUP_DETECT_ATTEMPTS=0",
];

/** What a member never uses, and two images in 4 MB have no room for. The other layouts keep it for programs that do. */
const LEFT_OUT_OF_SMALL_SLOTS = [
	// The SDK's station asks for none of these ways to log in. WPA2 and WPA3 with a password stay.
	...["ESP_WIFI_ENTERPRISE_SUPPORT", "ESP_WIFI_ENABLE_SAE_PK", "ESP_WIFI_ENABLE_WPA3_OWE_STA"],
	...["TX", "RX", "RX_MU"].map((kind) => `ESP_WIFI_ENABLE_WIFI_${kind}_STATS`),
	// WPA3 needs only the curve P-256 and SHA-256, and the SDK's TLS has its own cryptography.
	...["SECP384R1", "SECP521R1", "SECP256K1", "BP256R1", "BP384R1", "BP512R1", "CURVE25519"].map(
		(curve) => `MBEDTLS_ECP_DP_${curve}_ENABLED`,
	),
	...["SHA384_C", "SHA512_C", "ECDSA_DETERMINISTIC"].map((name) => `MBEDTLS_${name}`),
	// RSA itself stays, because mbed TLS of ESP-IDF 6.1.1 does not compile without it.
	...["KEY_EXCHANGE_RSA", "KEY_EXCHANGE_ECDHE_RSA", "X509_RSASSA_PSS_SUPPORT"].map((name) => `MBEDTLS_${name}`),
	// Balsa's datagrams use AES with CCM, and the login to a network uses it with ECB, CBC, CTR and CMAC.
	...["GCM_C", "CIPHER_MODE_CFB", "CIPHER_MODE_OFB", "CIPHER_MODE_XTS"].map((name) => `MBEDTLS_${name}`),
].map((name) => `CONFIG_${name}=n`);

/** AES then rotates the words of one table, in place of reading three more for each direction. That saves 6,144 bytes. */
const FEWER_TABLES = "CONFIG_MBEDTLS_AES_FEWER_TABLES=y";
/** The ROM of a C6 has the whole `printf`. The small one, which the SDK chooses, takes 22,000 bytes of the flash. */
const PRINTF_OF_ROM = "CONFIG_LIBC_NEWLIB_NANO_FORMAT=n";

export interface Target {
	readonly chip: string;
	/** True if the board's connector leads to the chip's own USB port, and not to a UART. */
	readonly hasUsb: boolean;
	/** The target's own settings. */
	readonly sdkconfig: string;
}

export interface Variant {
	readonly profile: BoardProfile;
	/** Megabytes. */
	readonly flash?: string;
	readonly isClient?: boolean;
	readonly extras?: readonly Extra[];
}

export interface Settings {
	readonly chip: string;
	/**
	 * For the environment of mcconfig. It ignores $SDKCONFIGPATH and $PARTITIONS_FILE once a manifest has set them, as that
	 * of many a target does. So manifest-library.json overrides them with variables of its own.
	 */
	readonly variables: { readonly BALSA_SDKCONFIG: string; readonly [name: string]: string };
}

/** @returns the target's settings, with Balsa's over them @throws BuildFailed for a chip whose levels are not known here */
export function mergeSdkconfig(
	{ chip, hasUsb, sdkconfig }: Target,
	flashMegabytes?: number,
	isClient = false,
	extras: readonly Extra[] = [],
): string {
	const { brownOutLevel } = chipOf(chip);
	const ofChip = [`CONFIG_ESP_BROWNOUT_DET_LVL_SEL_${brownOutLevel}=y`, ...settingsOf(extras)];
	if (isClient) ofChip.push(...OF_CLIENT);
	if (flashMegabytes === 4) ofChip.push(...LEFT_OUT_OF_SMALL_SLOTS, FEWER_TABLES);
	if (flashMegabytes === 4 && chip === "esp32c6") ofChip.push(PRINTF_OF_ROM);
	if (hasUsb) ofChip.push("CONFIG_ESP_CONSOLE_USB_SERIAL_JTAG=y");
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

/** Writes the merged settings of a target into a folder. @returns all that mcconfig needs to build with them */
export function writeSettings(
	sdk: string,
	scratch: string,
	name: string,
	variant: Variant,
	folder = join(BUILD, "sdkconfig", basename(name)),
): Settings {
	const target = describeTarget(sdk, scratch, name);
	const hasTree = variant.profile === "F";
	const flash = variant.flash ?? (hasTree ? "8" : undefined);
	const text = mergeSdkconfig(
		target,
		flash === undefined ? undefined : Number(flash),
		variant.isClient,
		variant.extras,
	);
	mkdirSync(folder, { recursive: true });
	writeFileSync(join(folder, FILE), text);
	const twoSlots = flash === "4" ? "partitions-ota-4mb.csv" : "partitions-ota.csv";
	const partitions = join(ROOT, "platform/moddable", hasTree ? "partitions-f.csv" : twoSlots);
	const variables = { ...(flash !== undefined && { BALSA_PARTITIONS: partitions }), BALSA_SDKCONFIG: folder };
	return { chip: target.chip, variables };
}

/** @returns the line for a shell that builds with these settings */
export function mcconfigLine({ variables }: Settings, target: string, manifest: string): string {
	const assignments = Object.entries(variables).map(([name, value]) => `${name}="${value}"`);
	return `${assignments.join(" ")} mcconfig -m -p ${target} ./${manifest}`;
}

/** @returns the file name of the manifest of Balsa's own firmware */
export function manifestOf({ profile }: Variant): string {
	return profile === "F" ? "firmware/manifests/manifest-profile-f.json" : "manifest.json";
}
