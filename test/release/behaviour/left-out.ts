/**
 * The tests of releases that do not run with today's code. A test belongs here only if it expects a wrong result that was
 * corrected, if it counts things to which a release may add, or if it needs something internal (docs/compatibility.md).
 * For any other failure, change today's code.
 */

interface Group {
	readonly why: string;
	/** The versions that have the test, and a part of its title or the path of a whole file. */
	readonly tests: readonly (readonly [versions: string, title: string])[];
}

const CORRECTED: readonly Group[] = [
	{
		why: "A long name or a seventeenth alarm crashed the board. Today's test of that title checks the rest.",
		tests: [["0.5.0", "bound the alarms, and write nothing for one that flaps"]],
	},
	{
		why: "Restore and recover added a fixed step, so two clusters of one backup gave out the same revisions and tokens.",
		tests: [
			["0.1.0", "members, under a new id and with higher revisions"],
			["0.1.0", "recovers by force what the tables and the log hold"],
			["0.1.0", "continues from the flash of one of three members"],
		],
	},
	{
		why: "Restore made a cluster of profile M from the backup of a larger profile.",
		tests: [["0.1.0", "does not restore into a profile that is too small"]],
	},
	{
		why: "The gateway's first write had revision 1, which etcd's clients take for an empty store.",
		tests: [["0.1.0", "serves etcd's API until SIGTERM, and names the cluster"]],
	},
	{
		why: "The gateway refused a transaction that etcd accepts: a put and a deletion without an end in the unused branch.",
		tests: [["0.1.0", "random commands as the model of the store does"]],
	},
	{
		why: "After a normal end of its command, lock killed a server that the command had started. Now --end-all does.",
		tests: [["0.2.0", "end what the command has left behind, and keep its exit code"]],
	},
	{
		why: "Lock waited forever for a cluster that is off, in spite of --timeout. Now --keep-trying does.",
		tests: [["0.2.0", "wait for a cluster that is off, and say why"]],
	},
	{
		why: "A whole line of a backup counted as cut short if only its line end was missing.",
		tests: [["0.1.0 0.2.0", "continues from any part of what an interrupted backup left"]],
	},
	{
		why: "The package of 0.2.0 had the version 0.1.0 in its name.",
		tests: [["0.2.0", "names the package beside the project"]],
	},
	{
		why: "A board whose `onStart` had failed kept the job from healthy ones. Now `keepOnError` does.",
		tests: [["0.2.0", "reports what a callback throws, and goes on"]],
	},
	{
		why: "An ephemeral put that had failed replaced a value that its board had never seen, and that may be the newer one.",
		tests: [["0.3.0", "gets the value of a put that an outage has failed, also over another one"]],
	},
	{
		why: "`list` showed Balsa's receipts among a program's keys.",
		tests: [["0.3.0", "counts each `add` of several processes once, and leaves no receipts"]],
	},
	{
		why: "`connect()` refused ephemeral keys. Today's test of that title checks the rest.",
		tests: [["0.3.0", "throws for a refusal, for wrong arguments, and after `close`"]],
	},
	{
		why: "After ten other warnings, batch did not name a line that deletes nothing.",
		tests: [["0.3.0", "are stored by a batch with doubtful words"]],
	},
	{
		why: "The bridge took any key that is spelled like a waiter for one, although the lease that it spells did not exist.",
		tests: [
			["0.3.0", "says why it refuses a command, and changes nothing"],
			["0.3.0", "names the holder of a job, which is the oldest candidate"],
		],
	},
	{
		why: "The template let Home Assistant keep an old state when a key got a value that its entity does not allow.",
		tests: [["0.3.0", "announces the boards, the job and the declared keys"]],
	},
];

const ADDED: readonly Group[] = [
	{
		why: "They count the entities for Home Assistant, and two were added. Today's tests of these titles check the rest.",
		tests: [
			["0.4.0", "announces the boards, the job and the declared keys"],
			["0.4.0", "says nobody for a job that lost its holder while the bridge was off"],
		],
	},
	{
		why: 'With `thorough: "all"`, a dead board now stays away for longer than a flood takes. If the other float is stuck, no program can see the water.',
		tests: [["0.7.0", "keeps the cellar dry under random faults, with"]],
	},
	{
		why: 'With `thorough: "all"`, a 1-Wire line is now also shorted. The bus then stays dead as on a chip, and the program makes no new one.',
		tests: [["0.7.0", "counts on its second DS18B20"]],
	},
	{
		why: 'With `thorough: "all"`, digital inputs now bounce, and the pulse counter of that manual counted each bounce.',
		tests: [["0.7.0", "serve the examples of docs/sensors.md that need no SDK"]],
	},
];

