import assert from "node:assert/strict";
import { mergeSdkconfig } from "../../../../scripts/build/moddable/sdkconfig";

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

	it("are refused for a chip whose levels are not known", () =>
		assert.throws(() => chosen("esp32h2", false), /choose a target/));
});
