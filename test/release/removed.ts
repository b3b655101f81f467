/** The lines of the previous release's lists that today's code has dropped on purpose. A release empties both tables. */

/** By a name that its upgrade step in CHANGELOG.md mentions. */
export const WITH_UPGRADE_STEP: Readonly<Record<string, RegExp>> = {
	"--level 3": /^command balsa format --level is 3 by default$/,
	"--loose": /^command balsa (txn|batch) --loose$/,
	"--strict": /^command balsa (txn|batch) --strict$/,
	exact: /^type \S+ \S+\.exact takes /,
	'--prefix ""': /^command balsa mqtt --prefix is "" by default$/,
	Counter: /^(export \S+ Counter\b|type balsa\/client Counter\b|manifest .* core\/client\/recipes\/counter$)/,
	Queue:
		/^(export (balsa\/client|balsa\/core|core\/client\/recipes\/queue) Queue\b|type balsa\/client Queue\b|manifest .* core\/client\/recipes\/queue$)/,
};

/** By what it was. The user docs of the previous release did not show it. */
export const NEVER_SHOWN: Readonly<Record<string, RegExp>> = {
	"npm scripts that were other names of `npm run check`":
		/^npm run (---.*|check:\w+|sim:\w+|mutants.*|gateway-\w+|adoptions|allocation|attack|bugs|chaos|coverage|demo|explore|flood|fuzz|histories|hot-functions|large|oracle|patroni|power-cuts|pumps|retries|rolling|sensors|soak|unused|updates)$/,
	"a hook with which a lock recognized etcd's clients": /^type \S+ \S+\.isEtcdWaiter\b/,
	"internal parts of a simulated board": /^type balsa\/testing Board\.wiringOf\(\)/,
	"a report of `tryFaults` that a program makes itself": /^type balsa\/testing FaultReport\.thorough\.\w+ takes /,
};