const INTERNAL: readonly Group[] = [
	{
		why: "They reach into a running member or client, or replace its clock.",
		tests: [
			["0.1.0", "reads all 64 events of a ring in their order"],
			["0.1.0 0.2.0 0.3.0 0.4.0 0.5.0 0.6.0 0.7.0", "restores a full store into a tree"],
			["0.1.0 0.2.0 0.3.0 0.4.0 0.5.0 0.6.0 0.7.0", "show after an hour how long the flash lasts"],
			["0.3.0 0.4.0 0.5.0 0.6.0 0.7.0", "writes in each waking beside 29 others"],
			["0.3.0 0.4.0 0.5.0 0.6.0 0.7.0", "counts with the rights of its prefix, and closes a session"],
			["0.4.0 0.5.0 0.6.0 0.7.0", "test/host/testing/expiry.test.ts"],
			["0.5.0 0.6.0 0.7.0", "test/core/application/renewals.test.ts"],
			["0.5.0 0.6.0 0.7.0", "reads only the waiters of a job and of a share"],
		],
	},
	{
		why: "They pin tuning: the pace of retries and of handovers, the distance between snapshots, and the number of a gateway's sessions.",
		tests: [
			["0.1.0", "shows regions, hard state, snapshots, and what the next boot would decide"],
			["0.1.0", "finds damage, and exits with 1"],
			["0.1.0", "produces the same bytes on every engine"],
			["0.1.0", "share a few sessions, happen once each"],
			["0.3.0 0.4.0", "repeats a renewal four times a second"],
			["0.3.0 0.4.0 0.5.0 0.6.0 0.7.0", "changes ever more seldom in a network"],
		],
	},
	{
		why: "They pin the numbers of the alerts' rate limit, or the words of an end, which are tuning too. Today's files check the rest.",
		tests: [
			["0.5.0 0.6.0 0.7.0", "backs off while the server refuses, shows that"],
			["0.5.0 0.6.0 0.7.0", "bounds the posts of a flapping alarm"],
			["0.6.0 0.7.0", "keeps the burst of the site with"],
			["0.6.0 0.7.0", "and then holds further ones back"],
			["0.6.0 0.7.0", "counts the posts of a board that browns out"],
			["0.6.0 0.7.0", "have a new name within a minute, behind forty copies"],
			["0.7.0", 'ends its "Seen", although the limit'],
			["0.7.0", "is posted at its first return"],
			["0.7.0", "uses up its quota if it flaps"],
			["0.7.0", "does not hide a plain alarm from the other boards while its end waits"],
		],
	},
	{
		why: "It needs the library cborg, which is no longer installed. 0.2.0 has the same tests.",
		tests: [["0.1.0", "test/core/client/transaction-builder.test.ts"]],
	},
	{
		why: "It compares a text for people, and the example with which a new project begins.",
		tests: [["0.2.0 0.3.0 0.4.0 0.5.0 0.6.0 0.7.0", "keeps the files and the Balsa that a project has"]],
	},
	{
		why: "They put a `Cluster` together from the release's own parts, in scripts/measure. Today's files have the same tests.",
		tests: [
			["0.4.0 0.5.0 0.6.0 0.7.0", "test/core/application/scans.test.ts"],
			["0.5.0 0.6.0 0.7.0", "end with NO_SPACE in a full store on flash"],
		],
	},
	{
		why: "It boots the release's own firmware with today's build values, whose level it lacks. Today's file has the same test.",
		tests: [["0.4.0", "does not start on the journal of the firmware without an application"]],
	},
	{
		why: "It calls the release's internal `tryQuietly`, which needs an internal export. Today's file has the same test.",
		tests: [["0.4.0", "brings faults of the router into tryFaults"]],
	},
	{
		why: "It knows the name of a temporary file.",
		tests: [["0.1.0", "keeps the old flash when it is interrupted"]],
	},
	{
		why: "It asks the name service, and these tests stay on loopback.",
		tests: [["0.1.0 0.2.0 0.3.0 0.4.0 0.5.0 0.6.0 0.7.0", "accepts a host name with an underscore"]],
	},
];

export const LEFT_OUT = [...CORRECTED, ...ADDED, ...INTERNAL];
