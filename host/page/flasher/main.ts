/** Gives ESP Web Tools a manifest with the files that the user has chosen. */
import "esp-web-tools";
import { version as VERSION } from "../../../package.json";
import manifest from "./manifest.json";

type Build = (typeof manifest.builds)[number];

/** The header of an image of ESP-IDF (`esp_image_header_t`). */
const IMAGE_MAGIC = 0xe9;
const CHIP_ID_AT = 12;
const CHIPS: Readonly<Record<number, string>> = { 0: "ESP32", 5: "ESP32-C3", 9: "ESP32-S3", 13: "ESP32-C6" };
/** `otadata` of the tables with two slots. When it is blank, the board boots the slot that this page writes. */
const BLANK_OTA_DATA = { path: URL.createObjectURL(new Blob([new Uint8Array(0x2000).fill(0xff)])), offset: 0xd000 };

const input = document.querySelector("input")!;
const output = document.querySelector("output")!;

/** @returns the parts for the image's chip alone, so that ESP Web Tools refuses a board with another */
async function buildOf(files: readonly File[]): Promise<Build> {
	const named = (name: string) => {
		const file = files.find((one) => one.name === name);
		if (file === undefined) throw new Error(`${name} is missing. Choose all three files together.`);
		return file;
	};
	const image = new Uint8Array(
		await named("xs_esp32.bin")
			.slice(0, CHIP_ID_AT + 1)
			.arrayBuffer(),
	);
	const build = manifest.builds.find(({ chipFamily }) => chipFamily === CHIPS[image[CHIP_ID_AT]]);
	if (image[0] !== IMAGE_MAGIC || build === undefined)
		throw new Error(`xs_esp32.bin is not an image for one of ${Object.values(CHIPS).join(", ")}.`);
	const parts = build.parts.map(({ offset, path }) => ({ path: URL.createObjectURL(named(path)), offset }));
	return { ...build, parts: [...parts, BLANK_OTA_DATA] };
}

function offer(builds: readonly Build[], message: string): void {
	// ESP Web Tools offers an update that keeps the journal only for another version than the board's.
	const version = builds.length === 0 ? VERSION : "(your build)";
	const link = URL.createObjectURL(new Blob([JSON.stringify({ ...manifest, version, builds })]));
	document.querySelector("esp-web-install-button")!.setAttribute("manifest", link);
	output.value = message;
}

offer([], "");
input.addEventListener("change", () =>
	buildOf(Array.from(input.files ?? [])).then(
		(build) => offer([build], `This build is for an ${build.chipFamily}.`),
		(error: Error) => offer([], error.message),
	),
);
