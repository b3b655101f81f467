/** The names of the previous release that today's code has dropped on purpose. A release empties both tables. */

/** By a name that its upgrade step in CHANGELOG.md mentions: its lines, as names.test.ts prints them. */
export const WITH_UPGRADE_STEP: Readonly<Record<string, RegExp>> = {
	"--level 9": /^command balsa format --level is 9 by default$/,
	"manifest-io.json": /^include manifest-io\.json$/,
};

/** By what it was. The user docs of the previous release did not show it. */
export const NEVER_SHOWN: Readonly<Record<string, RegExp>> = {
	"the timers of the stand-in for `System`": /^type balsa\/testing .*\.platform\.programTimers\b/,
	"the harness's probes of endless loops, and its hook for writes":
		/^type balsa\/testing .*\b(hooks\.onPlace|monitor\.left|usage\.(ended|noteLeft|noteUncaught))\b/,
	"a simulated board's count of timers":
		/^type balsa\/testing Board(\.wiringOf\(\)|#chip)\.(callbackCount|quietTimers)\b/,
	"a Leadership of one's own, which `transaction` has always refused": /^type balsa Leadership\.isRunning is new/,
};
