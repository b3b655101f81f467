/** Tells from a program's source whether it needs a higher cluster level than its manifest gives to new chips. */
import { existsSync, readFileSync } from "node:fs";
import { HIGHEST_LEVEL, OPENINGS_LEVEL, PROBLEMS_LEVEL, SHORT_LEASES_LEVEL, SITE_LEVEL } from "../../core/level";

/** The highest level comes first. An option counts only beside the call that takes it. */
const NEEDS: readonly { level: number; call: string; option?: RegExp }[] = [
	{ level: SITE_LEVEL, call: "alarm", option: /\bsite\s*:\s*true/ },
	{ level: SITE_LEVEL, call: "sendAlerts", option: /\bremindMinutes\b/ },
	...["faultContact", "problems", "servePage", "sendAlerts", "keepEvents"].map((call) => ({
		level: PROBLEMS_LEVEL,
		call,
	})),
	{ level: SHORT_LEASES_LEVEL, call: "timeOfDay" },
	...["lead", "share"].map((call) => ({ level: SHORT_LEASES_LEVEL, call, option: /\bexact\s*:\s*true/ })),
];

function withoutComments(code: string): string {
	return code.replace(/((["'`])(?:\\.|(?!\2)[^\\\n])*\2)|\/\/.*|\/\*[\s\S]*?\*\//g, "$1");
}

/**
 * @param files the paths of the program's modules
 * @param level `config.clusterLevel` of its manifest
 * @returns a note, or nothing
 */
export function findLowLevel(files: readonly string[], level: unknown = OPENINGS_LEVEL): string[] {
	const code = files
		.filter(existsSync)
		.map((path) => withoutComments(readFileSync(path, "utf8")))
		.join("\n");
	const uses = (call: string) => new RegExp(`\\b${call}\\b[\\w\\s,$]*}\\s*from\\s*["']balsa/|\\.${call}\\(`).test(code);
	const need = NEEDS.find(({ call, option }) => uses(call) && (option?.test(code) ?? true));
	if (need === undefined || need.level <= Number(level)) return [];
	const what = need.option ? `${need.call} with ${need.option.exec(code)}` : need.call;
	return [
		`${what} needs cluster level ${need.level}, but chips with this manifest.json form a cluster of level ${level}. For a new cluster, give it "config": { "clusterLevel": "${HIGHEST_LEVEL}" }. Raise an existing one with \`balsa member set --level\` (docs/update.md#raising-the-level)`,
	];
}
