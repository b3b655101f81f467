/** The values that a build gives to the module mc/config, on the command line or in a manifest. */
import { basename } from "node:path";
import { BuildFailed } from "./build.ts";
import { partsOf } from "./manifest.ts";

/** An image that held its cluster would format an erased board as the same member again, which could then vote twice. */
const OF_CLUSTER = ["cluster", "members", "node", "key"];

/**
 * Refuses a member's firmware whose values describe its cluster. The message has no value, because one is a secret.
 * @param order its `values` are those of the command line, as NAME=VALUE
 * @throws BuildFailed CLUSTER_IN_BUILD
 * @throws Refusal as `partsOf`
 */
export function checkValues(order: { manifest: string; target: string; values: readonly string[] }): void {
	const parts = partsOf(order.manifest, order.target);
	if (!parts.some(({ path }) => basename(path) === "manifest-board.json")) return;
	const isGiven = (name: string) =>
		order.values.some((value) => value.startsWith(`${name}=`)) || parts.some(({ config }) => Object(config)[name]);
	const names = OF_CLUSTER.filter(isGiven).join(", ");
	// Without `members`, a value such as `key` is the program's own.
	if (isGiven("members"))
		throw new BuildFailed(
			`CLUSTER_IN_BUILD: a build cannot set up a cluster. Remove ${names} from the command line and from "config" in the manifest, and set up new boards with \`balsa adopt\`. A member keeps its cluster and its key. If a value is your program's own, rename it.`,
		);
}
