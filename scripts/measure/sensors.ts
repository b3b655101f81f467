/** `npm run check -- sensors`: sensors wake each minute and write to three members. It fails if a write does, or a member loses its session. */
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { runSensors } from "./sleeping-sensors.ts";

const { minutes, scan, sensors } = npmCommand("check -- sensors", "Measures sleeping sensors on simulated boards.")
	.option("--sensors <count>", "how many boards are only clients", Number, 30)
	.option("--minutes <count>", "of simulated time", Number, 24 * 60)
	.option("--scan", "scan all channels and check the address at each waking")
	.parse()
	.opts<{ minutes: number; scan?: true; sensors: number }>();

const wakings = await runSensors(sensors, minutes, {
	radio: "realistic",
	wire: ({ chip }) => (chip.wakesQuickly &&= !scan),
});
console.log(
	`${sensors} sensors, ${minutes} minutes: ${wakings.length} writes, none failed, each member has its session`,
);
for (const [field, title] of [
	["datagrams", "datagrams of a waking"],
	["awakeMs", "ms from waking to the committed write"],
	["onlineMs", "ms of those after joining the network"],
] as const) {
	const sorted = wakings.map((waking) => waking[field]).sort((one, other) => one - other);
	const at = (share: number) => sorted[Math.floor(share * (sorted.length - 1))];
	console.log(`${title}: median ${at(0.5)}, 99th percentile ${at(0.99)}, most ${at(1)}`);
}
