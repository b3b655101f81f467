// Uses all that a simulated board offers. It has no default export, and awaits at its top level.
import Cluster, { ClusterError } from "balsa";
import Digital from "pins/digital";
import sensor from "sensor";
import Timer from "timer";

const button = new Digital({ pin: 0, mode: Digital.InputPullUp });
const cluster = new Cluster({
	commands: {
		say: async (...words) => {
			await cluster.put("said", words.join(" "));
			return "said";
		},
		sick: () => cluster.declareUnhealthy("no sensor"),
	},
});
cluster.watch("pressed", (_, value) => Digital.write(2, value === "yes"));
cluster.lead("panel", { onStart: () => trace("start\n"), onStop: () => trace("stop\n") });
const poll = Timer.repeat(() => {
	if (button.read() === 1) return;
	Timer.clear(poll);
	cluster.put("pressed", "yes");
}, 50);
await cluster.put("", "").catch((error) => trace(`${error instanceof ClusterError} ${sensor.celsius}\n`));
