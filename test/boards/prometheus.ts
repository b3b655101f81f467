/** Debian's Prometheus with the rules of ops/alerts.yml. Their times are shorter, and their thresholds the same. */
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../../host/paths.ts";
import { spawnTied } from "../../host/system/tied.ts";
import { freePorts } from "../../scripts/harness/ports.ts";

const UNPACKED = join(ROOT, "build/prometheus/usr/bin/prometheus");
const RULES = readFileSync(join(ROOT, "ops/alerts.yml"), "utf8");

export const ALERTS = Array.from(RULES.matchAll(/alert: (\w+)/g), ([, name]) => name);

/** @param folder for its files @param metricsPort of the gateway */
export async function startPrometheus(folder: string, metricsPort: number) {
	writeFileSync(join(folder, "alerts.yml"), RULES.replace(/for: \w+/g, "for: 0s").replace(/\[(1d|5m)\]/g, "[1m]"));
	const configuration = {
		global: { scrape_interval: "4s", evaluation_interval: "500ms" },
		scrape_configs: [{ job_name: "balsa", static_configs: [{ targets: [`127.0.0.1:${metricsPort}`] }] }],
		rule_files: ["alerts.yml"],
	};
	writeFileSync(join(folder, "prometheus.yml"), JSON.stringify(configuration));
	const address = `127.0.0.1:${(await freePorts(1))[0]}`;
	const words = ["--config.file=prometheus.yml", "--storage.tsdb.path=series", `--web.listen-address=${address}`];
	const program = existsSync(UNPACKED) ? UNPACKED : "prometheus";
	// The kernel ends it when this process dies.
	const child = spawnTied(program, words, { cwd: folder, stdio: "ignore" });
	const ended = once(child, "exit");
	return {
		/** @returns true if the query has a result */
		async finds(query: string): Promise<boolean> {
			const response = await fetch(`http://${address}/api/v1/query?query=${encodeURIComponent(query)}`).catch(
				() => undefined,
			);
			return response?.ok === true && ((await response.json()) as { data: { result: [] } }).data.result.length > 0;
		},
		async stop(): Promise<void> {
			child.kill("SIGKILL");
			await ended;
		},
	};
}
