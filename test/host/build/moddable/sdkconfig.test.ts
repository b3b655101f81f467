import assert from "node:assert/strict";
import { findDevice } from "../../../../host/build/moddable/findings.ts";
import { mergeSdkconfig } from "../../../../host/build/moddable/sdkconfig.ts";

const MAKEFILE = "CREATION = -c 98304,0,3712,0,512";
const TARGET =
	"CONFIG_SPIRAM=y\r\nCONFIG_ESP_TASK_WDT_EN=n\nCONFIG_ESP_CONSOLE_USB_CDC=y\nCONFIG_ESP_BROWNOUT_DET_LVL_SEL_1=y";
const chosen = (chip: string, hasUsb: boolean) =>
	mergeSdkconfig({ chip, hasUsb, sdkconfig: TARGET })
		.match(/(SPIRAM|WDT_EN|CONSOLE_\w+|SEL_\d)(?==y)/g)
		?.sort();

describe("the settings of ESP-IDF for a target", () => {
	it("keep the target's, and have the watchdog, one console and the chip's level of brown-out", () => {
		assert.deepEqual(chosen("esp32", false), ["CONSOLE_UART_DEFAULT", "SEL_7", "SPIRAM", "WDT_EN"]);
		assert.deepEqual(chosen("esp32s3", true), ["CONSOLE_USB_SERIAL_JTAG", "SEL_4", "SPIRAM", "WDT_EN"]);
	});

	it("have the size of flash that the user names, and no other", () => {
		const merged = mergeSdkconfig({ chip: "esp32", hasUsb: false, sdkconfig: "CONFIG_ESPTOOLPY_FLASHSIZE_16MB=y" }, 8);
		assert.deepEqual(merged.match(/\d+MB=./g), ["16MB=n", "4MB=n", "8MB=y"]);
	});

	it("override the SDK's for buffers, the sleep of the radio, and the check of the image", () => {
		const sdkconfig = "CONFIG_ESP_WIFI_DYNAMIC_RX_BUFFER_NUM=6\nCONFIG_BOOTLOADER_SKIP_VALIDATE_ALWAYS=y";
		for (const chip of ["esp32", "esp32c3", "esp32c6", "esp32s3"])
			assert.deepEqual(findDevice(MAKEFILE, mergeSdkconfig({ chip, hasUsb: false, sdkconfig })), []);
	});

	it("leave the code of Wi-Fi in flash on each chip, to save RAM", () => {
		const inFlash = (chip: string) => mergeSdkconfig({ chip, hasUsb: false, sdkconfig: "" }).match(/IRAM_OPT=n/g);
		for (const chip of ["esp32", "esp32c3", "esp32c6", "esp32s3"]) assert.equal(inFlash(chip)?.length, 2, chip);
	});

	it("spare only a client board the checks of its image and its addresses", () => {
		const spared = (isClient: boolean) =>
			mergeSdkconfig({ chip: "esp32c3", hasUsb: false, sdkconfig: "" }, undefined, isClient).match(
				/DEEP_SLEEP=y|OFFERED_IP=y|ATTEMPTS=0/g,
			);
		assert.deepEqual([spared(true)?.length, spared(false)], [3, null]);
	});

	it("leave parts of ESP-IDF out only for two slots in 4 MB, and keep WPA3, the cluster's cipher and RSA", () => {
		const merged = (flash?: number) => mergeSdkconfig({ chip: "esp32c6", hasUsb: false, sdkconfig: "" }, flash);
		const lacksGcm = (flash?: number) => merged(flash).includes("GCM_C=n");
		assert.deepEqual([undefined, 4, 8, 16].map(lacksGcm), [false, true, false, false]);
		assert.doesNotMatch(merged(4), /(WPA3_SAE|SECP256R1_ENABLED|RSA_C|CCM_C|CMAC_C|MODE_CBC|MODE_CTR|FLASHSIZE_4MB)=n/);
	});

	it("take printf from the ROM of a C6 in small slots, and the small printf from the other ROMs", () => {
		const isWhole = (chip: string) =>
			mergeSdkconfig({ chip, hasUsb: false, sdkconfig: "" }, 4).includes("NANO_FORMAT=n");
		assert.deepEqual(["esp32", "esp32c3", "esp32c6", "esp32s3"].filter(isWhole), ["esp32c6"]);
	});

	it("are refused for a chip whose levels are not known", () =>
		assert.throws(() => chosen("esp32h2", false), /choose a target/));
});
