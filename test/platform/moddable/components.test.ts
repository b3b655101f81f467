/** The SDK links only the components of ESP-IDF that a manifest names, or that those components happen to need. */
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../../../host/paths.ts";

const read = (path: string) => readFileSync(join(ROOT, path), "utf8");

/** Headers of the components that every project of ESP-IDF has. */
const COMMON = /^(esp_(attr|freertos_hooks|heap_caps|mac|random|sleep|system|task_wdt)\.h|(esp_private|hal|soc)\/)/;

function componentsUsedBy(path: string): string[] {
	return Array.from(read(path).matchAll(/#\s*include "(esp_\w+\.h|[\w-]+\/.+)"/g), ([, header]) => header)
		.filter((header) => !COMMON.test(header))
		.map((header) => header.replace("driver/", "esp_driver_").split(/[/.]/)[0])
		.map((name) => ({ esp_now: "esp_wifi", psa: "mbedtls" })[name] ?? name);
}

const declaredIn = (manifest: string): string[] =>
	JSON.parse(read(manifest)).platforms.esp32.dependency.map(({ idf }: { idf: string }) => idf);

describe("the manifests", () => {
	it("declare each component of ESP-IDF whose headers Balsa's C includes", () => {
		const paths = globSync("platform/{moddable,native}/**/*.[ch]", { cwd: ROOT });
		const uses = paths.flatMap((path) => componentsUsedBy(path).map((component) => ({ path, component })));
		assert.ok(uses.length > 0);
		const [library, alerts] = [
			"firmware/manifests/manifest-library.json",
			"firmware/manifests/manifest-alerts.json",
		].map(declaredIn);
		const undeclared = uses.filter(
			({ component, path }) => ![...library, ...(path.includes("/alerts/") ? alerts : [])].includes(component),
		);
		assert.deepEqual(undeclared, []);
	});

	it("declare esp_security, because the HTTP client's header includes one of its headers since ESP-IDF 6.1", () => {
		assert.ok(declaredIn("firmware/manifests/manifest-alerts.json").includes("esp_security"));
	});
});
