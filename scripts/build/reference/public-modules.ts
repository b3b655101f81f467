/** The modules that are public for Moddable: those that the docs name, and those that the examples import. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../../../host/paths";

/** By module: its public exports, or none if all are public. */
export type Modules = { [module: string]: readonly string[] };

/** Modules that the docs tell programs to use, beside those that the examples import. */
const DOCUMENTED: Modules = {
	"core/bytes": ["crc32c"],
	"core/client/administration": [],
	"core/client/call": [],
	"core/client/commands": [],
	"core/client/leases": [],
	"core/client/optimistic": [],
	"core/client/recipes/barrier": [],
	"core/client/recipes/cached-value": [],
	"core/client/recipes/counter": [],
	"core/client/recipes/lock": [],
	"core/client/recipes/queue": [],
	"core/client/store-calls": [],
	"core/client/transaction-builder": [],
	"core/client/watch": [],
	"core/configuration": [],
	"core/entry": ["ENTRY_COMMAND"],
	"core/ports": [],
	"core/program": [],
	"core/reasons": [],
	"core/replica/format": ["formatNode", "joiningConfiguration"],
	"core/replica/lsm/replica": ["LsmReplica"],
	"core/replica/recover": ["readSurvivor"],
	"core/reply": [],
	"core/state-machine": [],
	"platform/native/cipher": [],
	"platform/native/firmware": [],
	"platform/native/update": ["limitTrial"],
};

/** A module that an example for Moddable imports is public as a whole. The other examples make public what they import. */
export function publicModules(): Modules {
	const modules = { ...DOCUMENTED };
	const files = readdirSync(join(ROOT, "examples"), { recursive: true, encoding: "utf8" });
	// A build of an example leaves a bundle there, which imports internal modules.
	for (const file of files.filter((name) => /\.(js|ts)$/.test(name) && !name.includes("/build/"))) {
		const imports = readFileSync(join(ROOT, "examples", file), "utf8").matchAll(
			/\{([^{}]*)\} from "[./]*((?:core|platform|firmware)\/[^"]+)"/g,
		);
		for (const [, names, module] of imports) {
			const isWhole = file.startsWith("moddable") || modules[module]?.length === 0;
			modules[module] = isWhole ? [] : [...(modules[module] ?? []), ...names.split(/\W+/)];
		}
	}
	return modules;
}
